package io.raftkv.adapters.grpc.server;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.syntax.CertificateName;
import java.util.Iterator;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which every gRPC API starts or refuses a call. Each API's interceptor decides which
 * credentials count, when they are checked, and which errors are sent.
 */
public final class CallAdmission {
  public static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  public static final Metadata.Key<String> API_KEY =
      Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER);

  /** The token of etcd's clients over gRPC. Over HTTP they use {@code authorization}. */
  public static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private CallAdmission() {}

  /**
   * Returns the listener that one of the functions makes for the call. If the admission is not
   * decided yet, the call's events are queued, and the function runs on the deciding thread.
   */
  public static <Q> ServerCall.Listener<Q> whenDecided(
      Admission admission,
      ServerCall<Q, ?> call,
      Function<Admission.Granted, ServerCall.Listener<Q>> start,
      Function<Problem, ServerCall.Listener<Q>> refuse) {
    return switch (admission) {
      case Admission.Granted granted -> start.apply(granted);
      case Admission.Refused(Problem why) -> refuse.apply(why);
      case Admission.Later(var reply, var next) -> {
        DeferredListener<Q> deferred = new DeferredListener<>(call);
        deferred.handOver(reply, decided -> whenDecided(next.apply(decided), call, start, refuse));
        yield deferred;
      }
    };
  }

  /** Ends the call with an error, and returns a listener that ignores its further events. */
  public static <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, Status status, Metadata trailers) {
    call.close(status, trailers);
    return new ServerCall.Listener<>() {};
  }

  /** Returns the credentials in the client's certificate; none if it has no valid name. */
  public static Credentials certificate(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    String name = session == null ? null : CertificateName.of(session);
    return name == null ? Credentials.NONE : new Credentials.Certificate(name);
  }

  /** Returns the only value of the header, or null if there are several or none. */
  public static @Nullable String single(Metadata headers, Metadata.Key<String> key) {
    Iterable<String> all = headers.getAll(key);
    if (all == null) {
      return null;
    }
    Iterator<String> each = all.iterator();
    String first = each.next();
    return each.hasNext() ? null : first;
  }
}
