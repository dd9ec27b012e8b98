package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's recipes for Kubernetes from its text, except those that need a kubelet. */
final class KubernetesRecipesIT {
  @RegisterExtension static final Rig RIG = new Rig();

  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

  @BeforeAll
  static void requireKubectl() throws IOException {
    assumeFalse(RIG.shell("command -v kubectl || true").isEmpty(), "the PATH lacks kubectl");
  }

  /** Returns the only block of a page that contains this text, for the rig's registry. */
  static String block(String page, String text) throws IOException {
    List<String> found =
        BLOCK
            .matcher(Files.readString(Rig.ROOT.resolve("docs").resolve(page)))
            .results()
            .map(block -> block.group(1).replace("registry.example/", ""))
            .filter(block -> block.contains(text))
            .toList();
    assertEquals(1, found.size(), text);
    return found.getFirst();
  }

  /** Runs a recipe without its lines for Docker, since the rig has the images. */
  private static String run(String page, String text) throws IOException {
    String recipe = block(page, text).replaceAll("(?m)^docker .*", "");
    return RIG.shell(block("operations.md", "UPGRADE=") + recipe);
  }

  private static List<String> uids(List<? extends HasMetadata> objects) {
    return objects.stream().map(object -> object.getMetadata().getUid()).toList();
  }

  private static List<Pod> chartPods() {
    return RIG.pods("db", Map.of());
  }

  /** Waits for three ready pods, of which this many are not among the earlier ones. */
  private static void awaitNew(int count, List<Pod> earlier, Supplier<List<Pod>> pods) {
    Await.until(
        Rig.TIMEOUT,
        count + " new pods among three ready ones",
        () -> {
          List<String> ready = uids(pods.get().stream().filter(Rig::isReady).toList());
          return ready.size() == 3
              && ready.stream().filter(uid -> !uids(earlier).contains(uid)).count() == count;
        });
  }

  @Test
  void theChartAlone(@TempDir Path certificates) throws IOException {
    String installation = block("deployment.md", "helm install").replaceAll("(?m)^docker .*", "");
    RIG.shell(installation);
    awaitNew(3, List.of(), KubernetesRecipesIT::chartPods);
    String key = RIG.shell(block("deployment.md", "admin_key}") + "echo $RAFTKV_API_KEY").strip();
    try (StoreClient plain = new Release(RIG, "db").connect(key)) {
      assertEquals(201, plain.sendUntilAvailable("PUT", "/keys/precious", "saved").statusCode());
    }

    List<Pod> first = chartPods();
    run("operations.md", "patch pvc");
    Await.until(
        Rig.TIMEOUT,
        "three larger claims",
        () -> RIG.shell("kubectl -n db get pvc").split("20Gi", -1).length == 4);
    assertEquals(uids(first), uids(chartPods()));

    createCertificate(certificates);
    run("operations.md", "tls.allowPlain=true");
    awaitNew(3, first, KubernetesRecipesIT::chartPods);

    List<Pod> secured = chartPods();
    run("operations.md", "controller-revision-hash");
    awaitNew(2, secured, KubernetesRecipesIT::chartPods);
    String ca = Files.readString(certificates.resolve("ca-cert.pem"));
    String url = "https://raftkv.db.svc:8080";
    try (StoreClient anonymous = new StoreClient(RIG, url, ca, "")) {
      assertEquals(401, anonymous.sendUntilAvailable("GET", "/keys/precious", "").statusCode());
    }
    try (StoreClient admin = new StoreClient(RIG, url, ca, key)) {
      assertEquals("saved", admin.sendUntilAvailable("GET", "/keys/precious", "").body());
      run("deployment.md", "replicas=5");
      Await.until(Rig.TIMEOUT, "five members", () -> admin.members().size() == 5);
    }
    RIG.shell("helm uninstall raftkv --namespace db");
  }

  private static void createCertificate(Path folder) throws IOException {
    RIG.shell(
        """
        HOSTS='*.raftkv-peers.db.svc raftkv.db.svc' deploy/certs.sh '%1$s'
        cd '%1$s'
        kubectl -n db create secret generic raftkv-tls \\
          --from-file=tls.crt=node1-cert.pem,tls.key=node1-key.pem,ca.crt=ca-cert.pem
        """
            .formatted(folder));
  }

