package io.raftkv.adapters.grpc;

import io.grpc.BindableService;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.Carrier;
import io.raftkv.adapters.grpc.call.LongLivedStreams;
import io.raftkv.adapters.grpc.call.MethodRules;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.server.GrpcObserver;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.adapters.grpc.server.GrpcServer;
import io.raftkv.adapters.grpc.server.MetricsInterceptor;
import io.raftkv.adapters.grpc.v1.AccessService;
import io.raftkv.adapters.grpc.v1.ClusterService;
import io.raftkv.adapters.grpc.v1.ElectionService;
import io.raftkv.adapters.grpc.v1.KvService;
import io.raftkv.adapters.grpc.v1.LeaseService;
import io.raftkv.adapters.grpc.v1.LockMessages;
import io.raftkv.adapters.grpc.v1.LockService;
import io.raftkv.adapters.grpc.v1.Multiplexer;
import io.raftkv.adapters.grpc.v1.PutEach;
import io.raftkv.adapters.grpc.v1.RoutingTable;
import io.raftkv.application.admission.UseCases;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The services of {@code raftkv.v1} with their interceptors, for one server. */
final class RaftKvApi {
  /** The size that a request may have beyond its values, for keys, lengths and tags. */
  private static final int FRAME_BYTES = 64 << 10;

  private final GrpcOptions options;
  private final UseCases useCases;
  private final GrpcObserver observer;
  private final Executor scans;
  private final LongLivedStreams streams = new LongLivedStreams();
  private final Multiplexer multiplexer = new Multiplexer();
  private final RoutingTable routes;

  RaftKvApi(GrpcOptions options, UseCases useCases, GrpcObserver observer, Executor scans) {
    this.options = options;
    this.useCases = useCases;
    this.observer = observer;
    this.scans = scans;
    routes =
        new RoutingTable(
            useCases.cluster(), useCases.shards(), useCases.admissionControl()::isLocalOnly);
  }

  /** Returns the description for a server, which also offers the further services. */
  GrpcServer.Api describe(String threadName, List<BindableService> further) {
    AuthInterceptor auth = new AuthInterceptor(useCases.admissionControl());
    PutEach putEach =
        new PutEach(
            List.of(auth, new MetricsInterceptor(observer, useCases.slow(), MethodRules.TABLE)));
    LockMessages locks = new LockMessages(options.maxKeyBytes(), options.maxRequestBytes());
    List<BindableService> services =
        new ArrayList<>(
            List.of(
                new KvService(useCases, options, routes, putEach, multiplexer),
                new LeaseService(),
                new LockService(locks),
                new ElectionService(locks),
                new ClusterService(useCases),
                new AccessService(useCases, scans, options.maxKeyBytes())));
    services.addAll(further);
    return new GrpcServer.Api(
        threadName,
        MethodRules.TABLE,
        options.maxRequestBytes() + FRAME_BYTES,
        UnaryResponder::error,
        services,
        List.of(Carrier.INTERCEPTOR, routes, streams, auth));
  }

  LongLivedStreams streams() {
    return streams;
  }

  Multiplexer multiplexer() {
    return multiplexer;
  }

  RoutingTable routes() {
    return routes;
  }
}
