package io.raftkv.bootstrap.process;

import static io.raftkv.bootstrap.process.RecipeSite.JOIN;
import static io.raftkv.bootstrap.process.RecipeSite.assertValue;
import static io.raftkv.bootstrap.process.RecipeSite.node;
import static io.raftkv.bootstrap.process.RecipeSite.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of the manual that save, restore, repair, encrypt and move data. */
final class DataRecipesIT {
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
  void backup() throws Exception {
    try (RecipeShell page = site.open("backup.md")) {
      page.prepare("echo " + BackupIT.SECRET + " >key.txt; mkdir backups");
      site.serve(page, "kvstore --backup.to=backups --backup.recipients=" + BackupIT.PUBLIC);
      page.await("curl 127.0.0.1:8081/admin/backups | grep rkv.age");
      page.prepare(put("app%2F40", "value 40") + put("'session?ttl=1h'", "open"));
      page.prepare("curl -X POST 127.0.0.1:8081/admin/backups");
      page.split("kvcli backup");
      page.take("age -r");
      page.prepare("raftkv restore --from monday.rkv --dry-run | grep '^2 keys'");
      for (int i = 0; i < 4; i++) {
        page.runNext(true); // the list, the drill, the dry run and the restore
      }
      site.close();
      site.serve(page, "kvstore --storage.data-dir=restored");
      assertValue(page, 1, "session", "open");
      site.close();

      page.replace("sudo -u raftkv /opt/raftkv/bin/raftkv", "raftkv");
      page.replace("s3://backups/prod", "backups");
      page.runNext(false);
      String usual = JOIN + " --raft.initial-cluster=n1=db1:7000,n2=db2:7000,n3=db3:7000";
      site.start(page, node(1) + usual + " --storage.data-dir=lib");
      site.start(page, node(2) + usual);
      site.serve(page, node(3) + usual);
      assertValue(page, 3, "session", "open");

      page.prepare("curl -X DELETE 127.0.0.1:8081/keys/app%2F40");
      page.runUntil("--initial-cluster");
      assertValue(page, 3, "app%2F40", "value 40");
      restoreShards(page);

      page.split("kvcli export");
      page.runNext(false);
      page.prepare(put("app%2F40", "a mistake"));
      page.runRest();
      assertValue(page, 4, "app%2F40", "value 40");
    }
  }

  private void restoreShards(RecipeShell page) throws IOException, InterruptedException {
    page.prepare("kvcli shard split app/");
    page.await("kvcli shard list | grep serving");
    page.prepare("rm monday.rkv; kvcli backup monday.rkv");
    site.close();
    page.prepare("rm -r lib n2 n3");
    String restore = page.take("--initial-cluster");
    String all = " --raft.initial-cluster=" + restore.replaceAll("(?s).* ", "");
    for (int n = 1; n <= 4; n++) {
      page.prepare(restore.replace("/var/lib/raftkv", "n" + n).replace("id n1", "id n" + n));
    }
    for (int n = 1; n <= 3; n++) {
      site.start(page, node(n) + all);
    }
    site.serve(page, node(4) + all);
    page.await("kvcli shard list | grep 'serving.*prefix app/'");
    assertValue(page, 4, "app%2F40", "value 40");
  }

  @Test
  void encryption() throws Exception {
    try (RecipeShell page = site.open("encryption.md")) {
      site.serve(page, "kvstore");
      page.prepare(put("a", "a secret value") + "grep -r 'a secret value' data");
      site.close();
      page.split("openssl rand");
      page.runNext(false);
      site.serve(page, page.take("kvstore"));
      assertValue(page, 1, "a", "a secret value");
      site.close();
      assertEquals("", page.prepare("grep -r 'a secret value' data || true"));
      page.prepare("(umask 077; openssl rand -base64 32 >other)");
      page.runRest();
    }
  }
}
