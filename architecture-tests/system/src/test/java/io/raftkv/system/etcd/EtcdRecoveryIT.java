package io.raftkv.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the recovery guides of etcd, Kubernetes and kubespray, and swaps the program both ways.
 * The variable {@code REFERENCE_ETCD} names etcd 3.7, beside which are etcdctl and etcdutl.
 */
final class EtcdRecoveryIT {
  private static final String ETCD = System.getenv().getOrDefault("REFERENCE_ETCD", "");
  private static final String FORCE = "--force-new-cluster";
  private static final String EXISTING = "--initial-cluster-state=existing";

  @TempDir private Path folder;
  private final List<ServerProcess> started = new ArrayList<>();
  private final List<String> login = new ArrayList<>();
  private final Member m1 = new Member("m1");
  private final Member m2 = new Member("m2");
  private final Member m3 = new Member("m3");
  private final List<Member> all = List.of(m1, m2, m3);

  private final class Member {
    final String name;
    final String clientUrl = "http://127.0.0.1:" + LoopbackPort.next();
    final String peerUrl = "http://127.0.0.1:" + LoopbackPort.next();
    final List<String> flags = new ArrayList<>();
    private final List<ServerProcess> runs = new ArrayList<>();

    Member(String name) {
      this.name = name;
    }

    Path data() {
      return folder.resolve(name);
    }

    ServerProcess process() {
      return runs.getLast();
    }

    void startEtcd() throws IOException {
      launch(new ArrayList<>(List.of(ETCD)));
    }

    void start(String... more) throws IOException {
      List<String> command = Distribution.server();
      command.add("etcd");
      launch(command, more);
    }

    private void launch(List<String> command, String... more) throws IOException {
      command.addAll(
          List.of(
              "--name=" + name,
              "--data-dir=" + data(),
              "--listen-client-urls=" + clientUrl,
              "--advertise-client-urls=" + clientUrl,
              "--listen-peer-urls=" + peerUrl));
      command.addAll(flags);
      command.addAll(List.of(more));
      runs.add(ServerProcess.run(command, Map.of()));
      started.add(process());
    }

    Member awaitLine(String text) {
      Await.until(
          ClusterProcesses.AGREEMENT,
          name + " logs " + text,
          () -> {
            assertTrue(process().isRunning(), process()::err);
            return process().err().contains(text);
          });
      return this;
    }

    Member ready() {
      return awaitLine("ready to serve client requests");
    }

    void stop() throws InterruptedException {
      var _ = process().terminate();
    }

    String ctl(String... arguments) throws IOException {
      return Shell.expect(
          Stream.of(
                  List.of(
                      ETCD + "ctl",
                      "--endpoints=" + clientUrl,
                      "--dial-timeout=20s",
                      "--command-timeout=20s"),
                  login,
                  List.of(arguments))
              .flatMap(List::stream)
              .toArray(String[]::new));
    }

    String value() throws IOException {
      return ready().ctl("get", "key", "--print-value-only");
    }

    long members() throws IOException {
      return ready().ctl("member", "list").lines().count();
    }

    List<String> memberOf(List<Member> cluster) {
      return List.of(
          "--name=" + name,
          "--initial-advertise-peer-urls=" + peerUrl,
          "--initial-cluster-token=recovery",
          "--initial-cluster="
              + cluster.stream()
                  .map(one -> one.name + "=" + one.peerUrl)
                  .collect(Collectors.joining(",")));
    }

    void save() throws IOException {
      ctl("snapshot", "save", folder.resolve("snapshot.db").toString());
    }

    /** Wipes the member, and restores the snapshot. etcdutl demands an empty folder. */
    void restore(List<String> options) throws IOException {
      Shell.expect("rm", "-rf", data().resolve("member").toString());
      Shell.expect(
          Stream.concat(
                  Stream.of(
                      ETCD + "utl",
                      "--data-dir=" + data(),
                      "snapshot",
                      "restore",
                      folder.resolve("snapshot.db").toString()),
                  options.stream())
              .toArray(String[]::new));
    }
  }

