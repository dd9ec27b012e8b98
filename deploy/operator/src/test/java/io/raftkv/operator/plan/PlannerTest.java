package io.raftkv.operator.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.operator.api.Specs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the planner's order of steps for each task, in the model {@link World}. Node 0 leads at the
 * start.
 */
final class PlannerTest {
  private static World formed(int replicas) {
    World world = new World(1, "replicas: " + replicas);
    assertRests(world.run());
    world.serving().leader = "t1-0";
    world.taken.clear();
    return world;
  }

  private static void assertRests(Step step) {
    assertInstanceOf(Step.Idle.class, step.action(), step.message());
  }

  private static void assertActions(World world, String expected) {
    assertEquals(expected, String.join(", ", actions(world)));
  }

  /** Returns the steps that changed something other than the operator's state, as text. */
  private static List<String> actions(World world) {
    return world.taken.stream()
        .map(Step::action)
        .filter(action -> !(action instanceof Step.Save))
        .map(PlannerTest::text)
        .toList();
  }

  private static String text(Step.Action action) {
    return switch (action) {
      case Step.CreateClaim(int timeline, int ordinal) -> "claim " + World.name(timeline, ordinal);
      case Step.CreatePod(int timeline, int ordinal, boolean proven) ->
          "start " + World.name(timeline, ordinal) + (proven ? " proven" : "");
      case Step.DeletePods(List<String> names, boolean force) ->
          (force ? "abandon " : "stop ") + String.join(" ", names);
      case Step.DeleteClaims(List<String> names) -> "discard " + String.join(" ", names);
      case Step.RemoveMember(String name) -> "remove " + name;
      case Step.Transfer(String name) -> "lead " + name;
      case Step.Drain(String name) -> "drain " + name;
      default -> action.getClass().getSimpleName();
    };
  }

  private static void damage(World world, String node) {
    world.server(node).damaged = true;
    world.server(node).running = false;
  }

  @Test
  void formsAllNodesTogether() {
    World world = new World(1, "replicas: 2");
    assertRests(world.run());
    assertActions(world, "claim t1-0, start t1-0, claim t1-1, start t1-1, Promote");
  }

  @Test
  void upgradesTheFollowersAndHandsOverBeforeTheLeader() {
    World world = formed(3);
    assertRests(world.edit("version: v2"));
    assertActions(
        world, "stop t1-2, start t1-2, stop t1-1, start t1-1, lead t1-1, stop t1-0, start t1-0");
  }

  @Test
  void waitsUntilARestartedNodeHasBeenReadyForAWhile() {
    World world = formed(3);
    assertEquals(
        "waiting until t1-0 has been ready for 3600s",
        Planner.next(with(world, "{version: v2, minReadySeconds: 3600}")).message());
  }

  private static PlannerInput with(World world, String fields) {
    world.spec = Specs.cluster(fields);
    return world.input();
  }

  @Test
  void aBadImageStopsAtOneFollowerAndGoingBackHealsIt() {
    World world = formed(3);
    assertEquals("waiting for t1-2: ImagePullFailed", world.edit("version: bad").message());
    assertActions(world, "stop t1-2, start t1-2");
    world.server("t1-1").phase = Node.Phase.STOPPING;
    world.edit("version: bad");
    assertActions(world, "start t1-1 proven");
    assertRests(world.edit("version: v1"));
    assertActions(world, "stop t1-2, start t1-2");
  }

  @Test
  void aPodThatKubernetesRefusesKeepsNoOtherPodAway() {
    World world = formed(3);
    world.server("t1-1").fingerprint = null;
    world.server("t1-2").fingerprint = null;
    assertEquals(new Step.CreatePod(1, 1, true), Planner.next(with(world, "version: v2")).action());
  }

  @Test
  void addsOneNodeAfterTheOther() {
    World world = formed(3);
    assertRests(world.edit("replicas: 5"));
    assertActions(world, "claim t1-3, start t1-3, claim t1-4, start t1-4");
  }

