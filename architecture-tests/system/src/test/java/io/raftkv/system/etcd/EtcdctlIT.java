package io.raftkv.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests etcdctl while the leader is killed. Commands that run for long must go on at another node.
 */
final class EtcdctlIT {
  private static final Pattern GRANTED = Pattern.compile("lease (\\w+) granted");
  private static final Pattern RENEWED = Pattern.compile("keepalived");
  private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
  private static final Pattern MEMBER = Pattern.compile("\"member_id\":(\\d+)");
  private static final Pattern KEY = Pattern.compile("\"key\":\"([^\"]+)\"");
  private static final Pattern LAST_KEY = Pattern.compile("\"dy8z\""); // w/3 in Base64
  private static final Pattern LOCKED = Pattern.compile("^job/");
  private static final Pattern FIRST = Pattern.compile("^first$");
  private static final Pattern SECOND = Pattern.compile("^second$");

  @RegisterExtension final Clusters clusters = Clusters.inProcess();
  @TempDir Path folder;

  @BeforeEach
  void findEtcdctl() {
    Programs.require("etcdctl", "etcd-client");
  }

  @Test
  void goesOnAfterTheLossOfTheLeader() throws IOException {
    losesTheLeader(EtcdNodes.start(clusters, null));
  }

  @Test
  void goesOnWithTlsAndACertificate() throws IOException {
    losesTheLeader(EtcdNodes.start(clusters, new ClusterTls(folder)));
  }

  private void losesTheLeader(EtcdNodes nodes) throws IOException {
    try (Etcdctl etcdctl = new Etcdctl(nodes, folder)) {
      checkMembers(etcdctl);
      checkTransactionAndSnapshot(etcdctl, nodes);
      String lease = found(GRANTED, etcdctl.run("lease", "grant", "10"));
      etcdctl.run("put", "leased", "x", "--lease=" + lease);
      Etcdctl.Command renewals = etcdctl.start("lease", "keep-alive", lease);
      Etcdctl.Command owner = etcdctl.start("lock", "job");
      owner.await(LOCKED, 1);
      Etcdctl.Command transferTarget = etcdctl.start("lock", "job");
      Etcdctl.Command chair = etcdctl.start("elect", "chair", "first");
      chair.await(FIRST, 1);
      Etcdctl.Command successor = etcdctl.start("elect", "chair", "second");
      String begin = found(REVISION, etcdctl.run("put", "w/0", "x", "-w=json"));
      Etcdctl.Command watch = etcdctl.start("watch", "--prefix", "w/", "-w=json", "--rev=" + begin);
      renewals.await(RENEWED, 1);

      killServing(watch, etcdctl, nodes.cluster());
      for (String key : List.of("w/1", "w/2", "w/3")) {
        Await.until(ClusterProcesses.AGREEMENT, "a write", () -> createOnce(etcdctl, key));
      }
      watch.await(LAST_KEY, 1); // a line may have several events

      assertEquals(
          List.of("w/0", "w/1", "w/2", "w/3"),
          KEY.matcher(String.join("", watch.lines(KEY)))
              .results()
              .map(event -> key(event.group()))
              .toList());
      renewals.await(RENEWED, renewals.lines(RENEWED).size() + 2);
      assertEquals("x", etcdctl.run("get", "leased", "--print-value-only"));
      assertEquals(List.of(), transferTarget.lines(LOCKED));
      owner.interrupt();
      transferTarget.await(LOCKED, 1);
      assertEquals(List.of(), successor.lines(SECOND));
      chair.interrupt();
      successor.await(SECOND, 1);
    }
  }

  /** Returns whether the key exists now. A repeated attempt causes no second event. */
  private static boolean createOnce(Etcdctl etcdctl, String key) throws IOException {
    return etcdctl
            .runWith("ver(\"%s\") = \"0\"\n\nput %s x\n\n\n".formatted(key, key), "txn")
            .exitCode()
        == 0;
  }

  private static String found(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    assertTrue(matcher.find(), text);
    return matcher.group(1);
  }

  private static String key(String line) {
    return new String(Base64.getDecoder().decode(found(KEY, line)), UTF_8);
  }

  private static void checkMembers(Etcdctl etcdctl) throws IOException {
    assertEquals(3, etcdctl.run("member", "list").lines().count());
    List<String> status = etcdctl.run("endpoint", "status", "--cluster").lines().toList();
    assertEquals(3, status.size(), status::toString);
    assertEquals(1, status.stream().filter(line -> line.contains(", true, ")).count());
    String health = etcdctl.run("endpoint", "health", "--cluster");
    assertEquals(3, health.lines().filter(line -> line.contains(" is healthy")).count(), health);
  }

  private void checkTransactionAndSnapshot(Etcdctl etcdctl, EtcdNodes nodes) throws IOException {
    assertEquals("OK", etcdctl.run("put", "a", "1"));
    String transaction = "value(\"a\") = \"1\"\n\nput b 2\nget b\n\ndel a\n\n";
    assertEquals(
        "SUCCESS\n\nOK\n\nb\n2", etcdctl.runWith(transaction, "txn").output(), "the transaction");
    String file = folder.resolve("saved.db").toString();
    etcdctl.runAt(nodes.cluster().nodes().subList(0, 1), "snapshot", "save", file);
    Path restored = folder.resolve("restored");
    // Since 3.6, only etcdutl restores.
    String tool =
        etcdctl.run("version").matches("(?s)etcdctl version: 3\\.[45]\\..*")
            ? "etcdctl"
            : "etcdutl";
    Shell.expect(
        tool, "snapshot", "restore", file, "--data-dir=" + restored); // checks the file's hash
    assertTrue(Files.exists(restored.resolve("member/snap/db")));
  }

  /** Lets the node lead that serves the watch, and kills the node. */
  private static void killServing(Etcdctl.Command watch, Etcdctl etcdctl, ClusterProcesses cluster)
      throws IOException {
    String id =
        Long.toHexString(Long.parseUnsignedLong(found(MEMBER, watch.await(KEY, 1).getFirst())));
    String member =
        etcdctl
            .run("member", "list")
            .lines()
            .filter(line -> line.startsWith(id))
            .findFirst()
            .orElseThrow();
    ClusterNode serving = cluster.node(member.split(", ", -1)[2]);
    ClusterNode leader = cluster.awaitLeader();
    if (leader != serving) {
      etcdctl.runAt(List.of(leader), "move-leader", id);
      Await.until(
          ClusterProcesses.AGREEMENT, serving + " leads", () -> cluster.awaitLeader() == serving);
    }
    serving.kill();
  }
}
