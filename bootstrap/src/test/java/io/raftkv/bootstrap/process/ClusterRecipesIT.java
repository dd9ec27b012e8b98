package io.raftkv.bootstrap.process;

import static io.raftkv.bootstrap.process.RecipeSite.JOIN;
import static io.raftkv.bootstrap.process.RecipeSite.assertValue;
import static io.raftkv.bootstrap.process.RecipeSite.node;
import static io.raftkv.bootstrap.process.RecipeSite.put;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of the manual that create, change and examine a cluster. */
final class ClusterRecipesIT {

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
      String first = page.take("initial-cluster");
      String own = "(dir=n|id=n|808|909|addr=127.0.0.1:700)1";
      site.start(page, first.replaceAll(own, "$13"));
      site.start(page, first.replaceAll(own, "$12"));
      site.serve(page, first);
      site.close();
      page.prepare("rm -r n1 n2 n3");

      page.split("--raft.bootstrap");
      site.serve(page, page.take("kvstore"));
      site.serve(page, page.take("kvstore"));
      site.serve(page, node(3) + JOIN);
      page.prepare(put("a", "1"));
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
      String dryRun = Recipe.of("cluster.md").getLast().command();
      page.runNext(true);
      page.prepare(dryRun.replace("--dry-run", "") + "; rm -r n1 n2");
      site.serve(page, node(3) + " --raft.bootstrap");
      site.serve(page, node(1) + " --raft.join-addr=http://127.0.0.1:8083");
      assertValue(page, 1, "a", "1");
    }
  }
}
