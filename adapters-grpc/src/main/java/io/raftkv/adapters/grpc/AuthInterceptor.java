package io.raftkv.adapters.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftkv.application.api.Credentials;
import io.raftkv.application.edge.Admission;
import io.raftkv.application.edge.AdmissionControl;
import io.raftkv.application.edge.CertificateName;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;
import java.util.Iterator;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Passes gRPC calls through the {@link AdmissionControl}. Reads the credentials, and translates the
 * entrance's answers. The caller must be known before more than the call's head is read. {@link
 * ReauthorizingListener} checks the caller's rights when the request is complete. Thread-safe.
 */
final class AuthInterceptor implements ServerInterceptor {
  /** The admission of the call. Set for each call that needs credentials. */
  static final Context.Key<Admission.Granted> ADMISSION = Context.key("admission");

  /** The origin of a call. Set for each call except health checks and reflection. */
  static final Context.Key<CallOrigin> ORIGIN = Context.key("origin");

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> API_KEY =
      Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER);

  private final AdmissionControl entrance;

  AuthInterceptor(AdmissionControl entrance) {
    this.entrance = entrance;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (MethodRules.isPublic(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    CallOrigin origin = CallOrigin.of(call, headers, MetricsInterceptor.TRACE.get());
    String method = call.getMethodDescriptor().getFullMethodName();
    if (MethodRules.needsNoCredentials(method)) {
      Problem excess = entrance.count(origin);
      return excess == null
          ? Contexts.interceptCall(Context.current().withValue(ORIGIN, origin), call, headers, next)
          : refuse(call, excess);
    }
    Action action = MethodRules.action(method);
    if (action == null) {
      return refuse(call, Problems.of(Denial.ROLE));
    }
    return enter(
        entrance.identify(credentials(call, headers), origin, action, method),
        call,
        headers,
        next,
        origin);
  }

  private static <Q, R> ServerCall.Listener<Q> enter(
      Admission admission,
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next,
      CallOrigin origin) {
    return switch (admission) {
      case Admission.Granted granted -> {
        Context context = context(granted, headers, origin);
        yield MethodRules.isConversation(call.getMethodDescriptor().getFullMethodName())
            ? Contexts.interceptCall(context, call, headers, next)
            : new ReauthorizingListener<>(call, headers, next, context);
      }
      case Admission.Refused(Problem why) -> refuse(call, why);
      case Admission.Later(var reply, var answer) -> {
        DeferredListener<Q> deferred = new DeferredListener<>(call);
        deferred.handOver(
            reply, settled -> enter(answer.apply(settled), call, headers, next, origin));
        yield deferred;
      }
    };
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
    call.close(Statuses.of(why), Statuses.trailers(why));
    return new ServerCall.Listener<>() {};
  }

  private static Credentials credentials(ServerCall<?, ?> call, Metadata headers) {
    if (headers.containsKey(API_KEY)) {
      String key = single(headers, API_KEY);
      return key == null ? new Credentials.Unreadable() : new Credentials.ApiKey(key);
    }
    if (!headers.containsKey(AUTHORIZATION)) {
      SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      String name = session == null ? null : CertificateName.of(session);
      return name == null ? Credentials.NONE : new Credentials.Certificate(name);
    }
    return Credentials.authorization(single(headers, AUTHORIZATION));
  }

  /** Returns the only value of the header, or null if there are several or none. */
  static @Nullable String single(Metadata headers, Metadata.Key<String> key) {
    Iterable<String> all = headers.getAll(key);
    if (all == null) {
      return null;
    }
    Iterator<String> each = all.iterator();
    String first = each.next();
    return each.hasNext() ? null : first;
  }
}
