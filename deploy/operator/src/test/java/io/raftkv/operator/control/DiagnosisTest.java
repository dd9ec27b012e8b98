package io.raftkv.operator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.raftkv.operator.api.Specs;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.store.Reply;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiagnosisTest {
  private static final Instant NOW = Instant.parse("2030-01-01T01:00:00Z");
  private static final String OLD =
      "metadata: {name: a, creationTimestamp: '2030-01-01T00:00:00Z'}\n";

  private @Nullable Event warning;
  private final Diagnosis diagnosis = new Diagnosis(_ -> warning, NOW);

  private static Pod pod(String status) {
    return Specs.YAML.unmarshal(OLD + "status: " + status, Pod.class);
  }

  private static PersistentVolumeClaim claim(String phase) {
    return Specs.YAML.unmarshal(
        OLD + "status: {phase: " + phase + "}", PersistentVolumeClaim.class);
  }

  private static String text(@Nullable Problem problem) {
    return problem == null ? "none" : problem.kind().reason() + ": " + problem.message();
  }

  private String crash(String message) {
    return text(
        diagnosis.ofPod(
            pod(
                "{containerStatuses: [{name: raftkv, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1, message: \""
                    + message
                    + "\"}}}]}")));
  }

  @Test
  void takesOnlyARefusalOfTheDataForDamage() {
    assertEquals(
        "DataDamaged: its data cannot be used: /data/raft/log is damaged at offset 8",
        crash(
            "a line\\nkvstore: cannot start: /data/raft/log is damaged at offset 8; move its folders away\\n"));
    assertTrue(
        crash("kvstore: cannot start: /data/s.rkv was written by a newer RaftKV; it is not damaged")
            .startsWith("NodeCrashed"));
    assertTrue(
        crash(
                "kvstore: cannot start: /data is encrypted with the master key local:0a; it is not damaged")
            .startsWith("MasterKeyUnusable"));
    assertTrue(crash("a client wrote /data/x is damaged").startsWith("NodeCrashed"));
    assertTrue(
        crash("kvstore: cannot start: out of memory (Java heap space)").startsWith("OutOfMemory"));
    assertEquals(
        "NodeCrashed: the server ended with exit code 1 after the message: kvstore: unknown variable",
        crash("first\\nkvstore: unknown variable"));
  }

  @Test
  void forgetsACrashOnceTheServerHasRunForAWhile() {
    String status =
        "{containerStatuses: [{name: raftkv, state: {running: {startedAt: '%s'}}, lastState: {terminated: {exitCode: 137}}}]}";
    assertTrue(text(diagnosis.ofPod(pod(status.formatted(NOW)))).startsWith("NodeCrashed"));
    assertNull(diagnosis.ofPod(pod(status.formatted(NOW.minusSeconds(60)))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{containerStatuses: [{name: raftkv, image: x, state: {waiting: {reason: ErrImagePull, message: gone}}}]}|ImagePullFailed: the image x cannot be pulled: gone",
        "{containerStatuses: [{name: raftkv, state: {waiting: {reason: CreateContainerConfigError, message: no secret}}}]}|ContainerCannotStart: its container cannot start: no secret",
        "{initContainerStatuses: [{name: restore, state: {terminated: {exitCode: 1, message: no room}}}]}|RestoreFailed: the backup cannot be restored: no room",
        "{conditions: [{type: PodScheduled, status: \"False\", message: too few}]}|Unschedulable: no machine takes its pod: too few",
        "{phase: Failed, message: evicted}|NodeStopping: its pod has ended: evicted",
        "{phase: Pending}|NodeStarting: its pod starts"
      })
  void namesWhyAPodDoesNotRun(String status, String expected) {
    assertEquals(expected, text(diagnosis.ofNode(pod(status), claim("Bound"), true)));
  }

  @Test
  void namesWhyAVolumeIsMissing() {
    warning = new EventBuilder().withReason("FailedMount").withMessage("no class").build();
    assertEquals(
        "ClaimNotBound: the claim a has no volume: no class",
        text(diagnosis.ofNode(pod("{}"), claim("Pending"), false)));
    assertEquals("MountFailed: no class", text(diagnosis.ofNode(pod("{}"), claim("Bound"), true)));
    assertEquals("ClaimLost: its claim was deleted", text(diagnosis.ofNode(null, null, true)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "200|ready|{suffrage: Voter, lag: 3}|none",
        "200|ready|{suffrage: Voter, lag: 900}|NodeCatchingUp",
        "200|ready|{suffrage: Nonvoter}|NodeCatchingUp",
        "200|ready|{suffrage: Voter, obstacle: unreachable}|NodeNotReady",
        "503|diverged|{}|DataDamaged",
        "503|disk_full|{}|DiskFull",
        "503|no_leader|{}|NodeNotReady",
        "0|none|{}|NodeUnreachable"
      })
  void diagnosesAServerByItsResponseAndByTheLeader(
      int status, String code, String member, String expected) {
    Reply ready = new Reply(status, new ObjectMapper().valueToTree(Map.of("code", code)));
    String found =
        text(
            diagnosis.ofServer(
                pod("{conditions: [{type: Ready, status: 'True'}]}"),
                ready,
                Specs.YAML.unmarshal("---\n" + member, JsonNode.class),
                null));
    assertTrue(found.startsWith(expected), found);
  }

  @Test
  void aMachineIsSilentOnlySinceItHasFailedToStopAPod() {
    Pod pod = pod("{phase: Running}");
    pod.setSpec(new PodSpecBuilder().withNodeName("m").build());
    pod.getMetadata().setDeletionTimestamp(NOW.minusSeconds(20).toString());
    assertTrue(text(diagnosis.ofPod(pod)).startsWith("NodeUnreachable: the machine m"));
    assertEquals(NOW.minusSeconds(20), diagnosis.since(pod, false));
    pod.getStatus().setPhase("Succeeded");
    assertTrue(text(diagnosis.ofPod(pod)).startsWith("NodeStopping"));
    pod.getStatus().setPhase("Pending");
    pod.getMetadata().setFinalizers(List.of("example.com/hold"));
    assertTrue(text(diagnosis.ofPod(pod)).startsWith("NodeStopping"));
  }

  @Test
  void aNodeThatOnlyTheOperatorCannotReachIsNeverLostForLong() {
    Pod ready =
        pod(
            "{conditions: [{type: Ready, status: 'True', lastTransitionTime: '2030-01-01T00:00:00Z'}]}");
    assertEquals(NOW, diagnosis.since(ready, false));
    assertEquals(NOW.minusSeconds(3600), diagnosis.since(ready, true));
  }
}
