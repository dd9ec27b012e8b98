package io.raftkv.system.manual;

import static io.raftkv.system.manual.RecipeSite.JOIN;
import static io.raftkv.system.manual.RecipeSite.assertValue;
import static io.raftkv.system.manual.RecipeSite.node;
import static io.raftkv.system.manual.RecipeSite.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.robothy.s3.rest.LocalS3;
import com.robothy.s3.rest.bootstrap.LocalS3Mode;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.manual.RecipeShell.Running;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the recipes of the manual that save, restore, repair, encrypt and move data. */
@ResourceLock("LocalS3") // its servers in one JVM share a static table of services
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
    Programs.require("age", "age");
    try (RecipeShell page = site.open("backup.md").only("age-keygen|s3-endpoint")) {
      backUpToS3(page);
      if (!page.prepare("age-keygen --help || true").contains("-pq")) {
        page.replace("-pq=false", ""); // as the page says for older versions
      }
      page.runRest();
    }
    try (RecipeShell page = site.open("backup.md").without("age-keygen|s3-endpoint")) {
      String recipient = page.prepare("mkdir backups; age-keygen -y key.txt").strip();
      page.replace("age1...", recipient);
      site.serve(page, "kvstore --backup.to=backups --backup.recipients=" + recipient);
      page.await("curl 127.0.0.1:8081/admin/backups | grep rkv.age");
      page.prepare(put("app%2F40", "value 40") + put("'session?ttl=1h'", "open"));
      page.prepare("curl -X POST 127.0.0.1:8081/admin/backups");
      for (int i = 0; i < 3; i++) {
        page.runNext(true); // the backup, the dry run and the restore
      }
      site.close();
      site.serve(page, page.take("kvstore"));
      page.runNext(false);
      assertValue(page, 1, "session", "open");
      site.close();

      restoreAndRecoverCluster(page);
      restoreEncryptedBackups(page);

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

  /** Restores a cluster of three nodes, loses two of them, and recovers it from the third. */
  private void restoreAndRecoverCluster(RecipeShell page) throws IOException, InterruptedException {
    page.runNext(true);
    String first = page.take("kvstore").strip();
    startCluster(page, first);
    page.await(
        "kvcli cluster transfer n1; kvcli cluster nodes | grep -cE '^(n1 +leader|n[23] +follower) +yes' | grep 3");
    page.runExcerpt("");
    page.prepare(put("later", "than the backup"));
    site.close();

    page.prepare("rm -r n2 n3");
    page.runNext(true); // the dry run
    page.runNext(true);
    startCluster(page, first);
    assertValue(page, 3, "later", "than the backup");
  }

  /** Starts n1 with this command, and n2 and n3 with their own names, folders and ports. */
  private void startCluster(RecipeShell page, String first)
      throws IOException, InterruptedException {
    site.start(page, first);
    site.start(page, first + node(2).replace("kvstore", ""));
    site.serve(page, first + node(3).replace("kvstore", ""));
    assertValue(page, 3, "session", "open");
  }

  private void restoreEncryptedBackups(RecipeShell page) throws IOException, InterruptedException {
    page.runNext(false);
    page.prepare(
        "raftkv restore --from monday.rkv.age --identity key.txt --dry-run | grep '^2 keys'");
    for (int i = 0; i < 3; i++) {
      page.runNext(true); // the list, the drill and the dry run
    }
    page.replace("sudo -u raftkv /opt/raftkv/bin/raftkv", "raftkv");
    page.replace("s3://backups/prod", "backups");
    page.runNext(false);
    site.serve(page, node(4) + " --raft.bootstrap --storage.data-dir=lib/data");
    assertValue(page, 4, "session", "open");
    site.stop("n4");
  }

  private void backUpToS3(RecipeShell page) throws IOException, InterruptedException {
    LocalS3 storage = LocalS3.builder().port(-1).mode(LocalS3Mode.IN_MEMORY).build();
    storage.start();
    try {
      String endpoint = "http://127.0.0.1:" + storage.getPort();
      page.replace("https://minio.example:9000", endpoint);
      page.prepare("curl -X PUT %s/backups".formatted(endpoint));
      site.serve(
          page,
          page.take("s3-endpoint").strip()
              + " --storage.data-dir=saved --backup.s3-region=us-east-1"
              + " --backup.s3-access-key-id=id --backup.s3-secret-access-key=secret");
      page.await("curl %s/backups | grep '<Key>prod/raftkv-.*rkv<'".formatted(endpoint));
    } finally {
      site.close();
      storage.shutdown();
    }
  }

  private void restoreShards(RecipeShell page) throws IOException, InterruptedException {
    page.prepare("kvcli shard split app/");
    page.await("kvcli shard list | grep serving");
    page.prepare("kvcli backup monday.rkv");
    site.close();
    page.prepare("rm -r lib n1 n2 n3");
    String restore = page.take("--initial-cluster");
    String all = " --raft.initial-cluster=" + restore.replaceAll("(?s).* ", "");
    for (int n = 1; n <= 4; n++) {
      page.prepare(restore.replace("/var/lib/raftkv/data", "n" + n).replace("id n1", "id n" + n));
    }
    for (int n = 1; n <= 3; n++) {
      site.start(page, node(n) + all);
    }
    site.serve(page, node(4) + all);
    page.await("kvcli shard list | grep 'serving.*prefix app/'");
    assertValue(page, 4, "app%2F40", "value 40");
  }

  @Test
  void continuousBackup() throws Exception {
    Programs.require("age", "age");
    try (RecipeShell page = site.open("continuous-backup.md")) {
      page.prepare(
          "mkdir backups; age-keygen -pq=false -o key.txt || age-keygen -o key.txt"); // before 1.3
      site.serve(
          page,
          "kvstore --backup.to=backups --backup.continuous --backup.recipients=$(age-keygen -y key.txt)");
      page.await("curl 127.0.0.1:8081/admin/backups | grep complete_at");
      page.prepare(put("a", "right") + put("b", "right"));
      String time = page.prepare("sleep 1; date -u +%FT%T.%3NZ; sleep 1").strip();
      page.prepare(put("a", "wrong"));
      page.await("raftkv export --from backups --identity key.txt --to latest | grep wrong");
      site.close();
      page.replace("2026-12-17T14:05:00Z", time);
      page.runNext(true);
      page.runNext(true);
      site.serve(page, "kvstore --storage.data-dir=restored");
      assertValue(page, 1, "a", "right");
    }
  }

  /**
   * Returns a command that fails unless a file of the running server has the text. Without {@code
   * -q}, grep would also fail if the server renamed a temporary file during the search.
   */
  private static String requireOnDisk(String text) {
    return "grep -rq '%s' data".formatted(text);
  }

  @Test
  void erasure() throws Exception {
    try (RecipeShell page = site.open("values-on-disk.md")) {
      site.serve(page, "kvstore");
      page.prepare(put("db%2Fpassword", "a leaked secret") + requireOnDisk("a leaked secret"));
      page.runRest();
      page.await(
          "curl 127.0.0.1:8081/metrics | grep '^raftkv_value_erasure_timestamp_seconds [1-9]'");
      site.close();
      assertEquals("", page.prepare("grep -r 'a leaked secret' data || true"));
    }
  }

  @Test
  void etcdReplacement() throws Exception {
    Programs.require("etcdctl", "etcd-client");
    Programs.require("etcd", "etcd-server");
    try (RecipeShell page = site.open("etcd-replacement.md")) {
      page.prepare(
          ("FLAGS='--data-dir=m1 --listen-client-urls=%1$s --advertise-client-urls=%1$s"
                  + " --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s"
                  + " --initial-cluster=default=%2$s'")
              .formatted("http://127.0.0.1:2379", "http://" + RecipeSite.freeAddress()));
      // Without the distribution, which has an etcd too.
      ServerProcess etcd = page.launch("PATH=${PATH#*:*:} exec etcd $FLAGS");
      page.await("etcdctl endpoint health");
      page.prepare("etcdctl put greeting hello");
      page.runNext(true);
      etcd.terminate();
      page.replace("bin/etcd", "etcd");
      page.start("$FLAGS");
      page.await("etcdctl endpoint health");
      page.runRest();
      page.prepare("test -d m1/member/snap/raftkv");
    }
  }

  @Test
  void encryption() throws Exception {
    try (RecipeShell page = site.open("encryption.md")) {
      site.serve(page, "kvstore");
      page.prepare(put("a", "a secret value") + requireOnDisk("a secret value"));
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

  @Test
  void configuration() throws Exception {
    try (RecipeShell page = site.open("configuration.md")) {
      page.replace(":80", "127.0.0.1:0");
      page.runRest();
    }
  }

  @Test
  void grpc() throws Exception {
    Programs.require("grpcurl", "grpcurl");
    try (RecipeShell watches = site.open("transactions-and-watches.md").only("grpcurl");
        RecipeShell page = site.open("grpc.md")) {
      site.serve(page, "kvstore");
      page.runUntil("Lease/Grant");
      Running watch = watches.start("KV/Watch");
      watch.awaitShown();
      watch.kill();
      page.runRest();
    }
  }

  @Test
  void etcd() throws Exception {
    Programs.require("etcdctl", "etcd-client");
    Programs.require("etcd", "etcd-server");
    try (RecipeShell page = site.open("etcd.md")) {
      page.replace(":2379", site.address("127.0.0.1:2379"));
      page.replace("localhost:2379", site.address("127.0.0.1:2379"));
      site.serve(page, page.take("kvstore"));
      page.replace("add root", "add root --interactive=false <<<a-long-password");
      page.replace("add ann", "add ann --interactive=false <<<a-long-password");
      page.run("auth enable", "Authentication Enabled");
      page.prepare(
          """
          etcdctl --user ann:a-long-password put app/a 1
          etcdctl --user ann:a-long-password put other 1 2>&1 | grep 'permission denied'
          curl 127.0.0.1:8081/keys/greeting 2>&1 | grep 401
          """);
      site.close();

      site.startEtcd(page);
      page.prepare(
          "etcdctl put a 1; etcdctl put b 2 --lease $(etcdctl lease grant 600 | cut -d' ' -f2)");
      site.serve(page, "kvstore --storage.data-dir=moved");
      page.replace("485 keys", "2 keys");
      page.replace("them: 2", "them: 1");
      page.replace("486 keys", "3 keys");
      Running copy = page.start("--from-etcd");
      copy.awaitShown();
      page.prepare("etcdctl put c 3; etcdctl snapshot save snapshot.db");
      page.await("curl 127.0.0.1:8081/keys/c");
      copy.kill();
      page.runRest();
    }
  }

  @Test
  void tools() throws Exception {
    Programs.require("etcdctl", "etcd-client");
    Programs.require("etcd", "etcd-server");
    try (RecipeShell page = site.open("tools.md").without("doctor")) {
      String snapshot = "curl -X POST 127.0.0.1:8081/admin/snapshot\n";
      site.serve(page, node(2) + " --raft.bootstrap");
      page.prepare((put("a", "1") + snapshot + put("b", "2")).replace("8081", "8082"));
      site.close();
      page.prepare("mkdir lib; cp -r n2 lib/data");
      page.runNext(false);
      site.serve(page, node(2) + " --raft.bootstrap --storage.data-dir=lib/data");
      assertValue(page, 2, "b", "2");
      site.close();

      site.serve(page, "kvstore");
      String five = "for i in %s; do " + put("config/$i", "value $i") + "done\n" + snapshot;
      page.prepare(five.formatted("{1..5}") + five.formatted("{6..10}"));
      page.prepare(
          """
          curl 127.0.0.1:8081/batch -d '{"operations":[{"op":"put","key":"a","value":"1"},{"op":"put","key":"b","value":"2"}]}'
          curl -X DELETE 127.0.0.1:8081/keys/config/2
          """);
      site.close();
      page.prepare(
          """
          cp -r data sound
          damage() { printf '?' | dd of=$1 bs=1 seek=$2 conv=notrunc; }
          damage data/snapshots/*05.rkv 100
          damage data/wal/*01.log $(grep -abo 'value 6' data/wal/*01.log | cut -d: -f1)
          """);
      page.runNext(true); // verify
      page.run("raftkv restore", "Restored 10 keys");
      page.prepare("rm -r data; mv sound data");
      site.startEtcd(page);
      page.run("check-etcd", "damage in the members' files\nThe swap will work");
      page.runNext(true); // dump
      page.runUntil("--dry-run");
      page.runNext(true);
      recoverShards(page);
    }
  }

  /** Makes a cluster with a shard from the migrated folder, and loses one of its nodes. */
  private void recoverShards(RecipeShell page) throws IOException, InterruptedException {
    page.prepare("mkdir n1; mv data n1");
    site.serve(page, node(1) + " --raft.bootstrap --storage.data-dir=n1/data");
    site.serve(page, node(3) + JOIN);
    site.serve(page, node(4) + JOIN + " --storage.data-dir=n4/data");
    page.prepare("curl 127.0.0.1:8081/cluster/shards -d '{\"prefix\":\"config/\"}'");
    page.await("curl 127.0.0.1:8081/cluster/shards | grep serving");
    site.close();
    page.runRest();
    page.prepare("raftkv restore --from rescued.rkv --data-dir rescued");
    site.serve(page, "kvstore --storage.data-dir=rescued");
    assertValue(page, 1, "config/10", "value 10");
    assertValue(page, 1, "b", "2");
  }
}
