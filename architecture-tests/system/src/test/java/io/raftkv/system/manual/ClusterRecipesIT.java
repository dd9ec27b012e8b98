package io.raftkv.system.manual;

import static io.raftkv.system.manual.RecipeSite.JOIN;
import static io.raftkv.system.manual.RecipeSite.assertValue;
import static io.raftkv.system.manual.RecipeSite.node;
import static io.raftkv.system.manual.RecipeSite.put;

import io.raftkv.system.harness.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of the manual that create, change and examine a cluster. */
final class ClusterRecipesIT {
  private static final String BY_HAND =
      " --shards.balance-every=0 --shards.balance-leaders-every=0";

  @TempDir private Path folder;
  private RecipeSite site;

  @BeforeEach
  void openSite() {
    site = new RecipeSite(folder);
  }

  @AfterEach
  void closeSite() {
    site.close();
  }

  @Test
  void cluster() throws Exception {
    try (RecipeShell page = site.open("cluster.md")) {
      page.split("initial-cluster");
      String first = page.take("node-id=n1");
      String second = page.take("node-id=n2");
      site.start(page, page.take("node-id=n3"));
      site.start(page, second);
      site.serve(page, first);
      page.run("cluster nodes", "(?s)\nn1 .*\nn2 .*\nn3 ");
      site.close();
      page.prepare("rm -r n1 n2 n3");

      page.split("--raft.bootstrap");
      site.serve(page, page.take("kvstore"));
      site.serve(page, page.take("kvstore"));
      site.serve(page, node(3) + JOIN);
      page.prepare(put("a", "1"));
      page.runNext(false);
      page.await("curl 127.0.0.1:8081/ready");
      page.runNext(false);
      page.await("CURL_FLAGS= curl 127.0.0.1:8083/ready | grep removed");
      site.stop("n3");
      page.prepare("rm -r n3");
      site.serve(page, node(3) + JOIN);

      site.stop("n3");
      page.split("rm -r n3");
      site.serve(page, page.take("kvstore"));
      assertValue(page, 3, "a", "1");

      site.close();
      // As backup.md says for nodes without raft.initial_cluster.
      page.prepare("raftkv recover --force-new-cluster n3; rm -r n1 n2");
      site.serve(page, node(3) + " --raft.bootstrap");
      site.serve(page, node(1) + " --raft.join-addr=http://127.0.0.1:8083");
      assertValue(page, 1, "a", "1");
    }
  }

  @Test
  void runbookProxyAndShards() throws Exception {
    Programs.require("haproxy", "haproxy");
    Programs.require("jq", "jq");
    try (RecipeShell page = site.open("runbook.md")) {
      String flags = BY_HAND + " --auth.enabled=false"; // for the proxy
      site.form(page, flags);
      page.prepare("for i in {1..9}; do " + put("b$i", "value $i") + "done");
      page.run("cluster status", "(?s)n1 +leader.*\"status\":\"ready\".*\"n3\".*\"revision\":9");
      site.stop("n3");
      page.split("n3.diverged");
      site.serve(page, page.take("kvstore").strip() + flags);
      assertValue(page, 3, "b1", "value 1");
    }
    try (RecipeShell page = site.open("deployment.md").only("haproxy")) {
      proxy(page);
    }
    try (RecipeShell page = site.open("shards.md")) {
      page.runNext(false);
      awaitShards(page, ".[1].prefix == \"sessions/\"");
      page.run("shard list", "(?m)^1 +serving .* prefix sessions/$");
    }
    try (RecipeShell page = site.open("shard-operations.md")) {
      page.runExcerpt("[1-3] .*");
      splitAndMerge(page);
      cancelAndKeepTogether(page);
      page.split("shard move");
      step(page, "--to n4", ".[3].members == [\"n2\", \"n3\", \"n4\"]");
      step(page, "shard balance", "true");
      step(
          page,
          "--drain",
          "all(.[] | select(.stage == \"serving\"); .members | index(\"n1\") | not)");
      for (int i = 1; i <= 9; i++) {
        assertValue(page, 4, "b" + i, "value " + i);
      }
    }
  }

  private void proxy(RecipeShell page) throws IOException, InterruptedException {
    for (String port : List.of("8081", "8082", "8083", "9091", "9092", "9093")) {
      page.replace(port, site.address("127.0.0.1:" + port).replace("127.0.0.1:", ""));
    }
    for (String port : List.of("8080", "9090", "8404")) {
      page.replace("127.0.0.1:" + port, RecipeSite.freeAddress());
    }
    page.replace("localhost 127.0.0.1", "127.0.0.1");
    RecipeSite.cloneSources(page);
    page.start("haproxy -f");
    page.await("curl 127.0.0.1:8080/keys/b1 | grep 'value 1'");
    page.await("(($(curl '127.0.0.1:8404/;csv' | grep -c '^nodes_http,n.,.*,UP,.*L7OK') == 3))");
  }

  private static void splitAndMerge(RecipeShell page) throws IOException, InterruptedException {
    page.split("shard split");
    step(page, "orders/", ".[2].prefix == \"orders/\"");
    step(page, "--from a", ".[3] | .from == \"a\" and .to == \"m\" and .keys == 9");
    step(page, "--halve", ".[3].keys > 0 and .[4].keys > 0");
    step(page, "--into", ".[4].stage == \"ended\" and .[3].keys == 9");
    step(page, "merge 2", ".[2].stage == \"ended\"");
  }

  private void cancelAndKeepTogether(RecipeShell page) throws IOException, InterruptedException {
    site.serve(page, node(4) + JOIN + BY_HAND);
    page.await("curl 127.0.0.1:8081/cluster/shards | jq -e '.nodes[3].answers'");
    site.stop("n4"); // so that the move lasts
    page.prepare("curl 127.0.0.1:8081/cluster/shards/3/move -d '{\"from\":\"n1\",\"to\":\"n4\"}'");
    step(page, "shard cancel", ".[3].nodes | sort == [\"n1\", \"n2\", \"n3\"]");
    site.serve(page, node(4) + BY_HAND);

    page.split("keep-together");
    step(page, "--own-shard", ".[5].prefix == \"tenants/acme/\"");
    step(page, "--quota", ".[5].quota_bytes == 64 * 1024 * 1024");
    page.run("# list", "tenants/acme/");
    step(page, "--remove", ".[5].quota_bytes == 0");
  }

  /** Runs the recipes up to the one with this text, and waits for its effect. */
  private static void step(RecipeShell page, String text, String effect)
      throws IOException, InterruptedException {
    page.prepare(page.take(text));
    awaitShards(page, effect);
  }

  /** Waits until nothing moves, and jq finds the condition true for the shards in their order. */
  private static void awaitShards(RecipeShell page, String condition)
      throws IOException, InterruptedException {
    page.await(
        """
        curl 127.0.0.1:8081/cluster/shards | jq -e '.shards | sort_by(.id) | map(.members |= (. // [] | sort)) | (%s) and
          all(.[1:][]; .stage == "ended" or .stage == "serving" and .members == (.nodes | sort))'\
        """
            .formatted(condition));
  }
}
