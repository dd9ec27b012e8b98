package io.raftkv.system.manual;

import static io.raftkv.system.manual.RecipeSite.JOIN;
import static io.raftkv.system.manual.RecipeSite.assertValue;
import static io.raftkv.system.manual.RecipeSite.node;
import static io.raftkv.system.manual.RecipeSite.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.manual.RecipeShell.Running;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the recipes of the manual that need server processes or long waits. Only {@code make
 * test-recipes} runs this class. Shell functions stand in for ssh and systemctl.
 */
final class LongRecipesIT {
  /** The recipes of the page on security that run here. */
  static final String CERTIFICATES = "make certs|openssl req";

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
  void health() throws Exception {
    try (RecipeShell page = site.open("health.md")) {
      page.prepare("mkdir backups; unset CURL_FLAGS");
      site.form(page, " --backup.to=backups");
      page.runNext(false);
      page.runNext(false);
      site.stop("n3");
      site.stop("n2");
      page.await("curl 127.0.0.1:8081/ready | grep 'n2 and n3 do not answer'");
      page.runUntil("cluster status");
      site.serve(page, node(2) + " --backup.to=backups");
      awaitLeader(page);
      page.prepare("curl -f -X POST 127.0.0.1:8081/admin/backups");
      page.await("curl 127.0.0.1:8081/ready | grep member_silent");
      page.runExcerpt("");
    }
  }

  private static void awaitLeader(RecipeShell page) throws IOException, InterruptedException {
    page.await("kvcli cluster transfer n1; kvcli cluster nodes | grep '^n1 *leader'");
  }

  @Test
  void doctor() throws Exception {
    try (RecipeShell page = site.open("tools.md").only("doctor")) {
      RecipeSite.cloneSources(page);
      page.prepare(
          """
          make certs
          cat >kvstore.yaml <<EOF
          raft: {enabled: true, node_id: n1, raft_addr: "localhost:7001",
            initial_cluster: "n1=localhost:7001,n2=localhost:7002,n3=localhost:7003"}
          tls: {enabled: true, cert_file: certs/node1-cert.pem, key_file: certs/node1-key.pem, ca_file: certs/ca-cert.pem}
          EOF
          """);
      site.serve(
          page,
          node(2)
              + " --raft.bootstrap --tls.enabled --tls.cert-file=$PWD/certs/node2-cert.pem"
              + " --tls.key-file=$PWD/certs/node2-key.pem --tls.ca-file=$PWD/certs/ca-cert.pem");
      site.serve(page, node(3) + " --raft.bootstrap");
      page.runExcerpt(".*(memory|syncs|clock|chrony| ok,).*"); // these depend on the machine
    }
  }

  @Test
  void overloadAndPerformance() throws Exception {
    try (RecipeShell page = site.open("overload.md")) {
      page.launch("exec kvstore").awaitReady();
      page.prepare(
          put("app/config/port", "8080")
              + put("app/config/host", "db1")
              + put("app/motd", "hello"));
      page.launch("while sleep 0.1; do curl 127.0.0.1:8081/keys/app/config/port; done");
      page.await("kvcli top --limit 1 | grep ' app/config/port$'");
      page.run("kvcli top", "(?s)^Load per second on node1, by cost.*CLIENT.*CONNECTION.*KEY");
      page.runNext(false);
      page.run("kvcli debug", "^Wrote 'raftkv-debug.zip'\n  node1: .*status.json");

      try (RecipeShell tuning = site.open("performance.md")) {
        tuning.replace("--ops 2000", "--ops 100");
        tuning.runNext(true);
      }
    }
  }

  @Test
  void deploymentAndOperations() throws Exception {
    try (RecipeShell page = site.open("deployment.md").without("haproxy|--add")) {
      SecureClusterRecipesIT.createCluster(site, page);
      page.prepare("cp n1/ca.pem .");
      operations();
    }
  }

  private void operations() throws IOException, InterruptedException {
    try (RecipeShell page = site.open("operations.md").without("rsync")) {
      page.prepare("unset RAFTKV_SERVER");
      page.runNext(false);
      awaitLeader(page);
      page.await("curl --cacert ca.pem https://n3.example:8080/ready | grep n1.example:8080");
      page.runNext(true);
      page.runNext(false);

      page.prepare(
          """
          kvcli put a 1; unset CURL_FLAGS
          """);
      page.replace(
          "ssh $node.example sudo systemctl restart raftkv",
          "pid=$(<$node.pid); kill $pid; tail --pid $pid -f /dev/null");
      page.run("systemctl restart", "(The cluster is healthy\\n){4}");
      page.runRest();
      assertEquals("n1\nn2\n", page.prepare("kvcli cluster nodes | grep -o '^n[0-9]'"));
      assertEquals("1", page.prepare("kvcli get a").strip());
    }
  }

  @Test
  void aStandaloneServerMoves() throws Exception {
    Programs.require("rsync", "rsync");
    try (RecipeShell page = site.open("operations.md").only("rsync")) {
      site.serve(page, "kvstore --storage.data-dir=lib/data");
      page.prepare(put("a", "1"));
      page.split("rsync");
      page.take("systemctl stop");
      site.close();
      page.replace("new.example:/var/lib/raftkv", "moved");
      page.replace("ssh new.example", "");
      page.runNext(false);
      page.replace("/var/lib/raftkv", "moved");
      page.run("verify", "\nsound\n$");
      site.serve(page, "kvstore --storage.data-dir=moved/data");
      assertValue(page, 1, "a", "1");
    }
  }

