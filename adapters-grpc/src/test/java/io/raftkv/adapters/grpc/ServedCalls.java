package io.raftkv.adapters.grpc;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.raftkv.application.api.Backups;
import io.raftkv.application.api.ByteBudget;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.NodeCondition;
import io.raftkv.application.api.NodeStatus;
import io.raftkv.application.api.NodeStatusProvider;
import io.raftkv.application.api.ResponseBudget;
import io.raftkv.application.api.StoreStatistics;
import io.raftkv.application.edge.AdmissionControl;
import io.raftkv.application.edge.ServerTls;
import io.raftkv.application.edge.SlowRequests;
import io.raftkv.application.edge.UseCases;
import io.raftkv.application.port.RateLimiter;
import io.raftkv.application.service.LogSnapshots;
import io.raftkv.domain.state.Retention;
import io.raftkv.testkit.ScriptedCluster;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.ScriptedShards;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An endpoint on a free loopback port, with the real use cases, and a client of the endpoint. */
final class ServedCalls implements AutoCloseable {
  static final int REQUEST_BYTES_MAX = 1 << 20;
  static final int CONNECTIONS_MAX = 20;

  final AtomicLong millis = new AtomicLong(1_700_000_000_000L);
  final ScriptedCluster cluster = new ScriptedCluster();
  final Queue<String> observed = new ConcurrentLinkedQueue<>();
  final ScriptedShards shards = new ScriptedShards();
  final ResponseBudget answers =
      new ResponseBudget(
          16 << 20,
          16 << 20,
          Duration.ofMillis(200),
          System::nanoTime,
          CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS));
  final ByteBudget requests = new ByteBudget(16 << 20);
  final TestStore live;
  final ScriptedLog log;
  final GrpcEndpoint endpoint;
  final ManagedChannel channel;
  volatile @Nullable NodeCondition condition;
  volatile NodeStatus status = new NodeStatus("standalone", "standalone", "127.0.0.1:8080", null);

  /** Starts an endpoint without access control. */
  ServedCalls() throws IOException {
    this(false, RateLimiter.NONE, null);
  }

  ServedCalls(boolean locked, RateLimiter limiter, @Nullable ServerTls tls) throws IOException {
    InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
    AtomicReference<ScriptedLog> made = new AtomicReference<>();
    live =
        new TestStore(
            state -> {
              ScriptedLog scripted = new ScriptedLog(state);
              made.set(scripted);
              return scripted;
            },
            new Retention(50, 1 << 24),
            clock);
    log = Objects.requireNonNull(made.get());
    if (locked) {
      live.access().createFirstAdmin();
    }
    AccessUseCases access = live.access(locked);
    endpoint =
        GrpcEndpoint.start(
            new GrpcOptions("127.0.0.1", 0, REQUEST_BYTES_MAX, 4096, CONNECTIONS_MAX, tls),
            new UseCases(
                new AdmissionControl(access.access(), limiter),
                access.sessions(),
                access.accounts(),
                access.roles(),
                new LogSnapshots(log),
                Backups.NONE,
                new Node(),
                cluster,
                shards,
                new Deadlines(clock),
                SlowRequests.NONE,
                answers,
                requests),
            (method, code, nanos) -> observed.add(method + " " + code),
            Runnable::run);
    channel = NettyChannelBuilder.forAddress(endpoint.address()).usePlaintext().build();
  }

  private final class Node implements NodeStatusProvider {
    @Override
    public NodeStatus status() {
      return status;
    }

    @Override
    public @Nullable NodeCondition condition() {
      return condition;
    }

    @Override
    public StoreStatistics statistics() {
      return live.store().statistics();
    }
  }

  /** Returns an interceptor that adds metadata to each call. */
  static ClientInterceptor with(String name, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Returns the details of an error: its stable code and the values for programs. */
  static com.google.rpc.ErrorInfo info(StatusRuntimeException fault) {
    try {
      return Objects.requireNonNull(io.grpc.protobuf.StatusProto.fromThrowable(fault))
          .getDetails(0)
          .unpack(com.google.rpc.ErrorInfo.class);
    } catch (com.google.protobuf.InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the gRPC status and the stable code of an error. */
  static String codes(StatusRuntimeException fault) {
    Status.Code code = fault.getStatus().getCode();
    return code + " " + info(fault).getReason();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    live.close();
    try {
      var _ = endpoint.stop(Duration.ofSeconds(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the endpoint stopped", e);
    }
  }
}
