package io.raftkv.operator.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The RaftKVCluster {@code store} in a namespace, with the objects that belong to it. */
record Cluster(Rig rig, String namespace) {
  static final String NAME = "store";

  /** The claim that the nodes may share for their backups. */
  static final String BACKUPS = "backups";

  Resource resource() {
    return new Resource(rig, "RaftKVCluster", namespace, NAME);
  }

  /** Creates the resource with these fields, the first version, and short pauses. */
  void create(String spec) throws IOException {
    rig.client()
        .resource(
            new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(BACKUPS)
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteMany")
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build())
        .create();
    resource()
        .create("version: " + Rig.VERSION + "\nminReadySeconds: 0\npreStopSeconds: 1\n" + spec);
  }

  /** Creates or replaces the Secret {@code keys}. Each digit stands for a master key. */
  void setMasterKeys(String digits) {
    StringBuilder file = new StringBuilder();
    digits.chars().forEach(digit -> file.repeat(digit, 64).append('\n'));
    setSecret("keys", Map.of("keys", file.toString()));
  }

  /** Creates or replaces a Secret of the user's own. */
  void setSecret(String name, Map<String, String> entries) {
    rig.client()
        .resource(
            new SecretBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .endMetadata()
                .withStringData(entries)
                .build())
        .createOr(NonDeletingOperation::update);
  }

  void edit(String spec) throws IOException {
    resource().edit(spec);
  }

  /** Waits until the spec is reached and nothing is wrong, and returns the status. */
  JsonNode awaitSettled(int nodes) {
    return resource()
        .await(
            "a settled cluster of " + nodes,
            status ->
                Resource.is(status, "Ready", true)
                    && Resource.is(status, "Progressing", false)
                    && Resource.is(status, "Degraded", false)
                    && status.path("readyReplicas").asInt() == nodes
                    && pods().size() == nodes
                    && pods().stream().allMatch(Rig::isReady));
  }

  /** Takes a backup, and returns its location. */
  String takeBackup(String trigger) throws IOException {
    edit("backup: {trigger: " + trigger + "}");
    return resource()
        .await("a backup", status -> status.at("/lastBackup/trigger").asText().equals(trigger))
        .at("/lastBackup/location")
        .asText();
  }

  List<Pod> pods() {
    return rig.pods(
        namespace,
        Map.of("app.kubernetes.io/name", "raftkv-node", "app.kubernetes.io/instance", NAME));
  }

  List<String> podNames() {
    return pods().stream().map(pod -> pod.getMetadata().getName()).toList();
  }

  Pod pod(String name) {
    return pods().stream()
        .filter(pod -> pod.getMetadata().getName().equals(name))
        .findAny()
        .orElseThrow(() -> new AssertionError("no pod " + name + " among " + podNames()));
  }

  /** Returns the claims of the nodes. */
  List<PersistentVolumeClaim> claims() {
    return rig.client().persistentVolumeClaims().inNamespace(namespace).list().getItems().stream()
        .filter(claim -> !claim.getMetadata().getName().equals(BACKUPS))
        .toList();
  }

  /** Returns the entries of a secret, once it exists. */
  Map<String, String> secret(String name) {
    Await.until(Rig.TIMEOUT, "the secret " + name, () -> !rig.secret(namespace, name).isEmpty());
    return rig.secret(namespace, name);
  }

  /** Returns a client of the Service, which uses TLS if the cluster has a certificate. */
  StoreClient connect(String credential) {
    String cas = rig.secret(namespace, NAME + "-tls").getOrDefault("ca.crt", "");
    String scheme = cas.isEmpty() ? "http" : "https";
    String url = scheme + "://" + NAME + "." + namespace + ".svc:8080";
    return new StoreClient(rig, url, cas, credential);
  }

  /** Returns a client with the API key that the operator has generated for the admin. */
  StoreClient connectWithKey() {
    return connect(Objects.requireNonNull(secret(NAME + "-auth").get("admin_key")));
  }

  /** Returns a client that has logged in as the admin. A restore ends its token. */
  StoreClient connectAsAdmin() throws IOException {
    String password = Objects.requireNonNull(secret(NAME + "-auth").get("admin_password"));
    try (StoreClient anonymous = connect("")) {
      String login = login("admin", password);
      return connect(anonymous.json("POST", "/auth/login", login).path("token").asText());
    }
  }

  /** Returns the body of a request to log in. */
  static String login(String username, String password) throws IOException {
    return StoreClient.JSON.writeValueAsString(Map.of("username", username, "password", password));
  }
}
