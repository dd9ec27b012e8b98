package io.raftkv.operator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.Specs;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a spec means that leaves out a protection. */
final class OperatorStateTest {
  private static final String ON = "auth: {enabled: true}";
  private static final String OFF = "auth: {enabled: false}";

  /** Returns the state of a cluster that the operator of 1.3.0 has formed. */
  private static OperatorState earlier(String fields) {
    World world = new World(1, fields);
    world.run();
    return world.state;
  }

  /** Returns whether the nodes get access control, or why they get nothing. */
  private static String outcome(OperatorState state, String fields, PodFingerprint... pods) {
    OperatorState decided = state.decidingAuth(List.of(pods));
    ClusterSpec spec = decided.complete(Specs.cluster(fields));
    Problem problem = decided.omittedProtection(spec);
    return problem == null ? String.valueOf(spec.auth().enabled()) : problem.message();
  }

  @Test
  void aNewClusterHasAccessControlWheneverItsSpecIsSilent() {
    assertEquals("true", outcome(OperatorState.EMPTY, ""));
    assertEquals("false", outcome(OperatorState.EMPTY, OFF));
    World world = new World(1, OFF);
    world.state = world.state.decidingAuth(List.of());
    world.run();
    assertEquals("true", outcome(world.state, ""));
  }

  @Test
  void anEarlierClusterKeepsWhatItHas() {
    assertEquals("false", outcome(earlier(""), ""));
    assertEquals("true", outcome(earlier(""), ON));
    assertEquals("true", outcome(earlier(ON), ""));
    assertEquals("false", outcome(earlier(ON), OFF));
  }

  @Test
  void theDecisionOutlastsTheProvenSpecUntilTheClusterIsProtected() {
    OperatorState open = earlier("").decidingAuth(List.of());
    assertEquals("false", outcome(open.withProven(null), ""));
    assertEquals("true", outcome(open.withProven(earlier(ON).proven()), ""));
  }

  @Test
  void aLostStateIsTakenFromThePodsOrFromTheUser() {
    OperatorState lost = earlier("").withProven(null);
    PodFingerprint open = new PodFingerprint("a", "http");
    assertEquals("false", outcome(lost, "", open));
    assertEquals("true", outcome(lost, "", open, new PodFingerprint("a", "http+auth")));
    assertTrue(outcome(lost, "").endsWith("set spec.auth.enabled to true or false"));
    assertEquals("false", outcome(lost, OFF));
  }

  @Test
  void neitherTlsNorTheUsersSecretIsGivenUpByOmission() {
    OperatorState state =
        earlier("{auth: {enabled: true, existingSecret: mine}, tls: {enabled: true}}");
    assertTrue(outcome(state, ON).startsWith("the spec leaves out spec.tls.enabled,"));
    assertTrue(
        outcome(state, "tls: {enabled: true}")
            .startsWith("the spec leaves out spec.auth.enabled with its existingSecret,"));
    assertEquals("false", outcome(state, "{" + OFF + ", tls: {enabled: false}}"));
  }
}
