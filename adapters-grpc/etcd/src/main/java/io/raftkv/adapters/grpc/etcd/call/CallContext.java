package io.raftkv.adapters.grpc.etcd.call;

import io.grpc.Context;
import io.grpc.Status;
import io.raftkv.adapters.grpc.server.CallOrigin;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.KeyRange;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The credentials, origin and required action of a call to etcd's API. Each complete message passes
 * the {@link AdmissionControl} once more, because it can arrive much later than the call's headers.
 */
public final class CallContext {
  /** The context of the current call. Set for each call. */
  public static final Context.Key<CallContext> CURRENT = Context.key("visit");

  /**
   * Whether the current call came over TLS. The members' URLs get the scheme of the call, so that
   * the list changes no client's scheme while nodes accept both.
   */
  public static final Context.Key<Boolean> OVER_TLS = Context.keyWithDefault("over TLS", false);

  private final AdmissionControl admissionControl;
  private final Credentials credentials;
  private final CallOrigin origin;
  private final Action action;
  private final String method;
  private final boolean needsLeader;
  private final Admission.@Nullable Granted known;

  /**
   * Creates the context of a call.
   *
   * @param known the admission that was granted for the call's headers; null if each message is
   *     authorized separately
   */
  public CallContext(
      AdmissionControl admissionControl,
      Credentials credentials,
      CallOrigin origin,
      Action action,
      String method,
      boolean needsLeader,
      Admission.@Nullable Granted known) {
    this.admissionControl = admissionControl;
    this.credentials = credentials;
    this.origin = origin;
    this.action = action;
    this.method = method;
    this.needsLeader = needsLeader;
    this.known = known;
  }

  CallContext with(Admission.Granted granted) {
    Admission.Granted effective =
        EtcdMethodRules.isCopying(method) ? granted.copyingOwnStore() : granted;
    return new CallContext(
        admissionControl, credentials, origin, action, method, needsLeader, effective);
  }

  /** Returns the current context, for a request that needs more rights than its method. */
  public static Context requiring(Action needed) {
    CallContext call = CURRENT.get();
    return Context.current()
        .withValue(
            CURRENT,
            new CallContext(
                call.admissionControl,
                call.credentials,
                call.origin,
                needed,
                call.method,
                call.needsLeader,
                null));
  }

  public Scheduler scheduler() {
    return admissionControl.scheduler();
  }

  /** Returns whether the client wants an error rather than silence while there is no leader. */
  public boolean needsLeader() {
    return needsLeader;
  }

  public CallOrigin origin() {
    return origin;
  }

  /** Identifies the caller by the headers of a call. */
  Admission identify() {
    return admissionControl.identify(credentials, origin, action, method);
  }

  /** Identifies the user who has just got this token; null if the store has no shards. */
  public @Nullable Admission holderOf(String token) {
    return admissionControl.hasShards()
        ? admissionControl
            .unlimited()
            .identify(new Credentials.Bearer(token), origin, action, method)
        : null;
  }

  /**
   * Admits a complete message, and passes the result to a callback, which may run on another
   * thread.
   */
  public void enter(Consumer<Admission.Granted> granted, Consumer<Status> refused) {
    dispatch(
        known == null
            ? admissionControl.admit(credentials, origin, action, method)
            : known.confirm(),
        granted,
        refused);
  }

  /** Admits the only message of a call by the auth state of this node, which has no quorum. */
  public void enterLocally(Consumer<Admission.Granted> granted, Consumer<Status> refused) {
    dispatch(Objects.requireNonNull(known).confirmLocally(), granted, refused);
  }

  private void dispatch(
      Admission admission, Consumer<Admission.Granted> granted, Consumer<Status> refused) {
    switch (admission) {
      case Admission.Granted now -> granted.accept(now);
      case Admission.Refused(Problem why) -> refused.accept(statusOf(why));
      case Admission.Later(var reply, var next) -> {
        Context context = Context.current();
        var _ =
            reply.thenAccept(
                decided -> context.run(() -> dispatch(next.apply(decided), granted, refused)));
      }
    }
  }

  Status statusOf(Problem why) {
    return switch (why.kind()) {
      case UNAUTHENTICATED ->
          credentials.equals(Credentials.NONE) ? EtcdErrors.NO_USER : EtcdErrors.INVALID_TOKEN;
      case FORBIDDEN -> why.code().equals(LocalOnly.CODE) ? EtcdErrors.of(why) : EtcdErrors.DENIED;
      case TOO_MANY -> EtcdErrors.TOO_MANY_REQUESTS;
      default -> EtcdErrors.of(why);
    };
  }

  /**
   * Returns the store, if the caller may access the whole range. The store itself would leave out
   * the keys that the caller may not see, and clients of etcd would take the rest for the whole.
   */
  public static KeyValueStore store(Admission.Granted caller, Action action, KeyRange range) {
    Denial why = caller.denial(action, range);
    if (why != null) {
      throw new EtcdException(EtcdErrors.of(why));
    }
    return caller.store();
  }
}
