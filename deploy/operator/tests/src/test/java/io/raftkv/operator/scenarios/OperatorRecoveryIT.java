package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Operator scenarios in which data, users or objects get lost. */
final class OperatorRecoveryIT extends Scenarios {

  private static final String AGE_PUBLIC =
      "age1s7n9685dwqnc39e2u9r807rw0tvern8sanxmpxd8njtwvzxag3jsvza7cy";
  private static final String AGE_SECRET =
      "AGE-SECRET-KEY-1L60JCA6AT24A8Q4PUQCV49NTTPDJ9TE7YCUDKEK3AAMN9MV4HYSQJ68T09";

  @Test
  void shardsSurviveScalingDamageAndARestore() throws IOException {
    cluster.create(
        "replicas: 4\nbackup: {existingClaim: backups}\nconfig: {backup.recipients: "
            + AGE_PUBLIC
            + "}");
    cluster.awaitSettled(4);
    try (StoreClient client = cluster.connectWithKey();
        SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      for (String prefix : List.of("steady-", "other-")) {
        client.json("POST", "/cluster/shards", "{\"prefix\":\"" + prefix + "\"}");
        Await.until(
            Rig.TIMEOUT,
            "the shard " + prefix,
            () ->
                shards(client).stream()
                    .allMatch(shard -> shard.path("stage").asText().equals("serving")));
      }
      assertTrue(
          shards(client).toString().contains("store-3"), "the last node must have a replica");
      cluster.edit("replicas: 3");
      cluster.awaitSettled(3);
      RIG.faults().damageVolume(cluster.pods().getFirst());
      cluster.resource().awaitCause("Degraded", true, "store-0");
      cluster.awaitSettled(3);
      int saved = steady.written();
      cluster.takeBackup("now");
      cluster.edit("restore: {from: /backups}");
      cluster.resource().awaitCause("Degraded", true, "RestoreFailed: .*is encrypted");
      cluster.setSecret("age", Map.of("identity", AGE_SECRET));
      cluster.edit("restore: {existingSecret: age}");
      cluster.awaitSettled(3);
      assertEquals(
          List.of(3, 3),
          shards(client).stream().map(shard -> shard.path("members").size()).toList());
      steady.assertServed();
      SteadyClient.assertKept(client, 1, saved);
      RIG.step(steady.toString());
    }
  }

  private static List<JsonNode> shards(StoreClient client) throws IOException {
    return client.json("GET", "/cluster/shards", "").path("shards").valueStream().skip(1).toList();
  }

  @Test
  void aRestoreKeepsThePresentCredentialsAndBringsBackNoOldOnes() throws IOException {
    cluster.create(
        "replicas: 1\nauth: {enabled: true}\nbackup: {existingClaim: backups}\nusers: [{name: ann}, {name: gone}]");
    cluster.awaitSettled(1);
    Map<String, String> oldAnn = cluster.secret("store-ann");
    Map<String, String> gone = cluster.secret("store-gone");
    String backup = cluster.takeBackup("now");
    cluster.edit("users: [{name: ann, rotation: b, rotationGrace: 0s}, {name: bob, role: admin}]");
    cluster.awaitSettled(1);
    assertEquals(List.of(401, 401), List.of(status(oldAnn), status(gone)));
    Map<String, String> ann = cluster.secret("store-ann");
    Map<String, String> bob = cluster.secret("store-bob");
    changeAdminPassword();
    cluster.edit("restore: {from: '" + backup + "'}");
    assertEquals(backup, cluster.awaitSettled(1).path("restoredFrom").asText());
    assertEquals(
        List.of(401, 401, 200, 200),
        List.of(status(oldAnn), status(gone), status(ann), status(bob)));
    assertEquals(ann, cluster.secret("store-ann"));
    cluster.connectAsAdmin().close();
    assertEquals(2, cluster.claims().size(), "the old claim stays for a day");
  }

  private static int status(Map<String, String> user) {
    try (StoreClient client = StoreClient.ofUser(RIG, user)) {
      return client.sendUntilAvailable("GET", "/auth/me", "").statusCode();
    }
  }

