package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.problem.Remedy;
import io.raftkv.domain.access.Action;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Passes HTTP requests through the {@link AdmissionControl}, before their key and body are read.
 * Reads the credentials, and translates the decisions into HTTP. Thread-safe.
 */
public final class AuthHandler {
  private static final HttpString API_KEY = new HttpString("X-API-Key");
  private static final String CLUSTER_TOKEN_NAME = "X-Cluster-Token";
  private static final HttpString CLUSTER_TOKEN = new HttpString(CLUSTER_TOKEN_NAME);
  private static final Problem NO_TOKEN =
      new Problem(
          Problem.Kind.UNAUTHENTICATED,
          "unauthenticated",
          "a node joins this cluster by its token: give it the raft.cluster_token of the members,"
              + " which it proves in the header "
              + CLUSTER_TOKEN_NAME);

  private static final HttpString STANDBY_TOKEN = new HttpString("X-Standby-Token");
  private static final Problem WRONG_STANDBY_TOKEN =
      new Problem(
          Problem.Kind.UNAUTHENTICATED,
          "unauthenticated",
          "this is not the standby.token of this site");

  private final AdmissionControl admissionControl;
  private final AdmissionControl unlimited;
  private final AdmissionControl forProbes;

  AuthHandler(AdmissionControl admissionControl) {
    this.admissionControl = admissionControl;
    this.unlimited = admissionControl.unlimited();
    this.forProbes = unlimited.forAllMachines();
  }

  /** Returns whether this node has accounts now. */
  boolean hasAccounts() {
    return admissionControl.hasAccounts();
  }

  /** Returns whether this node checks credentials now. */
  boolean checksCredentials() {
    return admissionControl.checksCredentials();
  }

  /**
   * Lets the call in if the rule allows that, and continues with it.
   *
   * <p>If the identification of the caller takes time, this method returns and the call continues
   * later.
   *
   * @throws RequestException 401, 403, 429, or 503 if the caller cannot be identified now; if the
   *     call continues later, it responds with the error itself
   */
  void pass(HttpCall call, Rule rule, Runnable next) {
    AdmissionControl used = admissionControlOf(call.route());
    Action action = rule.action();
    if (action == null
        || (rule == Rule.READ_METRICS && used.hasOpenMetrics(call.options().metricsAuth()))) {
      Problem excess =
          call.route().isForLogins() ? used.countLogin(call.origin()) : used.count(call.origin());
      if (excess != null) {
        throw RequestException.of(excess);
      }
      next.run();
      return;
    }
    if (rule == Rule.BACKUP && asksForStale(call)) {
      proceed(
          call, used.admitEvenIfStale(credentials(call), call.origin(), action, call.name()), next);
      return;
    }
    Admission byToken =
        rule == Rule.JOIN ? newcomer(used, call, action) : otherSite(used, call, action);
    proceed(
        call,
        byToken == null
            ? used.admit(credentials(call), call.origin(), action, call.name())
            : byToken,
        next);
  }

  private AdmissionControl admissionControlOf(Route route) {
    if (route.isProbe()) {
      return forProbes;
    }
    return route.isForMonitoring() ? unlimited : admissionControl;
  }

  /**
   * Continues with a call whose body has arrived. If the body arrived later than the head, the
   * caller's rights are checked again first.
   *
   * @param admission null if the route is open to all
   * @throws RequestException as {@link #pass} does
   */
  static void confirm(
      HttpCall call, Admission.@Nullable Granted admission, boolean bodyWasAwaited, Runnable next) {
    if (admission == null || !bodyWasAwaited) {
      next.run();
    } else {
      proceed(call, admission.confirm(), next);
    }
  }

  private static void proceed(HttpCall call, Admission admission, Runnable next) {
    switch (admission) {
      case Admission.Granted granted -> {
        call.admit(granted);
        next.run();
      }
      case Admission.Refused(Problem why) -> throw error(call, why);
      case Admission.Later(var reply, var decide) ->
          call.await(reply, result -> proceed(call, decide.apply(result), next));
    }
  }