  @Test
  void removesTheLastNodeAfterItHasHandedOverAndStopped() {
    World world = formed(4);
    world.serving().leader = "t1-3";
    assertRests(world.edit("replicas: 3"));
    assertActions(world, "lead t1-0, stop t1-3, remove t1-3, discard t1-3");
  }

  @Test
  void oneOfTwoNodesVotesForItsRemoval() {
    World world = formed(2);
    assertRests(world.edit("replicas: 1"));
    assertActions(world, "remove t1-1, stop t1-1, discard t1-1");
  }

  @Test
  void drainsShardsBeforeARemoval() {
    World world = formed(4);
    world.serving().shards.add(new TreeSet<>(List.of("t1-1", "t1-2", "t1-3")));
    assertRests(world.edit("replicas: 3"));
    assertActions(world, "drain t1-3, stop t1-3, remove t1-3, discard t1-3");
  }

  @Test
  void keepsANodeThatAShardCannotDoWithout() {
    World world = formed(2);
    world.serving().shards.add(new TreeSet<>(world.serving().members));
    assertTrue(
        world.edit("replicas: 1").message().startsWith("shard 1 has no quorum without t1-1"));
    assertActions(world, "");
    world.serving().shards.clear();
    assertRests(world.run());
  }

  @Test
  void callsARemovalOffIfAnotherNodeFails() {
    World world = formed(4);
    world.spec = Specs.cluster("{replicas: 3, minReadySeconds: 0}");
    world.step();
    world.step();
    damage(world, "t1-1");
    assertRests(world.run());
    assertEquals(
        List.of("stop t1-3", "start t1-3", "stop t1-1", "remove t1-1"),
        actions(world).subList(0, 4));
  }

  @Test
  void replacesADamagedNode() {
    World world = formed(3);
    damage(world, "t1-1");
    assertRests(world.run());
    assertActions(world, "stop t1-1, remove t1-1, discard t1-1, claim t1-1, start t1-1");
  }

