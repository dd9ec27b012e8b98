package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Operator scenarios in which the spec, the keys or the machines change. */
final class OperatorScenariosIT extends Scenarios {

  @Test
  void renewsTheCertificateWithoutARestart() throws IOException {
    cluster.create("tls: {enabled: true, validity: 60s, renewBefore: 40s}");
    cluster.awaitSettled(3);
    int starts = RIG.starts().size();
    try (StoreClient client = cluster.connectWithKey();
        SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      String pem = Objects.requireNonNull(cluster.secret("store-tls").get("tls.crt"));
      var first = (X509Certificate) StoreClient.certificates(pem).getFirst();
      Instant end = first.getNotAfter().toInstant();
      Await.until(Rig.TIMEOUT, "the certificate's end", () -> Instant.now().isAfter(end));
      // This client has had no session yet, so it checks the certificate that is served now.
      assertEquals(201, client.send("PUT", "/keys/late", "served").statusCode());
      steady.assertServed();
      assertTrue(
          Instant.parse(cluster.awaitSettled(3).path("certificateExpiresAt").asText())
              .isAfter(end));
    }
    assertEquals(starts, RIG.starts().size(), "starts of containers");
  }

  @Test
  void movesToTheUsersCertificateWhileClientsGoOn() throws IOException {
    cluster.create("tls: {enabled: true}");
    cluster.awaitSettled(3);
    try (SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      int starts = RIG.starts().size();
      cluster.edit("tls: {existingSecret: mine}");
      cluster.resource().awaitCause("Degraded", true, "SecretMissing: .*mine for spec.tls");
      assertEquals(starts, RIG.starts().size(), "starts of containers");
      cluster.setSecret("mine", cluster.secret("store-tls"));
      cluster.awaitSettled(3);
      steady.assertServed();
    }
    assertEquals(
        List.of("mine", "mine", "mine"),
        cluster.pods().stream()
            .flatMap(pod -> pod.getSpec().getVolumes().stream())
            .filter(volume -> volume.getSecret() != null)
            .map(volume -> volume.getSecret().getSecretName())
            .toList());
  }

  @Test
  void anOpenClusterOfTheLastReleaseStaysOpenAndEncryptsItsLinks() throws IOException {
    RIG.lastRelease();
    cluster
        .resource()
        .create(
            "{version: %s, auth: {enabled: false}, minReadySeconds: 0, preStopSeconds: 1}"
                .formatted(Rig.LAST_VERSION));
    cluster.awaitSettled(3);
    int starts = RIG.starts().size();
    try (StoreClient reader = cluster.connect("");
        SteadyClient steady = new SteadyClient(cluster.connect(""))) {
      // The operator of that release stored no decision about access control.
      RIG.client()
          .configMaps()
          .inNamespace(cluster.namespace())
          .withName("store-state")
          .edit(
              map -> {
                map.getData().replaceAll((_, text) -> text.replaceFirst(",\"auth\":true}$", "}"));
                return map;
              });
      cluster.edit("auth: null");
      assertFalse(cluster.awaitSettled(3).has("adminSecret"));
      assertEquals(starts, RIG.starts().size(), "starts of containers");

      cluster.edit("version: " + Rig.VERSION);
      cluster.awaitSettled(3);
      assertEquals(starts + 6, RIG.starts().size(), "two rounds of restarts");
      assertFalse(cluster.pods().toString().contains("RAFTKV_TLS__PEER_"));
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
      RIG.step(steady.toString());
    }
    cluster.setSecret("mine", Map.of("cluster_token", "another"));
    cluster.edit("auth: {enabled: false, existingSecret: mine}");
    cluster.resource().awaitCause("Degraded", true, "copy it into the Secret mine");
  }

  @Test
  void aWrongMasterKeyCostsNoVolume() throws IOException {
    cluster.create("replaceAfter: 1s");
    cluster.awaitSettled(3);
    var claims = cluster.claims().stream().map(claim -> claim.getMetadata().getUid()).toList();
    try (SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      cluster.setMasterKeys("1");
      cluster.edit("encryption: {existingSecret: keys}");
      cluster.awaitSettled(3);
      cluster.setMasterKeys("x");
      cluster.resource().awaitCause("Degraded", true, "the master key cannot be used");
      int starts = RIG.starts().size();
      RIG.faults().kill(cluster.pods().getLast());
      cluster.resource().awaitCause("Degraded", true, "MasterKeyUnusable: .*master key local:");
      Await.until(Rig.TIMEOUT, "four failed starts", () -> RIG.starts().size() >= starts + 4);
      cluster.setMasterKeys("1");
      cluster.awaitSettled(3);
      steady.assertServed();
    }
    assertEquals(claims, cluster.claims().stream().map(one -> one.getMetadata().getUid()).toList());
  }

