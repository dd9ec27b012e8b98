package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The life of one cluster, which the test changes only by editing its resource. Nodes, the operator
 * and the API server are killed on the way, and a client sees no failed request.
 *
 * <p>The upgrade, the repair and the restore take two minutes. Only {@code make test-operator}
 * includes them.
 */
final class OperatorIT {
  @RegisterExtension static final Rig RIG = new Rig();

  private static final Cluster CLUSTER = new Cluster(RIG, "db");
  private static final Operator OPERATOR = new Operator(RIG);
  private static final boolean IS_WHOLE = Boolean.getBoolean("raftkv.operator.whole");

  @BeforeAll
  static void installTheOperator() throws IOException {
    RIG.createNamespace(CLUSTER.namespace());
    RIG.createNamespace("deleted");
    Operator.install(RIG, "deleted", CLUSTER.namespace());
    // The operator loses its rights there, and must still start after each kill.
    RIG.client().namespaces().withName("deleted").delete();
  }

  @Test
  void aClusterServesThroughAllChangesOfItsResource() throws IOException {
    Map<String, String> user = form();
    try (StoreClient reader = StoreClient.ofUser(RIG, user);
        SteadyClient steady = new SteadyClient(StoreClient.ofUser(RIG, user))) {
      finished("formed", 3, reader, steady);
      scaleUp(reader);
      finished("scaled to five", 5, reader, steady);
      if (!IS_WHOLE) {
        scaleDown();
        finished("scaled to three", 3, reader, steady);
        SteadyClient.assertKept(reader, 1, steady.written());
        return;
      }
      upgrade(reader);
      finished("upgraded", 5, reader, steady);

      assertEquals(201, reader.sendUntilAvailable("PUT", "/keys/precious", "saved").statusCode());
      int beforeBackup = steady.written();
      String backup = CLUSTER.takeBackup("before-the-mistake");
      assertTrue(backup.endsWith(".rkv.enc"), backup);
      CLUSTER.setMasterKeys("21");
      damage(reader);
      finished("repaired", 5, reader, steady);
      SteadyClient.assertKept(reader, 1, steady.written());

      restore(reader, backup);
      // The write that is under way may have begun before the restore has ended.
      int afterRestore = steady.written() + 2;
      finished("restored", 5, reader, steady);
      scaleDown();
      finished("scaled to three", 3, reader, steady);
      SteadyClient.assertKept(reader, 1, beforeBackup);
      SteadyClient.assertKept(reader, afterRestore, steady.written());
    }
  }

  /** Asserts that the pods are the members, and that no request has failed. */
  private static void finished(String step, int nodes, StoreClient reader, SteadyClient steady)
      throws IOException {
    assertEquals(nodes, CLUSTER.awaitSettled(nodes).path("members").size());
    reader.reconnect();
    assertEquals(CLUSTER.podNames(), reader.members());
    steady.assertServed();
    RIG.step(step + "; " + steady);
  }

  /** Creates the cluster, and returns the secret of its user. */
  private static Map<String, String> form() throws IOException {
    CLUSTER.setMasterKeys("1");
    CLUSTER.create(
        """
        replicas: 3
        tls: {enabled: true}
        encryption: {existingSecret: keys}
        users: [{name: app, role: write}]
        backup: {existingClaim: backups, schedule: 1h}
        restore: {keepOldClaims: 0s}
        """);
    Await.until(Rig.TIMEOUT, "the first pod", () -> !CLUSTER.pods().isEmpty());
    OPERATOR.kill();
    assertEquals("store-auth", CLUSTER.awaitSettled(3).path("adminSecret").asText());
    new Resource(RIG, "RaftKVUser", CLUSTER.namespace(), "store-app")
        .await("a ready user", status -> Resource.is(status, "Ready", true));
    try (StoreClient anonymous = CLUSTER.connect("");
        StoreClient admin = CLUSTER.connectWithKey()) {
      assertEquals(200, admin.sendUntilAvailable("GET", "/auth/users", "").statusCode());
      assertEquals(401, anonymous.sendUntilAvailable("GET", "/keys/precious", "").statusCode());
    }
    Map<String, String> user = CLUSTER.secret("store-app");
    assertEquals("https://store.db.svc:8080", user.get("url"));
    return user;
  }

  private static void scaleUp(StoreClient reader) throws IOException {
    // A change of the owners needs further rights under the rig's admission plugins.
    CLUSTER.edit("{replicas: 5, storage: {whenDeleted: Delete}}");
    Await.until(Rig.TIMEOUT, "a fourth pod", () -> CLUSTER.pods().size() > 3);
    RIG.faults().kill(CLUSTER.pod(reader.leader()));
    RIG.faults().killApiServer();
  }

  /** Kills no node, because an election would change which node must be the last. */
  private static void upgrade(StoreClient reader) throws IOException {
    String leader = reader.leader();
    CLUSTER.edit("version: " + Rig.NEXT_VERSION);
    Await.until(Rig.TIMEOUT, "two upgraded nodes", () -> upgraded().size() >= 2);
    OPERATOR.kill();
    JsonNode status = CLUSTER.awaitSettled(5);
    assertEquals(Rig.NEXT_VERSION, status.path("version").asText());
    assertEquals(CLUSTER.podNames(), upgraded().stream().sorted().toList());
    assertEquals(leader, upgraded().getLast(), "the leader must be the last of " + upgraded());
  }

  /** Returns the pods that have started with the next version, in the order of their starts. */
  private static List<String> upgraded() {
    return RIG.starts().stream()
        .filter(start -> start.image().equals("raftkv:" + Rig.NEXT_VERSION))
        .map(Rig.Start::pod)
        .distinct()
        .toList();
  }

  private static void damage(StoreClient reader) throws IOException {
    String victim = reader.leader();
    List<String> before = claimUids();
    RIG.faults().damageVolume(CLUSTER.pod(victim));
    CLUSTER.resource().awaitCause("Degraded", true, victim);
    CLUSTER.awaitSettled(5);
    assertEquals(4, claimUids().stream().filter(before::contains).count(), "the sound volumes");
  }

  private static List<String> claimUids() {
    return CLUSTER.claims().stream().map(claim -> claim.getMetadata().getUid()).toList();
  }

  private static void restore(StoreClient reader, String backup) throws IOException {
    assertEquals(204, reader.sendUntilAvailable("DELETE", "/keys/precious", "").statusCode());
    assertEquals(201, reader.sendUntilAvailable("PUT", "/keys/mistake", "made").statusCode());
    CLUSTER.edit("restore: {from: '" + backup + "'}");
    Await.until(Rig.TIMEOUT, "new nodes beside the old ones", () -> CLUSTER.pods().size() > 6);
    OPERATOR.kill();
    RIG.faults().killApiServer();
    assertEquals(backup, CLUSTER.awaitSettled(5).path("restoredFrom").asText());
    assertEquals("saved", reader.sendUntilAvailable("GET", "/keys/precious", "").body());
    assertEquals(404, reader.sendUntilAvailable("GET", "/keys/mistake", "").statusCode());
  }

  private static void scaleDown() throws IOException {
    CLUSTER.edit("replicas: 3");
    Await.until(Rig.TIMEOUT, "fewer pods", () -> CLUSTER.pods().size() < 5);
    RIG.faults().kill(CLUSTER.pods().getFirst());
    OPERATOR.kill();
    JsonNode status = CLUSTER.awaitSettled(3);
    assertTrue(CLUSTER.podNames().contains(status.path("leader").asText()), status.toString());
    Await.until(Rig.TIMEOUT, "only three claims", () -> CLUSTER.claims().size() == 3);
  }
}
