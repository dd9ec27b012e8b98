package io.raftkv.system.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's way to a secure cluster, with the programs of the distribution. */
final class SecureClusterRecipesIT {
  @TempDir private Path folder;

  @Test
  void threeNodesAndThenAFourth() throws Exception {
    try (RecipeSite site = new RecipeSite(folder);
        RecipeShell page = site.open("deployment.md").without("haproxy")) {
      String start = createCluster(site, page);
      page.prepare("kvcli put a 1 --ttl 7d");
      page.run("--add", "Wrote prod/nodes/n4");
      startNode(page, start, "n4");
      page.await("kvcli cluster nodes | grep -E '^n4 +follower +yes'");
      page.await("kvcli ready --server n4.example:8080");

      assertEquals("1\n", page.prepare("kvcli get a --server n4.example:8080"));
      assertEquals("a\n", page.prepare("kvcli --protocol grpc list --keys-only"));
      assertFails(page, "kvcli delete --must-exist a a", "Deleted key 'a'\nError: key not found");
      assertFails(page, "curl http://n4.example:8080/keys/a", "error: 400");
      assertFails(page, "curl --cacert n4/ca.pem https://n4.example:8080/keys/a", "error: 401");
      assertFails(page, "kvcli --token wrong list", "exit 4");
      page.prepare(
          "RAFTKV_TOKEN=$(kvcli login admin --password-stdin <prod/secrets/admin-password); kvcli user list");
    }
  }

  /** Runs the recipes up to the first use of kvcli, and returns the command that starts n1. */
  static String createCluster(RecipeSite site, RecipeShell page)
      throws IOException, InterruptedException {
    for (int n = 1; n <= 4; n++) {
      String ports = site.address("127.0.0.1:909" + n) + site.address("127.0.0.1:700" + n);
      page.replace(
          "n" + n + ".example",
          site.address("127.0.0.1:808" + n) + ports.replace("127.0.0.1:", ","));
    }
    page.prepare("unset ${!RAFTKV_SERVER*}");
    page.split("raftkv doctor");
    page.prepare("cp -rp prod/nodes/n1 .");
    page.run("raftkv doctor", "ok +settings");
    String start = page.take("kvstore --config");
    for (String node : List.of("n1", "n2", "n3")) {
      startNode(page, start, node);
    }
    page.await("kvcli --config prod/kvcli.conf list");
    page.run("cluster nodes", "(?s)\nn1 .*\nn2 .*\nn3 ");
    return start;
  }

  /** Starts a node from a copy of its folder, and again after each orderly stop. */
  private static void startNode(RecipeShell page, String startOfN1, String node)
      throws IOException {
    page.launch(
        "cp -rp prod/nodes/%2$s .; while %1$s & echo $! >%2$s.pid; wait $!; do :; done"
            .formatted(startOfN1.replace("n1", node), node));
  }

  private static void assertFails(RecipeShell page, String command, String text)
      throws IOException, InterruptedException {
    String output = page.prepare("if " + command + "; then false; else echo exit $?; fi");
    assertTrue(output.contains(text), output);
  }
}
