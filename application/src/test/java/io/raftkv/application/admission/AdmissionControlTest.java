package io.raftkv.application.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.testkit.time.RealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AdmissionControlTest {
  private static final Origin ORIGIN = Origin.of("10.0.0.7", false, "r");
  private static final UUID USER = new UUID(1, 2);
  private static final Action ACTION = Action.READ_KEYS;

  /** The steps that admission control has made, in order. */
  private final List<String> steps = new ArrayList<>();

  private final ScriptedAccess access = new ScriptedAccess();
  private long waitNanos;
  private final AdmissionControl admissionControl =
      new AdmissionControl(
          access,
          client -> {
            steps.add("count " + client);
            return waitNanos;
          },
          RealTime.SCHEDULER,
          SecurityGate.OPEN,
          LocalOnly.OFF,
          Fairness.withDefaults(RealTime.SCHEDULER));

  private static AuthReply known(long authRevision) {
    Principal ann =
        new Principal(
            new Actor(USER, new Credential.Certificate()),
            "ann",
            Scope.ALL,
            Rights.of(Role.READ, Scope.ALL),
            false,
            null);
    return new AuthReply.Admitted(new Caller.Known(ann, authRevision, Long.MAX_VALUE, ORIGIN));
  }

  private final class ScriptedAccess implements AccessControl {
    AuthReply reply = known(1);
    Decision decision = Decision.ALLOWED;

    @Override
    public boolean hasAccounts() {
      return true;
    }

    @Override
    public boolean isEnabled() {
      return true;
    }

    @Override
    public AuthReply authenticate(Credentials credentials, Origin origin) {
      steps.add("identify");
      return reply;
    }

    @Override
    public AuthReply authenticateFresh(Credentials credentials, Origin origin) {
      steps.add("identify by the newest directory");
      return reply;
    }

    @Override
    public AuthReply confirm(Caller caller, Action action) {
      steps.add("confirm");
      return reply;
    }

    @Override
    public Decision permit(Caller caller, Action action, String object) {
      steps.add("judge " + object);
      return decision;
    }

    @Override
    public KeyValueStore store(Caller caller) {
      throw new AssertionError(caller);
    }

    @Override
    public Watches watches(Caller caller) {
      throw new AssertionError(caller);
    }

    @Override
    public Locks locks(Caller caller) {
      throw new AssertionError("not used");
    }
  }

  private Admission admit(Action action) {
    return admissionControl.admit(Credentials.NONE, ORIGIN, action, "GET /");
  }

  private void assertSteps(String... expected) {
    assertEquals(List.of(expected), steps);
    steps.clear();
  }

  private static String refusal(Admission admission) {
    return assertInstanceOf(Admission.Refused.class, admission).why().code();
  }

  @Test
  void identifiesCountsAndAuthorizesInThisOrder() {
    assertInstanceOf(Admission.Granted.class, admit(ACTION));
    assertSteps("identify", "count user:" + USER, "judge GET /");
    assertInstanceOf(Admission.Granted.class, admit(Action.MANAGE_CLUSTER));
    assertSteps("identify by the newest directory", "count user:" + USER, "judge GET /");
  }

  @Test
  void aBugReportNeedsNoQuorum() {
    assertInstanceOf(Admission.Granted.class, admit(Action.DEBUG));
    assertSteps("identify", "count user:" + USER, "judge GET /");
  }

  @Test
  void authorizesACompleteRequestOnce() {
    Admission.Granted identified =
        assertInstanceOf(
            Admission.Granted.class,
            admissionControl.identify(
                Credentials.NONE, ORIGIN, Action.MANAGE_CLUSTER, "/Cluster/Join"));
    assertSteps("identify", "count user:" + USER);
    assertSame(identified, identified.confirm());
    assertSteps("confirm", "judge /Cluster/Join");
  }

  @Test
  void authorizesAgainOnlyIfTheAuthStateHasChanged() {
    Admission.Granted admitted = assertInstanceOf(Admission.Granted.class, admit(ACTION));
    steps.clear();
    assertSame(admitted, admitted.confirm());
    assertSteps("confirm");
    access.reply = known(2);
    access.decision = new Decision.Denied(Denial.ROLE);
    assertEquals("forbidden", refusal(admitted.confirm()));
    assertSteps("confirm", "judge GET /");
    access.reply = new AuthReply.Rejected("the token was revoked");
    assertEquals("unauthenticated", refusal(admitted.confirm()));
    assertSteps("confirm", "count ip:10.0.0.7");
  }

  @Test
  void continuesWhenTheReplyIsThere() {
    CompletableFuture<AuthReply> later = new CompletableFuture<>();
    access.reply = new AuthReply.Later(later);
    Admission.Later waiting = assertInstanceOf(Admission.Later.class, admit(ACTION));
    assertSame(later, waiting.reply());
    assertSteps("identify");
    assertEquals(
        "recovering", refusal(waiting.next().apply(new AuthReply.Unavailable(Refusal.RECOVERING))));
    assertInstanceOf(Admission.Granted.class, waiting.next().apply(known(1)));
    assertSteps("count user:" + USER, "judge GET /");
  }

  @Test
  void countsClientsWithoutAUserByTheirAddress() {
    assertNull(admissionControl.count(ORIGIN));
    access.reply = new AuthReply.Rejected("no credential was sent");
    assertEquals("unauthenticated", refusal(admit(ACTION)));
    assertSteps("count ip:10.0.0.7", "identify", "count ip:10.0.0.7");
  }

  @Test
  void refusesClientsThatSendTooMuch() {
    waitNanos = 1_000_000_001;
    Problem excess = admissionControl.count(ORIGIN);
    assertNotNull(excess);
    assertEquals("2", excess.details().get("retry_after_seconds"));
    assertEquals("rate_limited", refusal(admit(ACTION)));
    access.reply = new AuthReply.Rejected("no credential was sent");
    assertEquals("rate_limited", refusal(admit(ACTION)));
    assertEquals("rate_limited", refusal(admissionControl.refuse(excess, ORIGIN, ACTION, "GET /")));
    access.reply = known(1);
    assertInstanceOf(
        Admission.Granted.class,
        admissionControl.unlimited().admit(Credentials.NONE, ORIGIN, ACTION, "GET /metrics"));
  }

  @Test
  void recordsWhatAnApiRefuses() {
    Problem why = new Problem(Problem.Kind.UNAUTHENTICATED, "wrong_token", "it is the wrong token");
    assertEquals(
        "wrong_token", refusal(admissionControl.refuse(why, ORIGIN, ACTION, "POST /join")));
    assertSteps("count ip:10.0.0.7", "judge POST /join");
    AdmissionControl unlimited =
        new AdmissionControl(
            access,
            RateLimiter.NONE,
            RealTime.SCHEDULER,
            SecurityGate.OPEN,
            LocalOnly.OFF,
            Fairness.withDefaults(RealTime.SCHEDULER));
    assertNull(unlimited.count(ORIGIN));
    assertSteps();
  }

  @Test
  void aRequestWaitsForTheSettingsOfTheMembersAndIsRefusedIfOneIsMissing() {
    Problem missing = new Problem(Problem.Kind.UNAVAILABLE, "setting_missing", "");
    CompletableFuture<@Nullable Refusal> known = new CompletableFuture<>();
    SecurityGate gate =
        new SecurityGate() {
          @Override
          public boolean isPending() {
            return !known.isDone();
          }

          @Override
          public CompletableFuture<@Nullable Refusal> whenKnown() {
            return known;
          }

          @Override
          public @Nullable Problem problem() {
            return known.isDone() ? missing : null;
          }
        };
    AdmissionControl gated =
        new AdmissionControl(
                access,
                RateLimiter.NONE,
                RealTime.SCHEDULER,
                gate,
                LocalOnly.OFF,
                Fairness.withDefaults(RealTime.SCHEDULER))
            .unlimited();
    Admission.Later waiting =
        assertInstanceOf(Admission.Later.class, gated.admit(Credentials.NONE, ORIGIN, ACTION, ""));
    known.complete(null);
    assertEquals(new Admission.Refused(missing), waiting.next().apply(waiting.reply().join()));
    assertInstanceOf(
        Admission.Granted.class, gated.admit(Credentials.NONE, ORIGIN, Action.READ_STATUS, ""));
    assertFalse(
        assertInstanceOf(
                Admission.Granted.class,
                gated.admit(Credentials.NONE, ORIGIN, Action.READ_SHARDS, ""))
            .reachesAllKeys());
  }
}