  @Test
  void growsVolumes() throws IOException {
    cluster.create("replicas: 1\nstorage: {size: 1Gi}");
    cluster.awaitSettled(1);
    cluster.edit("storage: {size: 2Gi}");
    cluster.awaitSettled(1);
    assertEquals(List.of(Map.of("storage", new Quantity("2Gi"))), capacities());
  }

  @Test
  void reportsAStorageClassThatCannotGrow() throws IOException {
    cluster.create("replicas: 1\nstorage: {size: 1Gi, storageClass: " + Rig.FIXED_CLASS + "}");
    cluster.awaitSettled(1);
    cluster.edit("storage: {size: 2Gi}");
    JsonNode status =
        cluster.resource().awaitCause("Degraded", true, "ClaimCannotGrow: .*storage ?class");
    assertTrue(Resource.is(status, "Ready", true), status.toString());
    assertEquals(List.of(Map.of("storage", new Quantity("1Gi"))), capacities());
  }

  private List<Map<String, Quantity>> capacities() {
    return cluster.claims().stream().map(claim -> claim.getStatus().getCapacity()).toList();
  }

  @Test
  void aBadImageStopsOneNodeUntilTheVersionIsSetBack() throws IOException {
    cluster.create("replicas: 3");
    cluster.awaitSettled(3);
    try (SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      cluster.edit("version: 9.9.9");
      JsonNode status =
          cluster.resource().awaitCause("Degraded", true, "ImagePullFailed: .*raftkv:9\\.9\\.9");
      assertEquals(Rig.VERSION, status.path("version").asText());
      steady.assertServed();
      assertEquals(2, cluster.pods().stream().filter(Rig::isReady).count());
      cluster.edit("version: " + Rig.VERSION);
      cluster.awaitSettled(3);
      steady.assertServed();
    }
  }

  @Test
  void aFailedRestoreLeavesTheDataAlone() throws IOException {
    cluster.create("replicas: 1\nbackup: {existingClaim: backups}");
    cluster.awaitSettled(1);
    try (StoreClient reader = cluster.connectWithKey();
        SteadyClient steady = new SteadyClient(cluster.connectWithKey())) {
      cluster.edit("restore: {from: /backups/missing.rkv}");
      JsonNode status =
          cluster.resource().awaitCause("Degraded", true, "RestoreFailed: .*missing\\.rkv");
      assertTrue(Resource.is(status, "Ready", true), status.toString());
      cluster.edit("restore: {from: ''}");
      assertEquals("", cluster.awaitSettled(1).path("restoredFrom").asText(""));
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
    }
  }

  @Test
  void reportsALostQuorumAndLeavesTheWayOutToARestore() throws IOException {
    cluster.create("backup: {existingClaim: backups}");
    cluster.awaitSettled(3);
    try (StoreClient client = cluster.connectWithKey()) {
      assertEquals(201, client.sendUntilAvailable("PUT", "/keys/precious", "saved").statusCode());
      String backup = cluster.takeBackup("now");
      var claims = cluster.claims().stream().map(claim -> claim.getMetadata().getUid()).toList();
      RIG.faults().damageVolume(cluster.pods().get(0));
      RIG.faults().wipeVolume(cluster.pods().get(1));
      cluster.resource().awaitCause("Ready", false, "Quorum");
      Await.until(
          Rig.TIMEOUT,
          "repeated crashes of the damaged node",
          () ->
              cluster.pods().getFirst().getStatus().getContainerStatuses().stream()
                  .anyMatch(container -> container.getRestartCount() >= 3));
      assertEquals(
          claims,
          cluster.claims().stream().map(claim -> claim.getMetadata().getUid()).toList(),
          "without a quorum, the operator must delete no volume");
      cluster.edit("restore: {from: '" + backup + "'}");
      cluster.awaitSettled(3);
      assertEquals("saved", client.sendUntilAvailable("GET", "/keys/precious", "").body());
    }
  }

