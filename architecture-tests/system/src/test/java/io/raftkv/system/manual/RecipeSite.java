package io.raftkv.system.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.inprocess.InProcessNode;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * A folder and the nodes n1 to n4, for the manual's recipes that start and stop servers. Tests
 * write addresses as the manual does, and each stands for a free port. Servers run in the JVM of
 * the tests.
 */
final class RecipeSite implements AutoCloseable {
  /** The pages that run on a site. */
  static final Set<String> PAGES =
      Set.of(
          "backup.md",
          "cluster.md",
          "configuration.md",
          "continuous-backup.md",
          "deployment.md",
          "encryption.md",
          "etcd-replacement.md",
          "etcd.md",
          "grpc.md",
          "health.md",
          "monitoring.md",
          "operations.md",
          "overload.md",
          "patroni.md",
          "performance.md",
          "runbook.md",
          "security.md",
          "shard-operations.md",
          "shards.md",
          "standby.md",
          "tools.md",
          "transactions-and-watches.md",
          "upgrades.md",
          "values-on-disk.md");

  static final String JOIN = " --raft.join-addr=http://127.0.0.1:8081";

  private static final Executor OWN_THREAD = task -> Thread.ofPlatform().daemon().start(task);

  private final Path folder;
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, CompletableFuture<InProcessNode>> nodes = new HashMap<>();

  RecipeSite(Path folder) {
    this.folder = folder;
    for (int n = 1; n <= 4; n++) {
      String http = freeAddress();
      String raft = freeAddress();
      for (String name : List.of("127.0.0.1:808%d", "localhost:808%d", "n%d.example:8080")) {
        addresses.put(name.replace("%d", n + ""), http);
      }
      for (String name :
          List.of("127.0.0.1:700%d", "localhost:700%d", "n%d.example:7000", "db%d:7000")) {
        addresses.put(name.replace("%d", n + ""), raft);
      }
      addresses.put("127.0.0.1:909" + n, freeAddress());
    }
    addresses.put("localhost:9090", address("127.0.0.1:9091"));
    addresses.put("127.0.0.1:2379", freeAddress());
  }

  static String freeAddress() {
    return "127.0.0.1:" + LoopbackPort.next();
  }

  String address(String ofManual) {
    return addresses.getOrDefault(ofManual, ofManual);
  }

  /** Opens a page. Clients call n1, and a server without addresses takes those of n1. */
  RecipeShell open(String name) throws IOException, InterruptedException {
    assertTrue(PAGES.contains(name), name);
    RecipeShell page = new RecipeShell(name, folder, address("127.0.0.1:8081"), "");
    addresses.forEach(page::replace);
    page.replace("/etc/raftkv", folder.toString());
    page.replace("/var/lib/raftkv", folder + "/lib");
    page.replace("bin/kvstore", "kvstore");
    page.replace("bin/kvcli", "kvcli");
    page.replace("bin/raftkv", "raftkv");
    page.prepare(
        """
        RAFTKV_SERVER__HTTP_ADDR=127.0.0.1:8081 RAFTKV_SERVER__GRPC_ADDR=127.0.0.1:9091
        RAFTKV_TIMEOUT=60s CURL_FLAGS=--fail-with-body ETCDCTL_ENDPOINTS=127.0.0.1:2379
        KVSTORE_OPTS='-Xmx512m -XX:TieredStopAtLevel=1'
        """);
    return page;
  }

  /** Returns the command of node {@code n} of a cluster, as the manual writes it. */
  static String node(int n) {
    return ("kvstore --storage.data-dir=n# --server.http-addr=127.0.0.1:808#"
            + " --server.grpc-addr=127.0.0.1:909# --raft.enabled --raft.node-id=n#"
            + " --raft.raft-addr=127.0.0.1:700#")
        .replace("#", n + "");
  }