  @Test
  void replacesANodeOnALostMachineOnlyAfterTheWait() {
    World world = formed(3);
    world.server("t1-1").machineLost = true;
    world.server("t1-1").running = false;
    for (String patient :
        List.of("", "replaceAfter: 0s", "replaceAfter: 4h", "replaceAfter: 10m")) {
      world.edit(patient);
      assertActions(world, "");
    }
    assertRests(world.edit("replaceAfter: 600s"));
    assertActions(
        world, "stop t1-1, remove t1-1, abandon t1-1, discard t1-1, claim t1-1, start t1-1");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DAMAGED")
  void aNodeThatDoesNotRunKeepsItsVolume(Problem.Kind kind) {
    for (String version : List.of("v1", "v2")) {
      World world = formed(3);
      String spec = "{replaceAfter: 1m, version: " + version + "}";
      world.server("t1-2").hindrance = kind;
      world.server("t1-2").running = false;
      world.edit(spec);
      assertEquals(List.of(), losses(world));
      world.server("t1-2").hindrance = null;
      assertRests(world.edit(spec));
      assertEquals(List.of(), losses(world));
    }
  }

  private static List<String> losses(World world) {
    return actions(world).stream().filter(text -> text.matches("(remove|discard) .*")).toList();
  }

  @Test
  void aSpecThatWorksNowhereProvesNoDamage() {
    World world = formed(3);
    world.edit("version: bad");
    world.server("t1-2").hindrance = Problem.Kind.DAMAGED;
    world.edit("{version: bad, replaceAfter: 1m}");
    assertActions(world, "");
    // A state that was rebuilt from the claims has no proven spec.
    world.state = new OperatorState(world.state.serving(), null, List.of(), null, null, "", null);
    world.edit("{version: bad, replaceAfter: 1m}");
    assertActions(world, "");
  }

  @Test
  void replacesARemovedMemberWhateverSpecItRuns() {
    World world = formed(3);
    world.serving().members.remove("t1-2");
    world.server("t1-2").fingerprint = new PodFingerprint("v2", "http+token");
    assertRests(world.edit("version: v2"));
    assertEquals(List.of("discard t1-2"), losses(world));
  }

  @Test
  void replacesAnUnschedulableNodeIfTheUserAsks() {
    World world = formed(3);
    world.server("t1-1").hindrance = Problem.Kind.UNSCHEDULABLE;
    world.server("t1-1").running = false;
    world.server("t1-1").requestedAction = Node.RequestedAction.REPLACE;
    world.edit("version: v2");
    assertEquals(List.of("remove t1-1", "discard t1-1"), losses(world));
  }

  @Test
  void replacesNoNodeWhileTheOthersCannotUseTheMasterKey() {
    World world = formed(3);
    world.keyUnusable = true;
    damage(world, "t1-1");
    assertInstanceOf(Step.Wait.class, world.run().action());
    assertActions(world, "");
    world.keyUnusable = false;
    assertRests(world.run());
    assertActions(world, "stop t1-1, remove t1-1, discard t1-1, claim t1-1, start t1-1");
  }

  @Test
  void callsAReplacementOffIfTheNodeOnlyLacksItsKeyUnlessTheUserAsks() {
    World world = formed(3);
    World.Server node = world.server("t1-1");
    damage(world, node.name);
    assertEquals("Replacing", world.step().reason());
    node.hindrance = Problem.Kind.MASTER_KEY;
    assertEquals(
        "keeping t1-1 for now, because the master key cannot be used", world.step().message());
    assertInstanceOf(Step.Wait.class, world.run().action());
    assertActions(world, "");
    node.requestedAction = Node.RequestedAction.REPLACE;
    world.step();
    world.step();
    node.hindrance = null;
    assertRests(world.run());
    assertActions(world, "stop t1-1, remove t1-1, discard t1-1, claim t1-1, start t1-1");
  }

  @Test
  void aRequestedReplacementWaitsForTheMasterKey() {
    World world = formed(3);
    world.server("t1-1").requestedAction = Node.RequestedAction.REPLACE;
    world.spec = Specs.cluster("minReadySeconds: 0");
    assertEquals("Replacing", world.step().reason());
    world.keyUnusable = true;
    assertEquals("waiting until the master key can be used again", world.run().message());
    assertActions(world, "");
    world.keyUnusable = false;
    assertRests(world.run());
    assertActions(world, "stop t1-1, remove t1-1, discard t1-1, claim t1-1, start t1-1");
  }

  @Test
  void givesUpNoDataWithoutAQuorum() {
    World world = formed(3);
    damage(world, "t1-1");
    damage(world, "t1-2");
    assertInstanceOf(Step.Wait.class, world.edit("{replicas: 1, version: v2}").action());
    assertActions(world, "");
  }

  @Test
  void givesUpNoDataWithoutTheQuorumOfAShard() {
    World world = formed(5);
    world.serving().shards.add(new TreeSet<>(List.of("t1-2", "t1-3", "t1-4")));
    damage(world, "t1-3");
    damage(world, "t1-4");
    assertInstanceOf(Step.Wait.class, world.run().action());
    assertActions(world, "");
  }

  @Test
  void neverReplacesTheOnlyNode() {
    World world = formed(1);
    world.server("t1-0").requestedAction = Node.RequestedAction.REPLACE;
    assertTrue(world.run().message().contains("the only copy"));
    assertActions(world, "");
    assertRests(world.edit("replicas: 3"));
  }

  @Test
  void restoresBesideTheOldNodesAndKeepsTheirClaimsForADay() {
    World world = formed(1);
    assertRests(world.edit("{replicas: 1, version: v0, restore: {from: /a}}"));
    assertActions(world, "CreateCheck, DeleteCheck, claim t2-0, start t2-0, Promote, stop t1-0");
    world.now = world.now.plus(Duration.ofDays(1));
    assertRests(world.edit("{replicas: 1, version: v0, restore: {from: /a}}"));
    assertActions(world, "discard t1-0");
    assertRests(world.edit("{replicas: 1, version: v0}"));
    assertActions(world, "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "from: /a, store: aaaaaaaa, trigger: t|1",
        "from: /a, store: aaaaaaaa, toRevision: 7|1",
        "from: /a|1",
        "from: /a, store: aaaaaaaa, toRevision: 71, trigger: t|2",
        "from: /a, store: bbbbbbbb|2",
        "from: /a, trigger: u|2",
        "from: /|2"
      })
  void onlyANewValueRestoresAgain(String fields, int timeline) {
    World world = new World(1, "restore: {from: /a, store: aaaaaaaa, toRevision: 7, trigger: t}");
    assertRests(world.run());
    assertRests(world.edit("restore: {" + fields + "}"));
    assertEquals(timeline, world.servingNumber());
  }

  @Test
  void aJumpOfTheClockDeletesNoOldClaims() {
    World world = formed(1);
    assertRests(world.edit("{replicas: 1, restore: {from: /a}}"));
    world.jumpClock(Duration.ofDays(2));
    assertRests(world.edit("{replicas: 1, restore: {from: /a}}"));
    assertEquals(List.of(), losses(world));
  }

  @Test
  void aJumpOfTheClockDoesNotShortenTheWaitForASilentNode() {
    World world = formed(3);
    world.server("t1-1").machineLost = true;
    world.server("t1-1").running = false;
    world.edit("replaceAfter: 4h");
    world.jumpClock(Duration.ofDays(2));
    world.edit("replaceAfter: 4h");
    assertActions(world, "");
  }

  @Test
  void aFailedRestoreLeavesTheOldNodesAlone() {
    World world = formed(3);
    assertEquals("Restoring", world.edit("{version: v2, restore: {from: /bad}}").reason());
    assertActions(world, "CreateCheck");
    assertRests(world.edit(""));
    assertActions(world, "DeleteCheck");
  }

  @Test
  void resetsTheAdminOnlyIfTheBackupHasAnotherPassword() {
    World world = new World(1, "{replicas: 1, auth: {enabled: true}}");
    while (!(Planner.next(world.input()).action() instanceof Step.Promote)) {
      world.step();
      world.tick();
    }
    PlannerInput ready = world.input();
    NodeSet refusing = new NodeSet(ready.nodes(1).nodes(), null, List.of(), List.of(), true, false);
    Step step =
        Planner.next(
            new PlannerInput(
                ready.spec(),
                ready.fingerprint(),
                null,
                ready.state(),
                Map.of(1, refusing),
                null,
                ready.now(),
                ready.observedFor()));
    world.state = assertInstanceOf(Step.Save.class, step.action()).state();
    assertEquals(
        OperatorState.Stage.RESETTING_ADMIN, Objects.requireNonNull(world.state.next()).stage());
    assertEquals(new Step.DeletePods(List.of("t1-0"), false), world.step().action());
  }

  @Test
  void repairsWithTheProvenSpecWhileASecretIsMissing() {
    World world = formed(3);
    world.blocker = Problem.Kind.SECRET.because("the Secret is missing");
    world.server("t1-1").phase = Node.Phase.STOPPING;
    assertEquals("the Secret is missing", world.edit("{version: v2, replicas: 5}").message());
    assertActions(world, "start t1-1 proven");
  }

  @Test
  void doesNothingWhilePaused() {
    World world = formed(3);
    damage(world, "t1-1");
    assertEquals("Paused", world.edit("{paused: true, version: v2}").reason());
    assertActions(world, "");
  }

  @Test
  void theStateSurvivesAsJson() {
    World world = formed(3);
    world.edit("{restore: {from: /a}, config: {cache.enabled: false}, tolerations: [{key: a}]}");
    assertEquals(
        world.state, Specs.YAML.unmarshal(Specs.YAML.asJson(world.state), OperatorState.class));
  }
}
