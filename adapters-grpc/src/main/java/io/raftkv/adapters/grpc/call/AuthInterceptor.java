package io.raftkv.adapters.grpc.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftkv.adapters.grpc.server.CallAdmission;
import io.raftkv.adapters.grpc.server.CallOrigin;
import io.raftkv.adapters.grpc.server.MetricsInterceptor;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;

/**
 * Passes gRPC calls through the {@link AdmissionControl}. Reads the credentials, and translates the
 * decisions. The caller must be known before more than the call's headers are read. {@link
 * ReauthorizingListener} checks the caller's rights when the request is complete. Thread-safe.
 */
public final class AuthInterceptor implements ServerInterceptor {
  /** The admission of the call. Set for each call that needs credentials. */
  public static final Context.Key<Admission.Granted> ADMISSION = Context.key("admission");

  /** The origin of a call. Set for each call except health checks and reflection. */
  public static final Context.Key<CallOrigin> ORIGIN = Context.key("origin");

  private final AdmissionControl admissionControl;

  public AuthInterceptor(AdmissionControl admissionControl) {
    this.admissionControl = admissionControl;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (MethodRules.isPublic(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    CallOrigin origin;
    try {
      origin = CallOrigin.of(call, headers, MetricsInterceptor.TRACE.get()).withLabelOf(headers);
    } catch (IllegalArgumentException e) {
      return refuse(call, Problems.invalid("invalid_request", String.valueOf(e.getMessage())));
    }
    String method = call.getMethodDescriptor().getFullMethodName();
    if (MethodRules.TABLE.isOpen(method)) {
      Problem excess = admissionControl.countLogin(origin);
      return excess == null
          ? Contexts.interceptCall(Context.current().withValue(ORIGIN, origin), call, headers, next)
          : refuse(call, excess);
    }
    Action action = MethodRules.TABLE.action(method);
    if (action == null) {
      return refuse(call, Problems.of(Denial.ROLE));
    }
    return CallAdmission.whenDecided(
        admissionControl.identify(credentials(call, headers), origin, action, method),
        call,
        granted -> {
          Context context = context(granted, headers, origin);
          return MethodRules.TABLE.isRequestStream(method)
              ? Contexts.interceptCall(context, call, headers, next)
              : new ReauthorizingListener<>(call, headers, next, context);
        },
        why -> refuse(call, why));
  }

  private static Context context(Admission.Granted granted, Metadata headers, CallOrigin origin) {
    Context context = Context.current().withValues(ADMISSION, granted, ORIGIN, origin);
    String idempotencyKey = headers.get(IdempotencyKey.HEADER);
    return idempotencyKey == null
        ? context
        : context.withValue(IdempotencyKey.GIVEN, idempotencyKey);
  }

  /** Ends the call with an error and ignores its further events. */
  static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Problem why) {
    return CallAdmission.refuse(call, Statuses.of(why), Statuses.trailers(why));
  }

  /** Returns the first kind of credentials that the call has. A repeated header is unreadable. */
  private static Credentials credentials(ServerCall<?, ?> call, Metadata headers) {
    if (headers.containsKey(CallAdmission.API_KEY)) {
      String key = CallAdmission.single(headers, CallAdmission.API_KEY);
      return key == null ? new Credentials.Unreadable() : new Credentials.ApiKey(key);
    }
    return headers.containsKey(CallAdmission.AUTHORIZATION)
        ? Credentials.authorization(CallAdmission.single(headers, CallAdmission.AUTHORIZATION))
        : CallAdmission.certificate(call);
  }
}