  /** Starts the server of a {@code kvstore} command, without waiting for a leader. */
  void start(RecipeShell page, String command) throws IOException, InterruptedException {
    Map<String, String> flags = new HashMap<>();
    String defaults =
        "--storage.data-dir=data --server.http-addr=127.0.0.1:8081 --server.grpc-addr=127.0.0.1:9091";
    page.prepare("kvstore() { printf '%%s\\n' %s \"$@\"; }\n%s".formatted(defaults, command))
        .lines()
        .map(
            flag ->
                flag.replaceFirst("(data-dir=|backup.to=|=file:)(?!/|s3:)", "$1" + folder + "/"))
        .forEach(flag -> flags.put(flag.split("=", 2)[0], flag));
    // A start may wait for other nodes.
    nodes.put(
        flags.getOrDefault("--raft.node-id", "").replace("--raft.node-id=", ""),
        CompletableFuture.supplyAsync(
            () -> InProcessServer.node(List.copyOf(flags.values())), OWN_THREAD));
  }

  /** Starts the server of a {@code kvstore} command, and waits until all servers are ready. */
  void serve(RecipeShell page, String command) throws IOException, InterruptedException {
    start(page, command);
    nodes.forEach(
        (id, node) ->
            Await.until(
                RecipeShell.TIMEOUT,
                id + " is ready; see " + InProcessServer.LOG,
                () -> node.isDone() && node.join().notReady() == null));
  }

  /** Starts a cluster of the nodes n1 to n3, which n1 leads. */
  void form(RecipeShell page, String flags) throws IOException, InterruptedException {
    serve(page, node(1) + " --raft.bootstrap" + flags);
    serve(page, node(2) + JOIN + flags);
    serve(page, node(3) + JOIN + flags);
  }

  /** Starts etcd itself at the manual's address of etcd. Closing the page ends it. */
  void startEtcd(RecipeShell page) throws IOException, InterruptedException {
    page.launch(
        ("PATH=${PATH#*:*:} exec etcd" // without the distribution, which has an etcd too
                + " --listen-client-urls=%1$s --advertise-client-urls=%1$s --listen-peer-urls=%2$s"
                + " --initial-advertise-peer-urls=%2$s --initial-cluster=default=%2$s")
            .formatted("http://" + address("127.0.0.1:2379"), "http://" + freeAddress()));
    page.await("etcdctl endpoint health");
  }

  /** Copies the files of a clone that recipes use or change, and links its build. */
  static void cloneSources(RecipeShell page) throws IOException, InterruptedException {
    page.prepare(
        """
        tar -C '%1$s' -c Makefile pom.xml deploy/{certs.sh,raft-cluster.sh,haproxy,monitoring} | tar -x
        ln -s '%1$s/bootstrap' bootstrap
        """
            .formatted(Recipe.MANUAL.toRealPath().getParent()));
  }

  /** Writes a key at n1. */
  static String put(String key, String value) {
    return "curl -X PUT -d \"%s\" 127.0.0.1:8081/keys/%s\n".formatted(value, key);
  }

  /** Checks the value of a key at node {@code n}. */
  static void assertValue(RecipeShell page, int n, String key, String value)
      throws IOException, InterruptedException {
    assertEquals(value, page.prepare("curl 127.0.0.1:808%d/keys/%s".formatted(n, key)));
  }

  void stop(String id) {
    Objects.requireNonNull(nodes.remove(id), id).join().close();
  }

  /** Stops all servers. */
  @Override
  public void close() {
    List<CompletableFuture<Void>> closing = new ArrayList<>();
    for (CompletableFuture<InProcessNode> node : nodes.values()) {
      boolean started = node.state() == Future.State.SUCCESS;
      CompletableFuture<Void> closed = node.thenAcceptAsync(InProcessNode::close, OWN_THREAD);
      if (started) {
        closing.add(closed);
      }
    }
    closing.forEach(CompletableFuture::join);
    nodes.clear();
  }
}