  @Test
  void aUserGetsASecretChangesItsRoleAndIsDeleted() throws IOException {
    Resource user = new Resource(RIG, "RaftKVUser", cluster.namespace(), "ann");
    user.create("{cluster: store, role: read, scopes: [a-], secretName: access}");
    user.awaitCause("Ready", false, "store");
    cluster.create("replicas: 1\ntls: {enabled: true}\nauth: {enabled: true}");
    cluster.awaitSettled(1);
    user.await("a ready user", status -> Resource.is(status, "Ready", true));
    Map<String, String> secret = cluster.secret("access");
    assertEquals("ann", secret.get("username"));
    try (StoreClient ann = StoreClient.ofUser(RIG, secret);
        StoreClient anonymous = cluster.connect("");
        StoreClient admin = cluster.connectAsAdmin()) {
      String login = Cluster.login("ann", Objects.requireNonNull(secret.get("password")));
      assertEquals(200, anonymous.sendUntilAvailable("POST", "/auth/login", login).statusCode());
      assertEquals(404, ann.sendUntilAvailable("GET", "/keys/a-1", "").statusCode());
      assertEquals(403, ann.sendUntilAvailable("PUT", "/keys/a-1", "x").statusCode());

      user.edit("role: write");
      user.await("the new role", status -> Resource.is(status, "Ready", true));
      assertEquals(201, ann.sendUntilAvailable("PUT", "/keys/a-1", "x").statusCode());
      assertEquals(403, ann.sendUntilAvailable("PUT", "/keys/b-1", "x").statusCode());

      user.delete();
      Await.until(Rig.TIMEOUT, "the resource's end", () -> user.get().isMissingNode());
      assertEquals(401, ann.sendUntilAvailable("GET", "/keys/a-1", "").statusCode());
      assertFalse(admin.json("GET", "/auth/users", "").toString().contains("\"ann\""));
      Await.until(
          Rig.TIMEOUT,
          "the secret's end",
          () -> RIG.secret(cluster.namespace(), "access").isEmpty());
    }
  }

  @Test
  void aNewResourceThatForgetsItsProtectionDoesNotOpenTheData() throws IOException {
    cluster.create("replicas: 1\ntls: {enabled: true}\nauth: {enabled: true}");
    cluster.awaitSettled(1);
    Resource resource = cluster.resource();
    resource.delete();
    Await.until(Rig.TIMEOUT, "the end of all pods", () -> cluster.pods().isEmpty());

    resource.create("{version: " + Rig.VERSION + ", preStopSeconds: 0, replicas: 1}");
    resource.awaitCause("Degraded", true, "InvalidSpec: .*leaves out spec.tls.enabled,");

    resource.edit("tls: {enabled: true}");
    cluster.awaitSettled(1);
    try (StoreClient anonymous = cluster.connect("")) {
      assertEquals(401, anonymous.sendUntilAvailable("GET", "/keys/a", "").statusCode());
    }

    resource.edit("auth: {enabled: false}");
    cluster.awaitSettled(1);
    try (StoreClient anonymous = cluster.connect("")) {
      assertEquals(404, anonymous.sendUntilAvailable("GET", "/keys/a", "").statusCode());
    }
  }

  @Test
  void theApiServerRefusesInvalidResources() throws IOException {
    Resource resource = cluster.resource();
    assertRefused("spec.version", () -> resource.create("replicas: 3"));
    cluster.create("paused: true\nstorage: {size: 2Gi}");
    assertRefused("spec.replicas", () -> resource.edit("replicas: 0"));
    assertRefused("unknown field", () -> resource.edit("replikas: 5"));
    assertRefused("integer", () -> resource.edit("tolerations: [{tolerationSeconds: soon}]"));
    assertRefused("cannot shrink", () -> resource.edit("storage: {size: 1Gi}"));
    assertRefused(
        "auth.enabled", () -> resource.edit("{auth: {enabled: false}, users: [{name: ann}]}"));
    assertRefused("write 600s", () -> resource.edit("replaceAfter: 10m"));
    assertRefused("renewBefore", () -> resource.edit("tls: {validity: 1h, renewBefore: 2h}"));
    assertRefused(
        "must be shorter", () -> resource.edit("tls: {validity: 30h, renewBefore: 1d7h}"));
    assertRefused("without a key", () -> resource.edit("encryption: {enabled: true}"));
    assertRefused("switch TLS on", () -> resource.edit("tls: {existingSecret: mine}"));
    assertRefused("access control on", () -> resource.edit("auth: {existingSecret: mine}"));
    assertRefused("existingClaim", () -> resource.edit("restore: {from: /backups}"));
    Resource admin = new Resource(RIG, "RaftKVUser", cluster.namespace(), "admin");
    assertRefused("belongs to the operator", () -> admin.create("cluster: store"));
  }

  private static void assertRefused(String cause, Executable request) {
    String message =
        assertThrows(KubernetesClientException.class, request).getStatus().getMessage();
    assertTrue(message.contains(cause), message);
  }
}
