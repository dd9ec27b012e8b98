package io.raftkv.adapters.grpc.etcd.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftkv.adapters.grpc.server.CallAdmission;
import io.raftkv.adapters.grpc.server.CallOrigin;
import io.raftkv.adapters.grpc.server.DeferredListener;
import io.raftkv.adapters.grpc.server.MetricsInterceptor;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.access.Action;
import io.raftkv.protocol.etcd.ClusterGrpc;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Passes calls to etcd's API through the {@link AdmissionControl}. The caller must be known before
 * the message is read. Only streams of requests are open to everybody, since etcd responds to each
 * of their requests by itself. After a start, calls wait until the node has caught up, since the
 * revisions in its headers would go back otherwise. Thread-safe.
 */
public final class EtcdAuthInterceptor implements ServerInterceptor {

  private static final Metadata.Key<String> NEEDS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final AdmissionControl admissionControl;
  private final BoundedWait leader;
  private final NodeStatusProvider node;
  private final boolean certificateLogins;
  private volatile boolean hasCaughtUp;

  /**
   * Creates the interceptor of one server.
   *
   * @param leader the wait of streams that need a leader. Their refusal ends a client's watches for
   *     good, which a short election should not do
   */
  public EtcdAuthInterceptor(
      AdmissionControl admissionControl,
      BoundedWait leader,
      NodeStatusProvider node,
      boolean certificateLogins) {
    this.certificateLogins = certificateLogins;
    this.node = node;
    this.admissionControl = admissionControl;
    this.leader = leader;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!"true".equals(headers.get(NEEDS_LEADER))) {
      return admitOnceCaughtUp(call, headers, next, false);
    }
    CompletableFuture<Boolean> known = leader.whenMet();
    if (known.getNow(false)) {
      return admitOnceCaughtUp(call, headers, next, true);
    }
    if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
      return refuse(call, EtcdErrors.NO_LEADER); // no budget would count its waiting message
    }
    DeferredListener<Q> deferred = new DeferredListener<>(call);
    deferred.handOver(
        known,
        isKnown ->
            isKnown
                ? admitOnceCaughtUp(call, headers, next, true)
                : refuse(call, EtcdErrors.NO_LEADER));
    return deferred;
  }

  private <Q, R> ServerCall.Listener<Q> admitOnceCaughtUp(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, boolean needsLeader) {
    // Only the responses about members have no revision in their headers.
    if (hasCaughtUp
        || ClusterGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return admit(call, headers, next, needsLeader);
    }
    DeferredListener<Q> deferred = new DeferredListener<>(call);
    deferred.handOver(
        node.whenCaughtUp().thenApply(Optional::ofNullable),
        refusal -> {
          if (refusal.isPresent()) {
            return refuse(call, notCaughtUp(call, refusal.get(), needsLeader));
          }
          hasCaughtUp = true;
          return admit(call, headers, next, needsLeader);
        });
    return deferred;
  }

  /**
   * Returns the error of a call that has waited in vain. Clients open a stream of requests again
   * only after UNAVAILABLE, and end their watches for good if its text is "no leader".
   */
  private static Status notCaughtUp(ServerCall<?, ?> call, Refusal why, boolean needsLeader) {
    Status status = EtcdErrors.of(why);
    boolean endsWatches =
        why == Refusal.NO_LEADER ? !needsLeader : status.getCode() != Status.Code.UNAVAILABLE;
    return endsWatches && !call.getMethodDescriptor().getType().clientSendsOneMessage()
        ? EtcdErrors.NOT_CAUGHT_UP
        : status;
  }

  private <Q, R> ServerCall.Listener<Q> admit(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, boolean needsLeader) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    String name = method.getFullMethodName();
    CallOrigin origin = CallOrigin.of(call, headers, MetricsInterceptor.TRACE.get());
    boolean open = EtcdMethodRules.isOpen(name);
    Action action =
        open
            ? Action.OWN_ACCOUNT
            : Objects.requireNonNull(EtcdMethodRules.TABLE.action(name), name);
    CallContext callContext =
        new CallContext(
            admissionControl, credentials(call, headers), origin, action, name, needsLeader, null);
    if (open) {
      Problem excess =
          EtcdMethodRules.TABLE.isOpen(name)
              ? admissionControl.countLogin(origin)
              : admissionControl.count(origin);
      return excess == null
          ? start(callContext, call, headers, next)
          : refuse(call, callContext.statusOf(excess));
    }
    return method.getType().clientSendsOneMessage()
        ? CallAdmission.whenDecided(
            callContext.identify(),
            call,
            granted -> start(callContext.with(granted), call, headers, next),
            why -> refuse(call, callContext.statusOf(why)))
        : start(callContext, call, headers, next);
  }

  private static <Q, R> ServerCall.Listener<Q> start(
      CallContext callContext,
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next) {
    boolean overTls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
    return Contexts.interceptCall(
        Context.current()
            .withValues(CallContext.CURRENT, callContext, CallContext.OVER_TLS, overTls),
        call,
        headers,
        next);
  }

  private static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Status why) {
    return CallAdmission.refuse(call, why, new Metadata());
  }

  /** Returns the first kind of credentials that the call has. A header's last value counts. */
  private Credentials credentials(ServerCall<?, ?> call, Metadata headers) {
    String apiKey = headers.get(CallAdmission.API_KEY);
    if (apiKey != null) {
      return new Credentials.ApiKey(apiKey);
    }
    String token = headers.get(CallAdmission.TOKEN);
    if (token == null) {
      token = headers.get(CallAdmission.AUTHORIZATION);
    }
    if (token != null) {
      return credentials(token);
    }
    return certificateLogins ? CallAdmission.certificate(call) : Credentials.NONE;
  }

  /** Returns the credentials in a header, which may begin with {@code Bearer} or not. */
  private static Credentials credentials(String text) {
    String start = Credentials.BEARER_START;
    Credentials sent =
        Credentials.authorization(
            text.regionMatches(true, 0, start, 0, start.length()) ? text : start + text);
    return sent instanceof Credentials.Bearer token
        ? new Credentials.Bearer(token.text(), true)
        : sent;
  }
}