  @Test
  void thePlainManifests() throws IOException {
    RIG.shell("kubectl apply -f deploy/kubernetes/raftkv.yaml");
    RIG.shell(block("deployment.md", "create secret").replace("-n db", "-n raftkv"));
    Release plain = new Release(RIG, "raftkv");
    plain.awaitRollout();
    String key = Objects.requireNonNull(RIG.secret("raftkv", "raftkv-auth").get("admin_key"));
    try (StoreClient admin = plain.connect(key);
        StoreClient anonymous = plain.connect("")) {
      assertEquals(3, admin.members().size());
      assertEquals(401, anonymous.sendUntilAvailable("GET", "/keys/a", "").statusCode());
    }
    RIG.client().namespaces().withName("raftkv").delete();
  }

  @Test
  void aProtectedChartOfTheLastReleaseServesThroughBothUpgrades() throws IOException {
    Release release = Release.inNewNamespace(RIG, "last");
    RIG.shell(block("deployment.md", "create secret").replace("-n db", "-n last"));
    release.installLast("--set auth.enabled=true,auth.existingSecret=raftkv-auth");
    release.awaitRollout();
    String password =
        Objects.requireNonNull(RIG.secret("last", "raftkv-auth").get("admin_password"));
    String token;
    try (StoreClient anonymous = release.connect("")) {
      String login = Cluster.login("admin", password);
      token = anonymous.json("POST", "/auth/login", login).path("token").asText();
    }
    try (SteadyClient steady = new SteadyClient(release.connect(token))) {
      for (String plain : List.of("true", "false")) {
        release.upgrade("--reuse-values");
        assertEquals(plain, release.variable("TLS__PEER_ALLOW_PLAIN"));
        release.awaitRollout();
        steady.assertServed();
      }
      RIG.step(steady.toString());
    }
    release.uninstall();
  }

  @Test
  void theOperator() throws IOException {
    Cluster cluster = new Cluster(RIG, "default");
    run("operator.md", "helm install");
    apply("kind: RaftKVCluster");
    List<String> shown = block("operator.md", "kubectl wait").replace("$ ", "").lines().toList();
    RIG.shell(shown.get(0));
    cluster.awaitSettled(3);
    assertEquals(
        cluster.secret("store-auth").get("admin_password"), run("operator.md", "admin_password}"));
    assertEquals(columns(String.join("\n", shown.subList(2, 4))), columns(RIG.shell(shown.get(1))));

    for (String line : block("operator.md", "kubectl annotate").lines().toList()) {
      List<Pod> pods = cluster.pods();
      List<String> claims = uids(cluster.claims());
      RIG.shell(line);
      awaitNew(1, pods, cluster::pods);
      cluster.awaitSettled(3);
      long kept = uids(cluster.claims()).stream().filter(claims::contains).count();
      assertEquals(line.contains("replace") ? 2 : 3, kept, line);
    }

    apply("kind: RaftKVUser");
    assertTrue(cluster.secret("reports").containsKey("api_key"));
    cluster.resource().delete();
    Await.until(Rig.TIMEOUT, "no pods", () -> cluster.pods().isEmpty());
    assertEquals(3, cluster.claims().size());
    run("operator.md", "delete pvc");
    assertEquals(List.of(), cluster.claims());
    assertFalse(RIG.shell("kubectl get secret,configmap").matches("(?s).*store-(auth|ca|state).*"));
    releaseAUserWithoutTheOperator();
  }

  private static void releaseAUserWithoutTheOperator() throws IOException {
    RIG.shell("helm uninstall raftkv --namespace operators");
    Await.until(Rig.TIMEOUT, "no operator", () -> RIG.pods("operators", Map.of()).isEmpty());
    Resource user = new Resource(RIG, "RaftKVUser", "default", "reports");
    user.delete();
    assertFalse(user.get().isMissingNode(), "its finalizer keeps it");
    RIG.shell(
        block("operator.md", "finalizers")
            .replace("NAMESPACE", "default")
            .replace("NAME", "reports"));
    assertTrue(user.get().isMissingNode());
  }

  private static void apply(String text) throws IOException {
    RIG.shell("kubectl apply -f - <<'EOF'\n" + block("operator.md", text) + "EOF");
  }

  /** Returns a table without the width of its columns, the leader's number and the age. */
  private static String columns(String table) {
    return table.strip().replaceAll(" +", " ").replaceAll("store-\\d| [0-9ms]+$", "");
  }
}