  private void changeAdminPassword() throws IOException {
    String before = Objects.requireNonNull(cluster.secret("store-auth").get("admin_password"));
    try (StoreClient admin = cluster.connectAsAdmin()) {
      admin.json(
          "PUT",
          "/auth/password",
          StoreClient.JSON.writeValueAsString(
              Map.of("old_password", before, "new_password", "another long one")));
    }
    cluster.resource().awaitCause("Degraded", true, "AdminLoginRefused");
    RIG.client()
        .secrets()
        .inNamespace(cluster.namespace())
        .withName("store-auth")
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"stringData\":{\"admin_password\":\"another long one\"}}");
    cluster.awaitSettled(1);
  }

  @Test
  void deletedObjectsComeBackAndTheDataStay() throws IOException {
    cluster.create("replicas: 3");
    cluster.awaitSettled(3);
    var client = RIG.client();
    try (StoreClient reader = cluster.connectWithKey();
        SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      assertEquals(201, reader.sendUntilAvailable("PUT", "/keys/precious", "saved").statusCode());
      List<String> before = claimUids();
      client.configMaps().inNamespace(cluster.namespace()).withName("store-state").delete();
      client
          .persistentVolumeClaims()
          .inNamespace(cluster.namespace())
          .withName("data-store-1")
          .delete();
      client.resource(cluster.pod("store-1")).delete();
      client
          .resource(cluster.pod("store-2"))
          .patch(
              PatchContext.of(PatchType.JSON_MERGE),
              "{\"metadata\":{\"annotations\":{\"raftkv.io/replace\":\"true\"}}}");
      Await.until(
          Rig.TIMEOUT,
          "two new claims",
          () -> claimUids().stream().filter(uid -> !before.contains(uid)).count() == 2);
      cluster.awaitSettled(3);
      RIG.faults().wipeVolume(cluster.pod("store-2"));
      cluster.resource().awaitCause("Degraded", true, "store-2");
      cluster.awaitSettled(3);
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
    }
    cluster.resource().delete();
    Await.until(Rig.TIMEOUT, "the end of all pods", () -> cluster.pods().isEmpty());
    cluster
        .resource()
        .create(
            "{version: " + Rig.VERSION + ", preStopSeconds: 0, storage: {whenDeleted: Delete}}");
    cluster.awaitSettled(3);
    try (StoreClient reader = cluster.connectWithKey()) {
      assertEquals("saved", reader.sendUntilAvailable("GET", "/keys/precious", "").body());
    }
    cluster.resource().delete();
    Await.until(Rig.TIMEOUT, "the end of all claims", () -> cluster.claims().isEmpty());
  }

  @Test
  void aLostTokenIsReplacedOnlyWhileNoNodeRuns() throws IOException {
    cluster.create("replicas: 1\nauth: {enabled: false}");
    cluster.awaitSettled(1);
    int starts = RIG.starts().size();
    RIG.client().secrets().inNamespace(cluster.namespace()).withName("store-auth").delete();
    cluster.resource().awaitCause("Degraded", true, "store-auth is gone.*delete all pods");
    assertEquals(starts, RIG.starts().size(), "starts of containers");

    cluster.edit("paused: true");
    cluster.resource().await("the pause", _ -> true);
    RIG.client().resource(cluster.pod("store-0")).delete();
    Await.until(Rig.TIMEOUT, "the end of all pods", () -> cluster.pods().isEmpty());
    cluster.edit("paused: false");
    cluster.awaitSettled(1);
  }

  @Test
  void aNodeOnALostMachineIsReplaced() throws IOException {
    cluster.create("replaceAfter: 10s");
    String leader = cluster.awaitSettled(3).path("leader").asText();
    List<String> before = claimUids();
    try (StoreClient reader = cluster.connectWithKey();
        SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      RIG.faults().loseMachine(cluster.pod(leader));
      cluster.resource().awaitCause("Degraded", true, "NodeUnreachable: " + leader);
      cluster.awaitSettled(3);
      assertEquals(2, claimUids().stream().filter(before::contains).count(), "the sound volumes");
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
    }
  }

  private List<String> claimUids() {
    return cluster.claims().stream().map(claim -> claim.getMetadata().getUid()).toList();
  }

  @Test
  void namesAMissingSecretAWrongSettingAndAFailedBackup() throws IOException {
    cluster.create("replicas: 1\nbackup: {to: 's3://bucket', existingSecret: s3}");
    cluster.resource().awaitCause("Degraded", true, "SecretMissing: the Secret s3");
    cluster.setSecret("s3", Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b"));
    // The endpoint is the pod's own loopback address, at a port where nothing listens.
    cluster.edit("config: {cache.max_size: many, backup.s3_endpoint: 'http://127.0.0.1:1'}");
    cluster.resource().awaitCause("Degraded", true, "NodeCrashed: .*cache.max_size");
    cluster.edit("{config: {cache.max_size: 10}, backup: {trigger: now}}");
    JsonNode status =
        cluster.resource().awaitCause("Degraded", true, "BackupFailed: .*s3://bucket");
    assertTrue(Resource.is(status, "Ready", true), status.toString());
    cluster.edit("backup: {to: '', existingClaim: backups}");
    assertEquals("now", cluster.awaitSettled(1).at("/lastBackup/trigger").asText());
  }

  @Test
  void tlsIsSwitchedOnAndOutlivesItsFirstAuthority() throws IOException {
    cluster.create("replicas: 3");
    cluster.awaitSettled(3);
    cluster.edit("tls: {enabled: true, validity: 40s, authorityValidity: 75s}");
    cluster.awaitSettled(3);
    String first = Objects.requireNonNull(cluster.secret("store-tls").get("ca.crt"));
    Await.until(
        Rig.TIMEOUT,
        "the end of the first authority",
        () -> !String.valueOf(cluster.secret("store-tls").get("ca.crt")).contains(first));
    // Restarted nodes must open new connections to each other.
    cluster.edit("podAnnotations: {restarted: once}");
    cluster.awaitSettled(3);
    try (StoreClient admin = cluster.connectAsAdmin()) {
      assertEquals(cluster.podNames(), admin.members());
    }
  }

  @Test
  void takenNamesAreFreedAsAdvised() throws IOException {
    var map =
        RIG.client()
            .configMaps()
            .inNamespace(cluster.namespace())
            .resource(
                new ConfigMapBuilder()
                    .withNewMetadata()
                    .withName("store-state")
                    .endMetadata()
                    .build());
    var secrets = RIG.client().secrets().inNamespace(cluster.namespace());
    map.create();
    cluster.setSecret("store-tls", Map.of("a", "b"));
    cluster.setSecret("store-ann", Map.of("a", "b"));
    cluster.create(
        "replicas: 1\ntls: {enabled: true}\nauth: {enabled: true}\nusers: [{name: ann}]");

    cluster.resource().awaitCause("Degraded", true, "store-state exists.*delete it");
    map.delete();
    cluster.resource().awaitCause("Degraded", true, "store-tls exists.*delete it");
    secrets.withName("store-tls").delete();
    new Resource(RIG, "RaftKVUser", cluster.namespace(), "store-ann")
        .awaitCause("Ready", false, "store-ann exists.*delete it");
    secrets.withName("store-ann").delete();
    cluster.awaitSettled(1);
    assertEquals(200, status(cluster.secret("store-ann")));
  }

  @Test
  void aStrayClaimAndAForgottenMemberAreRemovedAsAdvised() throws IOException {
    cluster.create("replicas: 3");
    cluster.awaitSettled(3);
    cluster.edit("{paused: true, replicas: 2}");
    cluster.resource().await("the pause", _ -> true);
    var claims = RIG.client().persistentVolumeClaims().inNamespace(cluster.namespace());
    var lost = claims.withName("data-store-2").get();
    claims.resource(lost).delete();
    RIG.client().resource(cluster.pod("store-2")).delete();
    Await.until(
        Rig.TIMEOUT,
        "the end of store-2",
        () -> cluster.claims().size() == 2 && cluster.pods().size() == 2);
    claims
        .resource(
            new PersistentVolumeClaimBuilder(lost)
                .withNewMetadata()
                .withName("stray")
                .addToLabels(lost.getMetadata().getLabels())
                .addToLabels("raftkv.io/timeline", "9")
                .endMetadata()
                .editSpec()
                .withVolumeName(null)
                .endSpec()
                .build())
        .create();
    RIG.client().configMaps().inNamespace(cluster.namespace()).withName("store-state").delete();
    cluster.edit("paused: false");

    cluster.resource().awaitCause("Degraded", true, "by the label raftkv.io/timeline");
    claims.withLabel("raftkv.io/timeline", "9").delete();
    cluster.resource().awaitCause("Degraded", true, "store-2 is a member.*cluster remove");
    try (StoreClient client = cluster.connectWithKey()) {
      client.json("POST", "/cluster/remove", "{\"node_id\":\"store-2\"}");
    }
    cluster.awaitSettled(2);
  }
}
