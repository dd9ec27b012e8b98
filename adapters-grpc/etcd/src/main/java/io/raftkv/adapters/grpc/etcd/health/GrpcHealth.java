package io.raftkv.adapters.grpc.etcd.health;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.raftkv.adapters.grpc.server.EndableCall;
import io.raftkv.application.admission.UseCases;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The service {@code grpc.health.v1}, and the interceptor that opens it to everybody. As in etcd, a
 * node that loses its leader still counts as serving. Thread-safe.
 */
public final class GrpcHealth implements ServerInterceptor {
  private final HealthStatusManager health = new HealthStatusManager();
  private final Set<EndableCall<?, ?>> open = ConcurrentHashMap.newKeySet();
  private final UseCases useCases;
  private final ServerInterceptor admission;

  /**
   * Creates the service.
   *
   * @param admission the interceptor for the calls of all other services
   */
  public GrpcHealth(UseCases useCases, ServerInterceptor admission) {
    this.useCases = useCases;
    this.admission = admission;
    tick();
  }

  public BindableService service() {
    return health.getHealthService();
  }

  /** Updates the service with the node's status. */
  public void tick() {
    boolean serves = new HealthChecks(useCases).unreadableReason() == null;
    health.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** Ends the watches of the status, for which a stopping server would wait in vain. */
  public void endCalls() {
    open.forEach(
        call ->
            call.close(Status.UNAVAILABLE.withDescription("the node is stopping"), new Metadata()));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return admission.interceptCall(call, headers, next);
    }
    return new EndableCall<>(call).start(next, headers, open);
  }
}
