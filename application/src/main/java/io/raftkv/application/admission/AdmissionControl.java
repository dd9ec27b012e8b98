package io.raftkv.application.admission;

import io.raftkv.application.api.Arrival;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Admits requests to the use cases; every request of every API passes it. It identifies the caller,
 * counts the request against the rate limit, and checks whether the caller may do what it asks for.
 * {@link AccessControl} records denials and the actions of admins in the audit log.
 *
 * <p>An API reads the credentials, and translates the {@link Admission}. If it must know the caller
 * before it reads the request, it calls {@link #identify}, and {@link Admission.Granted#confirm}
 * once the request is complete. Otherwise it calls {@link #admit}, and {@code confirm} only if the
 * body arrives later than the head.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class AdmissionControl {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final AccessControl access;
  private final Scheduler scheduler;
  private final RateLimiter limiter;
  private final SecurityGate gate;
  private final LocalOnly localOnly;
  private final Fairness fairness;

  public AdmissionControl(
      AccessControl access,
      RateLimiter limiter,
      Scheduler scheduler,
      SecurityGate gate,
      LocalOnly localOnly,
      Fairness fairness) {
    this.localOnly = localOnly;
    this.fairness = fairness;
    this.gate = gate;
    this.access = access;
    this.scheduler = scheduler;
    this.limiter = limiter;
  }

  /** Returns the same admission control without the rate limit, for monitoring. */
  public AdmissionControl unlimited() {
    return new AdmissionControl(access, RateLimiter.NONE, scheduler, gate, localOnly, fairness);
  }

  /** Returns the same admission control without the rule {@link LocalOnly}, as for probes. */
  public AdmissionControl forAllMachines() {
    return new AdmissionControl(access, limiter, scheduler, gate, LocalOnly.OFF, fairness);
  }

  /** Returns whether the node now refuses all callers on other machines. */
  public boolean isLocalOnly() {
    return localOnly.refusesOtherMachines() && !access.isEnabled();
  }

  /** Returns why the node refuses a request that needs no credentials; null if it does not. */
  public @Nullable Problem refusalOf(Arrival arrival) {
    return access.isEnabled() ? null : localOnly.refusal(arrival);
  }

  private @Nullable Problem refusalOfUnchecked(Origin origin) {
    Arrival arrival = localOnly.isOn() ? origin.arrival() : null;
    return arrival == null ? null : localOnly.refusal(arrival);
  }

  /** Returns whether the node serves requests about users, tokens and API keys now. */
  public boolean hasAccounts() {
    return access.hasAccounts();
  }

  /** Returns whether callers must send credentials now. */
  public boolean checksCredentials() {
    return access.isEnabled();
  }

  /** Returns whether the store has shards now. */
  public boolean hasShards() {
    return !access.shards().live().isEmpty();
  }

  /** Returns whether everybody gets the metrics now, without a look at credentials. */
  public boolean hasOpenMetrics(MetricsAuth auth) {
    return switch (auth) {
      case ALWAYS -> false;
      case WITH_TENANTS -> !access.isEnabled() || !access.hasRoots();
      case NEVER -> true;
    };
  }

  /**
   * Returns whether a caller of metrics that are open to everybody gets those of single shards. In
   * a store with tenants, that needs the right to read metrics. Credentials that cannot be checked
   * at once count as none, because a node without a leader must give metrics, too.
   */
  public boolean showsShardMetrics(Credentials credentials, Origin origin) {
    if (!access.isEnabled() || !access.hasRoots() || !hasShards()) {
      return true;
    }
    return !credentials.equals(Credentials.NONE) // which would count as a failed attempt
        && access.authenticate(credentials, origin) instanceof AuthReply.Admitted(Caller caller)
        && access.permit(caller, Action.READ_METRICS, "metrics").equals(Decision.ALLOWED);
  }

  AccessControl access() {
    return access;
  }

  /** Returns the queues in which admitted callers take turns at the store. */
  public Fairness fairness() {
    return fairness;
  }

  /** Returns the timers of the node, for the APIs. */
  public Scheduler scheduler() {
    return scheduler;
  }

  /**
   * Counts a request that needs no credentials. The rate limit counts it by the client's address.
   *
   * @return the problem of a client that the node does not serve, or that sends too many requests;
   *     null if the request may continue
   */
  public @Nullable Problem count(Origin origin) {
    Problem refusal = localOnly.isOn() && !access.isEnabled() ? refusalOfUnchecked(origin) : null;
    return refusal == null ? countUnknown(origin) : refusal;
  }

  private @Nullable Problem countUnknown(Origin origin) {
    return count(new Caller.Unchecked(origin), false);
  }

  /** Works as {@link #count(Origin)} for a login, which costs as much as hundreds of requests. */
  public @Nullable Problem countLogin(Origin origin) {
    fairness
        .account()
        .addLogin(new Caller.Unchecked(origin), ClientRequest.of(origin).connection()::port);
    return count(origin);
  }

  /** Counts a request by its user, or by the client's address if there is no user. */
  private @Nullable Problem count(Caller caller, boolean isIdentified) {
    ClientRequest request = ClientRequest.of(caller.origin());
    request.timer().sentBy(caller);
    fairness.account().addRequest(caller, request.connection()::port);
    if (limiter.equals(RateLimiter.NONE) || (isIdentified && request.isVital())) {
      return null;
    }
    return caller instanceof Caller.Known known
        ? excess("user:" + known.principal().userId())
        : excess("ip:" + caller.origin().network());
  }

  private @Nullable Problem excess(String client) {
    long nanos = limiter.admit(client);
    return nanos > 0 ? Problems.rateLimited((nanos - 1) / SECOND_NANOS + 1) : null;
  }

  /**
   * Identifies the caller, counts the request, and checks the caller's rights.
   *
   * @param name the request's name in the audit log
   */
  public Admission admit(Credentials credentials, Origin origin, Action action, String name) {
    AuthReply reply =
        action.needsQuorum()
            ? access.authenticateFresh(credentials, origin)
            : access.authenticate(credentials, origin);
    if (action.disclosesLocalState()
        && reply instanceof AuthReply.Admitted(Caller.Unchecked caller)) {
      reply = access.confirm(caller, action); // which also looks at unapplied entries
    }
    return decide(reply, origin, action, name, true);
  }

  /** Works as {@link #admit} for a caller who asks for a stale backup, which needs no quorum. */
  public Admission admitEvenIfStale(
      Credentials credentials, Origin origin, Action action, String name) {
    return decide(access.authenticateEvenIfStale(credentials, origin), origin, action, name, true);
  }

  /** Admits a caller whom the API has identified itself. */
  public Admission admit(Caller caller, Action action, String name) {
    return decide(caller, action, name, true);
  }

  /**
   * Identifies the caller and counts the request. {@link Admission.Granted#confirm} checks the
   * caller's rights once the request is complete.
   *
   * @param name the request's name in the audit log
   */
  public Admission identify(Credentials credentials, Origin origin, Action action, String name) {
    return decide(access.authenticate(credentials, origin), origin, action, name, false);
  }

  /**
   * Refuses a request for a reason that the API has found. Counts the request, and records it in
   * the audit log if the node checks credentials.
   */
  public Admission refuse(Problem why, Origin origin, Action action, String name) {
    Problem excess = countUnknown(origin);
    if (excess != null) {
      return new Admission.Refused(excess);
    }
    if (access.isEnabled()) {
      var _ = access.permit(new Caller.Unchecked(origin), action, name); // records the denial
    }
    return new Admission.Refused(why);
  }

  private Admission decide(
      AuthReply reply, Origin origin, Action action, String name, boolean authorizes) {
    return switch (reply) {
      case AuthReply.Admitted(Caller caller) -> decide(caller, action, name, authorizes);
      case AuthReply.Rejected(String reason) -> rejected(reason, origin);
      case AuthReply.Unavailable(Refusal why) -> new Admission.Refused(Problems.of(why));
      case AuthReply.Later(CompletableFuture<AuthReply> later) ->
          new Admission.Later(
              later, resolved -> decide(resolved, origin, action, name, authorizes));
    };
  }

  private Admission decide(Caller caller, Action action, String name, boolean authorizes) {
    Problem refusal =
        caller instanceof Caller.Unchecked ? refusalOfUnchecked(caller.origin()) : null;
    if (refusal != null) {
      return new Admission.Refused(refusal);
    }
    if (isGated(action) && gate.isPending()) {
      return new Admission.Later(
          gate.whenKnown()
              .thenApply(
                  why ->
                      why == null
                          ? new AuthReply.Admitted(caller)
                          : new AuthReply.Unavailable(why)),
          resolved -> decide(resolved, caller.origin(), action, name, authorizes));
    }
    Problem missing = missingSetting(action);
    if (missing != null) {
      return new Admission.Refused(missing);
    }
    // Busy clients must not hold up a standby. Callers who may not read changes are counted.
    boolean isStandby =
        action == Action.READ_CHANGES
            && (!(caller instanceof Caller.Known known) || known.principal().role() == Role.ADMIN);
    Problem excess = isStandby ? null : count(caller, true);
    if (excess != null) {
      return new Admission.Refused(excess);
    }
    if (fairness.sheds(caller, name)) {
      return new Admission.Refused(Problems.of(Refusal.OVERLOADED));
    }
    Admission.Granted granted = new Admission.Granted(this, caller, action, name, authorizes);
    return authorizes ? authorize(granted) : granted;
  }

  /** Returns false for status and metrics, which show operators what is wrong with a node. */
  private static boolean isGated(Action action) {
    return action != Action.READ_STATUS
        && action != Action.READ_SHARDS
        && action != Action.READ_METRICS;
  }

  @Nullable Problem missingSetting(Action action) {
    return isGated(action) ? gate.problem() : null;
  }

  private Admission rejected(String reason, Origin origin) {
    Problem excess = countUnknown(origin);
    return new Admission.Refused(excess == null ? Problems.unauthenticated(reason) : excess);
  }

  private Admission authorize(Admission.Granted granted) {
    Action action = granted.action();
    return access.permit(granted.caller(), action, granted.name())
            instanceof Decision.Denied(Denial why)
        ? new Admission.Refused(
            why == Denial.ROLE ? Problems.roleRequired(action.least()) : Problems.of(why))
        : granted;
  }

  /**
   * Checks the caller of a complete request: see {@link Admission.Granted#confirm}.
   *
   * @param asFreshAs the action that decides whether the check waits for a quorum
   */
  Admission confirm(Admission.Granted before, Action asFreshAs) {
    Problem missing = missingSetting(before.action());
    return missing == null
        ? confirmed(before, access.confirm(before.caller(), asFreshAs))
        : new Admission.Refused(missing);
  }

  private Admission confirmed(Admission.Granted before, AuthReply reply) {
    return switch (reply) {
      case AuthReply.Admitted(Caller now)
          when now.authRevision() == before.caller().authRevision() ->
          before.isAuthorized() ? before : authorize(before);
      case AuthReply.Admitted(Caller now) ->
          authorize(new Admission.Granted(this, now, before.action(), before.name(), true));
      case AuthReply.Rejected(String reason) -> rejected(reason, before.caller().origin());
      case AuthReply.Unavailable(Refusal why) -> new Admission.Refused(Problems.of(why));
      case AuthReply.Later(CompletableFuture<AuthReply> later) ->
          new Admission.Later(later, resolved -> confirmed(before, resolved));
    };
  }
}