  @BeforeEach
  void needsEtcd() {
    assumeTrue(!ETCD.isEmpty(), "REFERENCE_ETCD does not name a program of etcd 3.7");
  }

  @AfterEach
  void killAll() throws Exception {
    for (ServerProcess process : started) {
      process.killHard();
      process.close();
    }
  }

  @Test
  void aSwapWaitsForEtcdAndAMajorityAndASurvivorForcesANewCluster() throws Exception {
    m3.flags.add("--wal-dir=" + folder.resolve("wal"));
    for (Member member : all) {
      member.flags.addAll(member.memberOf(all));
      member.startEtcd();
    }
    m3.ready().ctl("put", "key", "early");
    m3.stop();
    m3.start();
    m3.awaitLine("still runs etcd");
    m1.ready().ctl("put", "key", "missed");
    m1.stop();
    m1.start();
    m1.awaitLine(m2.peerUrl.replace("http://", "") + " still runs etcd");
    m3.stop();
    m1.stop(); // otherwise it may convert on m3's last answer, as soon as m2 has gone
    m2.stop();
    m1.start();
    m1.awaitLine("too few voters have answered");
    assertEquals(0, m1.process().terminate());
    m3.startEtcd();
    m2.startEtcd();
    m1.startEtcd();
    for (Member member : all) {
      assertEquals("missed", member.value());
    }
    for (Member member : all) {
      member.stop();
    }
    for (Member member : all) {
      member.start();
    }
    for (Member member : all) {
      assertEquals("missed", member.value());
    }
    m3.ctl("put", "key", "last");
    assertEquals("last", m3.value());
    for (Member member : all) {
      member.process().killHard();
    }
    m2.start();
    m3.start();
    assertTrue(m3.ready().ctl("member", "list").contains(m1.clientUrl), "the dead member's URL");
    m2.process().killHard();
    m3.process().killHard();
    assertForcesANewCluster();
  }

  @Test
  void aMemberThatIsBehindCountsAndALateOneJoins() throws Exception {
    for (Member member : all) {
      member.flags.addAll(member.memberOf(all));
      member.startEtcd();
    }
    m1.ready().ctl("put", "key", "early");
    m2.ready();
    m3.ready();
    m1.stop();
    m2.ctl("put", "key", "missed");
    assertEquals("missed", m3.value());
    m2.stop();
    m3.stop();
    m1.start();
    m1.awaitLine("too few voters have answered");
    m2.start();
    assertEquals("missed", m1.value());
    assertTrue(m2.ctl("lease", "grant", "60").contains("granted"));
    m3.start();
    assertEquals("missed", m3.value());
    assertEquals(3, m3.members());
  }

  private void assertRestoresOneAfterTheOther() throws Exception {
    m1.ctl("put", "key", "a mistake");
    for (Member member : all) {
      member.stop();
      member.restore(member.memberOf(all));
      member.start();
      if (!member.equals(m3)) {
        member.awaitLine("waits until all members of that cluster have stopped");
      }
    }
    for (Member member : all) {
      assertEquals("of RaftKV", member.value());
    }
  }

  private void assertForcesANewCluster() throws Exception {
    m3.start(FORCE);
    assertEquals(1, m3.members());
    String key = m3.ctl("get", "key", "-w", "fields").replaceAll(".*RaftTerm.*", "");
    m3.stop();
    m3.start(FORCE, EXISTING);
    assertEquals(key, m3.ready().ctl("get", "key", "-w", "fields").replaceAll(".*RaftTerm.*", ""));

    Files.move(m1.data().resolve("member"), m1.data().resolve("member.bak"));
    m3.ctl("member", "add", m1.name, "--peer-urls=" + m1.peerUrl);
    m1.start(EXISTING);
    assertEquals("last", m1.value());
    assertEquals(2, m1.members());
  }

