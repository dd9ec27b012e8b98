package io.raftkv.adapters.grpc.etcd;

import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.raftkv.adapters.grpc.etcd.admin.EtcdClusterService;
import io.raftkv.adapters.grpc.etcd.admin.EtcdMaintenanceService;
import io.raftkv.adapters.grpc.etcd.admin.FullScan;
import io.raftkv.adapters.grpc.etcd.auth.EtcdAuthService;
import io.raftkv.adapters.grpc.etcd.call.BoundedWait;
import io.raftkv.adapters.grpc.etcd.call.EtcdAuthInterceptor;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdMethodRules;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.call.StartWait;
import io.raftkv.adapters.grpc.etcd.gateway.JsonConnection;
import io.raftkv.adapters.grpc.etcd.gateway.JsonServer;
import io.raftkv.adapters.grpc.etcd.gateway.ProtocolSwitch;
import io.raftkv.adapters.grpc.etcd.kv.EtcdKvService;
import io.raftkv.adapters.grpc.etcd.kv.RangeReads;
import io.raftkv.adapters.grpc.etcd.lease.EtcdElectionService;
import io.raftkv.adapters.grpc.etcd.lease.EtcdLeaseService;
import io.raftkv.adapters.grpc.etcd.lease.EtcdLockService;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.etcd.watch.EtcdWatchService;
import io.raftkv.adapters.grpc.server.GrpcObserver;
import io.raftkv.adapters.grpc.server.GrpcServer;
import io.raftkv.adapters.grpc.server.GrpcTlsDetection;
import io.raftkv.adapters.grpc.server.ReloadingSslContext;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.port.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server for clients of etcd: gRPC, and JSON over HTTP/1.1, on one port. It is started and
 * stopped once; {@link #tick} is for one thread at a time.
 */
public final class EtcdEndpoint {
  /** The name under which nodes advertise the address of this API. */
  public static final String API = EtcdClusterService.API;

  /**
   * The size that a request may have beyond the largest accepted one, to be refused with etcd's
   * error.
   */
  private static final int EXCESS_BYTES = 1 << 19;

  /** The time without a leader in which streams that need one wait. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(2);

  private final GrpcServer server;
  private final BoundedWait leader;
  private final EtcdWatchService watches;

  private EtcdEndpoint(GrpcServer server, EtcdWatchService watches, BoundedWait leader) {
    this.leader = leader;
    this.server = server;
    this.watches = watches;
  }

  /**
   * Starts to listen.
   *
   * @param scans runs work that takes long, so that other calls of the connection need not wait
   * @throws IOException if the address cannot be bound
   */
  public static EtcdEndpoint start(
      EtcdOptions options, UseCases useCases, GrpcObserver observer, Executor scans)
      throws IOException {
    Scheduler scheduler = useCases.admissionControl().scheduler();
    ResponseHeaders responseHeaders =
        new ResponseHeaders(useCases.cluster(), useCases.node(), scheduler);
    EtcdWatchService watches =
        new EtcdWatchService(responseHeaders, useCases.cluster(), System::nanoTime);
    RangeReads reads =
        new RangeReads(
            responseHeaders,
            scans,
            useCases.responseBudget(),
            useCases.admissionControl()::hasShards,
            useCases.node()::statistics);
    BoundedWait leader =
        new BoundedWait(
            () -> useCases.cluster().leadership().leaderId() != null, LEADER_WAIT, scheduler);
    GrpcServer.Api api =
        new GrpcServer.Api(
            "raftkv-etcd",
            EtcdMethodRules.TABLE,
            why -> EtcdErrors.of(why).asRuntimeException(),
            List.of(
                new EtcdKvService(responseHeaders, reads),
                watches,
                new EtcdLeaseService(responseHeaders),
                new EtcdClusterService(responseHeaders, useCases.cluster()),
                new EtcdMaintenanceService(
                    responseHeaders,
                    useCases,
                    new FullScan(responseHeaders, useCases.storedValues(), scans, scheduler)),
                new EtcdLockService(responseHeaders),
                new EtcdElectionService(responseHeaders, reads),
                new EtcdAuthService(responseHeaders, useCases)),
            List.of(new EtcdAuthInterceptor(useCases.admissionControl(), leader, useCases.node())),
            (builder, services) ->
                configure(
                    builder,
                    options.tls(),
                    new JsonServer(services, useCases, options.hasMetrics()),
                    StartWait.begin(() -> useCases.node().status().notReady(), scheduler)));
    GrpcServer server = new GrpcServer(api, options.grpc(), useCases, observer);
    server.start();
    return new EtcdEndpoint(server, watches, leader);
  }

  private static void configure(
      NettyServerBuilder builder,
      @Nullable ServerTls tls,
      JsonServer json,
      CompletableFuture<?> ready) {
    builder
        .maxInboundMessageSize(EtcdOptions.REQUEST_BYTES_MAX + EXCESS_BYTES)
        // The switch has a timeout of its own: gRPC's would end connections without HTTP/2.
        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
        .protocolNegotiator(negotiator(tls, json, ready));
  }

  private static ProtocolNegotiator negotiator(
      @Nullable ServerTls tls, JsonServer json, CompletableFuture<?> ready) {
    Consumer<ChannelPipeline> http1 = pipeline -> JsonConnection.addTo(pipeline, json);
    ProtocolSwitch plain = new ProtocolSwitch(null, http1, ready);
    if (tls == null) {
      return plain;
    }
    // Clients of gRPC know only h2. All others are served by HTTP/1.1.
    ProtocolSwitch secured =
        new ProtocolSwitch(new ReloadingSslContext(tls, "http/1.1", "h2"), http1, ready);
    return tls.allowsPlain() ? new GrpcTlsDetection(secured, plain) : secured;
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return server.connections();
  }

  public InetSocketAddress address() {
    return server.address();
  }

  /** Ends the streams whose clients need a leader, if there is none. Called regularly. */
  public void tick() {
    var _ = leader.whenMet(); // so that the wait begins and ends without a call
    watches.tick();
  }

  /** Tells clients to send new calls to other nodes. Calls under way continue. */
  public void drain() {
    server.drain();
  }

  /** Closes the port and all connections at once, as the end of the process would. */
  public void abort() {
    server.abort();
  }

  /**
   * Accepts no new calls, waits for those under way, and closes the connections. Blocks.
   *
   * @param grace the longest time to wait for calls
   * @return whether all calls ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    return server.stop(grace);
  }
}