  private static boolean asksForStale(HttpCall call) {
    return call.query().text("consistency").equals("stale");
  }

  private static RequestException error(HttpCall call, Problem why) {
    Route.Entry entry = call.route().entry(call.exchange().getRequestMethod());
    if (entry != null
        && entry.rule() == Rule.BACKUP
        && !asksForStale(call)
        && why.equals(Problems.of(Refusal.NO_LEADER))) {
      return RequestException.of(Problems.noBackup(Refusal.NO_LEADER));
    }
    return why.remedy() == Remedy.AUTHENTICATE && entry != null && entry.rule() == Rule.JOIN
        ? unknownNewcomer(why.message(), !call.options().clusterTokens().isEmpty())
        : RequestException.of(why);
  }

  /** Returns the credentials that the request carries. */
  public static Credentials credentials(HttpCall call) {
    HeaderValues keys = call.requestHeaders().get(API_KEY);
    if (keys != null) {
      return keys.size() == 1
          ? new Credentials.ApiKey(keys.getFirst())
          : new Credentials.Unreadable();
    }
    HeaderValues given = call.requestHeaders().get(Headers.AUTHORIZATION);
    if (given == null) {
      String name = ClientCertificate.nameOf(call.exchange().getConnection());
      return name == null ? Credentials.NONE : new Credentials.Certificate(name);
    }
    return Credentials.authorization(given.size() == 1 ? given.getFirst() : null);
  }

  /**
   * Authenticates a node that wants to join by the cluster's token. Returns null if other
   * credentials may count.
   */
  private static @Nullable Admission newcomer(
      AdmissionControl admissionControl, HttpCall call, Action action) {
    ClusterTokens tokens = call.options().clusterTokens();
    if (tokens.isEmpty()
        || (!call.requestHeaders().contains(CLUSTER_TOKEN)
            && admissionControl.checksCredentials())) {
      return null;
    }
    return tokens.accepts(clusterToken(call))
        ? admissionControl.admit(new Caller.Peer(call.origin()), action, call.name())
        : admissionControl.refuse(NO_TOKEN, call.origin(), action, call.name());
  }

  /** Authenticates the other site by its token. Returns null if other credentials may count. */
  private static @Nullable Admission otherSite(
      AdmissionControl admissionControl, HttpCall call, Action action) {
    ClusterTokens tokens = call.options().standbyTokens();
    if (!call.route().isForOtherSite()
        || tokens.isEmpty()
        || !call.requestHeaders().contains(STANDBY_TOKEN)) {
      return null;
    }
    return tokens.contains(call.requestHeaders().getFirst(STANDBY_TOKEN))
        ? admissionControl.admit(new Caller.OtherSite(call.origin()), action, call.name())
        : admissionControl.refuse(WRONG_STANDBY_TOKEN, call.origin(), action, call.name());
  }

  /**
   * Checks that a caller who was let in by a proof of the token asks for the node of that proof.
   *
   * @throws RequestException 401 if the proof is for another request
   */
  public static void checkProof(HttpCall call, JoinRequest request) {
    if (call.admission().caller() instanceof Caller.Peer
        && !call.options().clusterTokens().accepts(clusterToken(call), request)) {
      throw RequestException.of(NO_TOKEN);
    }
  }

  private static String clusterToken(HttpCall call) {
    HeaderValues given = call.requestHeaders().get(CLUSTER_TOKEN);
    String text = given == null || given.size() != 1 ? "" : given.getFirst();
    // Undertow makes one character of each byte of a header.
    return new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /**
   * Returns the error for a join request without valid credentials.
   *
   * @param byToken whether the cluster has a token, which replaces other credentials
   */
  private static RequestException unknownNewcomer(String reason, boolean byToken) {
    String what =
        byToken
            ? "; give the node the raft.cluster_token of the members, or"
            : "; give the members and the node a raft.cluster_token, or";
    return new RequestException(
        401, "unauthenticated", reason + what + " have an admin POST /cluster/join");
  }
}