  @Test
  void theRestoresOfEtcdAndKubesprayKeepAuthenticationAndLeadBackToEtcd() throws Exception {
    m1.flags.addAll(m1.memberOf(List.of(m1)));
    m1.startEtcd();
    m1.ready().ctl("user", "add", "root:secret");
    m1.ctl("auth", "enable");
    login.add("--user=root:secret");
    m1.ctl("put", "key", "of etcd");
    String endpoints = "--endpoints=" + m1.clientUrl;
    assertEquals(1, ToolRun.of("check-etcd", endpoints).code());
    ToolRun check = ToolRun.of("check-etcd", endpoints, "--user=root", "--password=secret");
    check.assertSucceeded();
    assertEquals(2, ToolRun.of("check-etcd", endpoints, "--", "etcd", "--name=m1").code());
    assertTrue(check.out().contains("1 key at revision 2"), check.out());
    m1.save();
    m1.stop();

    m1.flags.clear(); // etcd's guide starts the members without any initial flags
    for (Member member : all) {
      List<String> options = new ArrayList<>(member.memberOf(all));
      options.addAll(List.of("--bump-revision=1000000000", "--mark-compacted"));
      member.restore(options);
      member.start();
    }
    assertEquals("of etcd", m2.value());
    assertTrue(m2.ctl("get", "key", "-w", "json").contains("\"revision\":1000000002"));
    m3.ready().ctl("put", "key", "of RaftKV");
    assertEquals("of RaftKV", m1.value());

    m1.save();
    assertRestoresOneAfterTheOther();
    m2.process().killHard();
    m2.restore(m2.memberOf(List.of(m2)));
    m2.startEtcd();
    assertEquals("of RaftKV", m2.value());
    login.clear();
    for (Member member : List.of(m1, m2)) {
      String refusal = String.valueOf(assertThrows(IOException.class, member::value).getMessage());
      assertTrue(refusal.contains("user name is empty"), refusal);
    }
    m1.ctl("--user=root:secret", "auth", "disable"); // the rights of an admin need a quorum

    m3.process().killHard();
    m1.save(); // kubespray begins with a snapshot of the survivor
    m1.stop();
    m1.flags.addAll(m1.memberOf(List.of(m1)));
    m1.restore(m1.flags);
    m1.start(EXISTING);
    assertEquals("of RaftKV", m1.value());
  }

  @Test
  void theRestoreOfKubernetesWorksAndEtcdTakesOnlyTheOriginal() throws Exception {
    m1.flags.addAll(m1.memberOf(List.of(m1)));
    m1.start(FORCE);
    m1.ready().ctl("member", "add", m2.name, "--peer-urls=" + m2.peerUrl);
    assertTrue(Files.isDirectory(m1.data().resolve("member/wal")));
    assertTrue(Files.isDirectory(m1.data().resolve("member/snap")));
    m1.stop();
    m1.start(FORCE);
    assertEquals(1, m1.members());
    m1.ctl("put", "key", "saved");
    m1.save();
    m1.stop();

    m1.restore(List.of());
    m1.start();
    assertEquals("saved", m1.value());
    m1.ctl("put", "key", "later");
    m1.stop();
    m1.startEtcd();
    assertNotEquals(0, m1.process().exitCode());
    m1.start();
    assertEquals("later", m1.value());
    m1.stop();
    ToolRun.of("verify", "--data-dir=" + m1.data()).assertSucceeded();

    Path member = m1.data().resolve("member");
    Path away = Files.move(member, m1.data().resolve("member.raftkv"));
    Files.move(away.resolve("snap/etcd"), Files.createDirectory(member).resolve("snap"));
    Files.move(away.resolve("wal/etcd"), member.resolve("wal"));
    m1.startEtcd();
    assertEquals("saved", m1.value());
    m1.ctl("put", "key", "back in etcd");
    m1.ctl("member", "add", m2.name, "--peer-urls=" + m2.peerUrl); // which ends etcd's quorum
    m1.stop();
    m1.start(FORCE);
    assertEquals("back in etcd", m1.value());
  }
}
