package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.ControlPlane;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's recipe that undoes a deletion under Kubernetes, and checks its limits. */
final class KubernetesUndoIT {
  @AutoClose private static ControlPlane plane;
  @AutoClose private static KubernetesClient client;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path encryption =
        Files.writeString(
            folder.resolve("encryption.yaml"),
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers: [{aesgcm: {keys: [{name: test, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}}]
            """);
    plane =
        ControlPlane.onLoopback(
            "KubernetesUndoIT",
            "--etcd-compaction-interval=1s",
            "--encryption-provider-config=" + encryption);
    plane.start();
    client = plane.connect();
  }

  @Test
  void deletedConfigMapsReturnAfterTwoCompactions() throws IOException {
    plane.shell("kubectl create namespace shop");
    IntStream.range(0, 1_000).parallel().forEach(i -> create("shop", "item-" + i, _ -> {}));
    String before = list("shop");
    assertEquals(1_000, before.lines().count());
    Instant time = Instant.now();
    var items = client.configMaps().inNamespace("shop").withLabel("test");
    try (var controller = items.inform()) {
      items.delete();
      awaitCompaction();
      awaitCompaction();
      assertEquals("", list("shop"));
      Await.until(Rig.TIMEOUT, "an empty cache", () -> controller.getStore().list().isEmpty());

      String recipe = KubernetesRecipesIT.block("kubernetes.md", "kvcli revert");
      String output = plane.shell(recipe.replace("14:05", time.toString()));

      assertTrue(output.contains("item-999 "), output);
      assertEquals(before, list("shop"));
      String versions = "kubectl -n shop get configmaps -l test -o jsonpath={..resourceVersion}";
      assertEquals("1000", plane.shell(versions + " | xargs -n 1 | sort -u | wc -l").strip());
      Await.until(Rig.TIMEOUT, "a full cache", () -> controller.getStore().list().size() == 1_000);
    }
    plane.shell("kubectl -n shop label configmap item-0 writable=yes");
  }

  @Test
  void anObjectStaysOnlyIfItsOwnerReturnsFirst() throws IOException {
    plane.shell("kubectl create namespace owned");
    createWithOwner("kept");
    String kept = list("owned");
    createWithOwner("lost");
    Instant time = Instant.now();
    plane.shell("kubectl -n owned delete configmap owner-kept owner-lost");
    Await.until(Rig.TIMEOUT, "the garbage collection", () -> list("owned").isEmpty());

    revert("configmaps/owned/owner-kept", time);
    assertTrue(revert("configmaps/owned/dependent-", time).contains("Reverted 2 keys"));

    Await.until(Rig.TIMEOUT, "another collection", () -> !list("owned").contains("lost"));
    assertEquals(kept, list("owned"));
  }

  @Test
  void anEncryptedSecretReturnsToANamespaceThatWasCreatedAgain() throws IOException {
    plane.shell("kubectl create namespace gone");
    plane.shell("kubectl -n gone create secret generic login --from-literal=pin=123");
    assertTrue(plane.shell("etcdctl get /registry/secrets/gone/login").contains("k8s:enc:aesgcm"));
    Instant time = Instant.now();
    plane.shell("kubectl delete namespace gone --timeout=3m; kubectl create namespace gone");

    revert("secrets/gone/", time);

    assertEquals("MTIz", plane.shell("kubectl -n gone get secret login -o jsonpath={.data.pin}"));
  }

  @Test
  void aDeletionThatWaitsForAFinalizerIsCancelled() throws IOException {
    plane.shell("kubectl create namespace held");
    create("held", "item", metadata -> metadata.addToFinalizers("example.com/hold"));
    Instant time = Instant.now();
    plane.shell("kubectl -n held delete configmap item --wait=false");
    String deletion = "kubectl -n held get configmap item -o jsonpath={..deletionTimestamp}";
    assertNotEquals("", plane.shell(deletion));

    revert("configmaps/held/", time);

    assertEquals("", plane.shell(deletion));
  }

  @Test
  void defragEndsTheUndo() throws IOException {
    plane.shell("kubectl create namespace erased");
    create("erased", "item", _ -> {});
    Instant time = Instant.now();
    plane.shell("kubectl -n erased delete configmap item");
    awaitCompaction();
    String diff = "kvcli diff /registry/configmaps/erased/item --since " + time + " || true";
    assertTrue(plane.shell(diff).startsWith("deleted"));

    plane.shell("etcdctl defrag --command-timeout=3m");

    Await.until(Rig.TIMEOUT, "the erasure", () -> !plane.shell(diff).startsWith("deleted"));
    IOException refusal = assertThrows(IOException.class, () -> revert("configmaps/erased/", time));
    assertTrue(refusal.toString().contains("history"), refusal.toString());
  }

  private static ConfigMap create(String namespace, String name, Consumer<ObjectMetaBuilder> more) {
    ObjectMetaBuilder metadata =
        new ObjectMetaBuilder().withNamespace(namespace).withName(name).addToLabels("test", "undo");
    more.accept(metadata);
    var object = new ConfigMapBuilder().withMetadata(metadata.build()).addToData("text", name);
    return client.resource(object.build()).create();
  }

  private static void createWithOwner(String name) {
    ConfigMap owner = create("owned", "owner-" + name, _ -> {});
    ConfigMap dependent = create("owned", "dependent-" + name, _ -> {});
    dependent.addOwnerReference(owner);
    client.resource(dependent).update();
  }

  /** Returns a line with the UID and the data of each ConfigMap that a test has created. */
  private static String list(String namespace) throws IOException {
    String lines = "'{range .items[*]}{.metadata.uid} {.data}{\"\\n\"}{end}'";
    return plane.shell("kubectl -n " + namespace + " get configmaps -l test -o jsonpath=" + lines);
  }

  private static String revert(String prefix, Instant time) throws IOException {
    return plane.shell(
        "kvcli revert /registry/" + prefix + " --keep-created --one-by-one --yes --to " + time);
  }

  /** Waits until the API server has compacted the present revision. */
  private static void awaitCompaction() throws IOException {
    String revision = plane.shell("etcdctl get any -w fields | sed -n 's/^.Revision. : //p'");
    String read = "etcdctl get any --rev=" + revision.strip() + " || true";
    Await.until(Rig.TIMEOUT, "a compaction", () -> plane.shell(read).contains("been compacted"));
  }
}
