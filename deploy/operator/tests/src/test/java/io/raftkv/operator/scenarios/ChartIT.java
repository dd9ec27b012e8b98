package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a cluster that the Helm chart installs without the operator. */
final class ChartIT {
  @RegisterExtension static final Rig RIG = new Rig();

  private static final String NO_PODS = "--set replicas=0";
  private static final List<String> NODES = List.of("raftkv-0", "raftkv-1", "raftkv-2");

  @Test
  void threeNodesServeThroughTheServiceAndSurviveFaults() throws IOException {
    Release release = Release.inNewNamespace(RIG, "db");
    String notes = release.upgrade("");
    release.awaitRollout();
    RIG.step("formed");
    String key = printedBy(notes, "admin_key");
    try (StoreClient anonymous = release.connect("");
        StoreClient reader = release.connect(key);
        SteadyClient steady = new SteadyClient(release.connect(key))) {
      String login = Cluster.login("admin", printedBy(notes, "admin_password"));
      assertEquals(200, anonymous.sendUntilAvailable("POST", "/auth/login", login).statusCode());
      assertEquals(401, anonymous.sendUntilAvailable("GET", "/keys/a", "").statusCode());
      assertEquals(200, anonymous.sendUntilAvailable("GET", "/metrics", "").statusCode());
      assertEquals(NODES, reader.members());
      steady.assertServed();

      String leader = reader.leader();
      RIG.faults().kill(pod(release, leader));
      Await.until(Rig.TIMEOUT, "a restart", () -> status(release, leader).getRestartCount() == 1);
      release.awaitRollout();
      assertEquals(137, status(release, leader).getLastState().getTerminated().getExitCode());
      RIG.step("the killed leader is back");
      assertRefused(
          release, "raftkv-1 still serves as a member", "--reuse-values --set replicas=1");

      RIG.faults().killApiServer();
      Pod deleted = pod(release, reader.leader());
      RIG.faults().wipeVolume(deleted);
      RIG.client().resource(deleted).delete();
      Await.until(
          Rig.TIMEOUT,
          "the end of the deleted pod",
          () -> release.pods().stream().noneMatch(pod -> isSame(pod, deleted)));
      release.awaitRollout();
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
      assertEquals(NODES, reader.members());
      RIG.step("the deleted leader is back without its data; " + steady);
    }
    release.uninstall();
    release.upgrade(NO_PODS);
    assertEquals(
        key, release.credentials().get("admin_key"), "the claims' data know only this key");
  }

  /** Returns the entry of the secret that the command in the notes prints. */
  private static String printedBy(String notes, String entry) {
    Matcher command =
        Pattern.compile("kubectl -n (\\S+) get secret (\\S+) -o jsonpath=\\{.data." + entry + "}")
            .matcher(notes);
    assertTrue(command.find(), notes);
    return Objects.requireNonNull(RIG.secret(command.group(1), command.group(2)).get(entry));
  }

  @Test
  void anOpenStoreOfTheLastReleaseServesThroughItsUpgrade() throws IOException {
    Release release = Release.inNewNamespace(RIG, "open");
    release.installLast("");
    release.awaitRollout();
    try (StoreClient reader = release.connect("");
        SteadyClient steady = new SteadyClient(release.connect(""))) {
      steady.assertServed();
      assertTrue(release.upgrade("--reuse-values").contains("this store has no access control"));
      release.awaitRollout();
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
      RIG.step("upgraded; " + steady);
    }
    String manifests = release.helm("get manifest raftkv");
    assertTrue(manifests.contains("raftkv:" + Rig.VERSION) && release.admitsAll());
    release.upgrade("--reset-values");
    assertEquals(manifests, release.helm("get manifest raftkv"));
    release.uninstall();
    assertRefused(release, "cannot tell whether their data have users", "");
    assertRefused(release, "set networkPolicy.clients", "--set auth.enabled=false");
  }

  @Test
  void theGeneratedSecretsOutliveUpgradesAndRollbacks() throws IOException {
    Release release = Release.inNewNamespace(RIG, "kept");
    release.upgrade(NO_PODS);
    Map<String, String> credentials = release.credentials();
    assertEquals(4, Set.copyOf(credentials.values()).size());
    assertEquals("false", release.variable("TLS__PEER_ALLOW_PLAIN"));
    assertTrue(release.admitsAll());
    release.upgrade(NO_PODS + ",priorityClassName=a");
    assertEquals(credentials, release.credentials());
    release.helm("rollback raftkv 1");
    assertEquals(credentials, release.credentials());
    assertEquals("true", release.variable("AUTH__ENABLED"));

    assertRefused(release, "First upgrade with", NO_PODS + ",auth.enabled=false");
    assertRefused(
        release, "Keep tls.allowPlain", NO_PODS + ",tls.enabled=true,tls.existingSecret=a");
    assertRefused(release, "Copy it into", NO_PODS + ",auth.enabled=true,auth.existingSecret=a");
    release.upgrade(NO_PODS + ",tls.allowPlain=true");
    release.upgrade(NO_PODS + ",auth.enabled=false");
    assertRefused(release, "Set auth.enabled to true or false", NO_PODS);
    release.upgrade(NO_PODS + ",auth.enabled=true");
    assertEquals(credentials, release.credentials());
  }

  @Test
  void aProtectedStoreOfTheLastReleaseEncryptsItsLinksInTwoUpgrades() throws IOException {
    Release release = Release.inNewNamespace(RIG, "protected");
    release.installLast(NO_PODS + ",auth.enabled=true,auth.existingSecret=mine");
    assertRefused(release, "credentials that the chart did not generate", NO_PODS);
    assertTrue(release.upgrade("--reuse-values").contains("ONE MORE STEP"));
    assertEquals("true", release.variable("TLS__PEER_ALLOW_PLAIN"));
    assertFalse(release.upgrade("--reuse-values").contains("ONE MORE STEP"));
    assertEquals("false", release.variable("TLS__PEER_ALLOW_PLAIN"));
  }

  @Test
  void aNewOpenStoreAdmitsOnlyItsNamespace() throws IOException {
    Release release = Release.inNewNamespace(RIG, "trial");
    String open = NO_PODS + ",auth.enabled=false";
    assertRefused(release, "set networkPolicy.clients", open + ",service.type=NodePort");
    release.upgrade(open);
    assertFalse(release.admitsAll());
    release.upgrade(NO_PODS);
    assertFalse(release.admitsAll());
    release.upgrade(open + ",networkPolicy.clients=all");
    assertTrue(release.admitsAll());
  }

  private static void assertRefused(Release release, String remedy, String flags) {
    String message =
        String.valueOf(assertThrows(IOException.class, () -> release.upgrade(flags)).getMessage());
    assertTrue(message.contains(remedy), message);
  }

  private static boolean isSame(Pod one, Pod other) {
    return one.getMetadata().getUid().equals(other.getMetadata().getUid());
  }

  private static Pod pod(Release release, String name) {
    return release.pods().get(NODES.indexOf(name));
  }

  private static ContainerStatus status(Release release, String name) {
    return pod(release, name).getStatus().getContainerStatuses().getFirst();
  }
}