  /** Both versions are the present one. {@code ReleasedFoldersIT} has the data of earlier ones. */
  @Test
  void upgrades() throws Exception {
    try (RecipeShell page = site.open("upgrades.md")) {
      page.prepare("cp -r '%s/config' .".formatted(Distribution.FOLDER));
      ServerProcess old = page.launch("exec kvstore --config config/kvstore.yaml");
      old.awaitReady();
      page.prepare(put("a", "1") + put("a", "2") + put("a", "3"));
      page.run("raftkv doctor", "ok +settings");
      page.replace("4242", old.pid() + "");
      page.runNext(false);
      assertEquals(0, old.exitCode());
      Running upgraded = page.start("kvstore --config");
      upgraded.process().awaitReady();
      assertValue(page, 1, "a", "3");
      upgraded.kill();

      page.prepare("rm -r data; raftkv restore --from before-2.0.rkv --data-dir data");
      String shown = String.valueOf(Recipe.toRun("upgrades.md").getLast().shown());
      Path snapshot = folder.resolve(page.prepare("ls data/snapshots/*.rkv").strip());
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(snapshot));
      bytes.putShort(6, Short.parseShort(shown.replaceAll("(?s).*\\(format (\\d+).*", "$1")));
      CRC32C header = new CRC32C();
      header.update(bytes.array(), 0, 72);
      Files.write(snapshot, bytes.putInt(72, (int) header.getValue()).array());
      page.runRest();
    }
  }

  @Test
  void certificates() throws Exception {
    try (RecipeShell page = site.open("security.md").only(CERTIFICATES)) {
      int port = prepareMake(page);
      page.split("make certs");
      page.replace("java", "$JAVA_HOME/bin/java $KVSTORE_OPTS");
      Running server = page.start("--tls.enabled");
      page.await(
          "curl --cacert certs/ca-cert.pem -X PUT -d hello https://localhost:8080/keys/greeting");
      page.run("/health", "healthy");
      page.run("get greeting", "^hello");
      server.kill();
      try {
        page.run("raft-cluster", "n1 +https://127.0.0.1:" + port + "(?s).*the leader is n");
      } finally {
        page.prepare("make raft-cluster-stop");
      }

      page.runRest();
      page.prepare(
          """
          openssl x509 -req -in request.pem -CA certs/ca-cert.pem -CAkey certs/ca-key.pem -out cert.pem \\
            -extfile <(echo subjectAltName=IP:127.0.0.1)
          """);
      site.serve(
          page,
          "kvstore --storage.data-dir=signed --tls.enabled --tls.cert-file=$PWD/cert.pem --tls.key-file=$PWD/key.pem");
      page.prepare("kvcli --tls --ca-cert certs/ca-cert.pem put a 1");
    }
  }

  /** Gives {@code make raft-cluster} nine free ports in a row, and returns the first one. */
  private static int prepareMake(RecipeShell page) throws IOException, InterruptedException {
    RecipeSite.cloneSources(page);
    int first = LoopbackPort.next();
    for (int last = first; last < first + 8; ) {
      int next = LoopbackPort.next();
      first = next == last + 1 ? first : next;
      last = next;
    }
    page.prepare(
        "CLUSTER_HTTP_PORT=%d CLUSTER_GRPC_PORT=%d CLUSTER_RAFT_PORT=%d CLUSTER_OPTS=$KVSTORE_OPTS"
            .formatted(first, first + 3, first + 6));
    return first;
  }

  @Test
  void monitoring() throws Exception {
    Programs.require("prometheus", "prometheus");
    Programs.require("jq", "jq");
    try (RecipeShell page = site.open("monitoring.md")) {
      prometheus(page);
      page.replace("wiki.example", "wiki.invalid");
      page.replace("/etc/grafana", "grafana");
      page.replace("/var/lib/grafana", "grafana");
      page.prepare("mkdir -p grafana/provisioning");
      page.runUntil("X-Request-ID");
      page.prepare(
          """
          grep 'runbook_url: https://wiki.invalid/raftkv/docs/runbook.md#' deploy/monitoring/rules/*
          grep 'path: .*/dashboards/raftkv$' grafana/provisioning/dashboards/*
          ls grafana/dashboards/raftkv/*.json
          RAFTKV_OBSERVABILITY__LOG_LEVEL=debug
          """);
      page.launch(node(1) + " --raft.bootstrap >n1.log");
      page.launch(node(3) + JOIN + " >n3.log");
      page.await("curl 127.0.0.1:8083/ready");
      page.runNext(false);
      page.await("grep order-3 n1.log && grep order-3 n3.log");
      page.runNext(true);
    }
  }

  private static void prometheus(RecipeShell page) throws IOException, InterruptedException {
    int port = prepareMake(page);
    for (int n = 1; n <= 3; n++) {
      page.prepare(
          "sed -i 's/[a-z]*:808%d/127.0.0.1:%d/; s/ 15s/ 1s/' deploy/monitoring/prometheus.yml"
              .formatted(n, port + n - 1));
    }
    String web = RecipeSite.freeAddress();
    page.replace("localhost:9090", web);
    page.replace("--config.file", "--web.listen-address=" + web + " --config.file");
    page.split("raft-cluster");
    try {
      page.run("raft-cluster", "the leader is n");
      Running prometheus = page.start("--config.file");
      page.await("curl localhost:9090/api/v1/query -d 'query=sum(raftkv_ready)' | grep '\"3\"'");
      page.runNext(false);
      page.prepare("curl localhost:9090/api/v1/rules | grep ServiceDown");
      prometheus.kill();
    } finally {
      page.prepare("make raft-cluster-stop; rm -r data");
    }
  }
}
