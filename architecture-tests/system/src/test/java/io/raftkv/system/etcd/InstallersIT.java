package io.raftkv.system.etcd;

import static io.raftkv.system.etcd.InstallerHosts.TIMEOUT;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.etcd.InstallerHosts.Host;
import io.raftkv.system.etcd.InstallerHosts.Member;
import io.raftkv.system.etcd.InstallerHosts.Program;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.harness.Shell;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Repeats the flags and calls of installers, with etcd and with RaftKV. Flags that etcd 3.7 has
 * renamed have their new names. etcdctl stands in for the client library.
 */
@ParameterizedClass
@EnumSource(Program.class)
@Execution(ExecutionMode.CONCURRENT)
final class InstallersIT {
  private static final String COMMON_FLAGS =
      """
      --name={name} --data-dir={data} --watch-progress-notify-interval=5s
      --listen-client-urls={local-client},{client} --advertise-client-urls={client}
      --cert-file={folder}/member.crt --key-file={folder}/member.key
      --trusted-ca-file={folder}/ca.crt --client-cert-auth=true
      --peer-cert-file={folder}/member.crt --peer-key-file={folder}/member.key
      --peer-trusted-ca-file={folder}/ca.crt --peer-client-cert-auth=true
      """;
  private static final String KUBEADM =
      COMMON_FLAGS
          + """
          --listen-peer-urls={peer} --listen-metrics-urls={metrics}
          --snapshot-count=10000 --feature-gates=InitialCorruptCheck=true
          """;

  // Talos listens on all interfaces, so its first address is none that peers can call.
  private static final String TALOS =
      COMMON_FLAGS
          + """
          --listen-peer-urls={local-peer},{peer} --auto-tls=false --peer-auto-tls=false
          --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
          ETCD_CIPHER_SUITES=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,\
          TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305
          """;
  private static final String ALONE =
      "--initial-advertise-peer-urls={peer} --initial-cluster={name}={peer}";
  private static final String JOINING =
      "--initial-advertise-peer-urls={peer} --initial-cluster-state=existing --initial-cluster=";
  private static final String COMMON_VARIABLES =
      """
      ETCD_NAME={name} ETCD_DATA_DIR={data} ETCD_LOG_LEVEL=info
      ETCD_LISTEN_CLIENT_URLS={client},{local-client} ETCD_ADVERTISE_CLIENT_URLS={client}
      ETCD_LISTEN_PEER_URLS={peer} ETCD_INITIAL_ADVERTISE_PEER_URLS={peer}
      """;
  private static final String KUBESPRAY =
      COMMON_VARIABLES
          + """
          ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd ETCD_METRICS=basic ETCD_PROXY=off
          ETCD_ELECTION_TIMEOUT=5000 ETCD_HEARTBEAT_INTERVAL=250 ETCD_AUTO_COMPACTION_RETENTION=8
          ETCD_SNAPSHOT_COUNT=100000 ETCD_MAX_SNAPSHOTS=5 ETCD_MAX_WALS=5
          ETCD_QUOTA_BACKEND_BYTES=2147483648 ETCD_MAX_REQUEST_BYTES=1572864
          ETCD_CERT_FILE={folder}/member.crt ETCD_KEY_FILE={folder}/member.key
          ETCD_TRUSTED_CA_FILE={folder}/ca.crt ETCD_CLIENT_CERT_AUTH=true
          ETCD_PEER_CERT_FILE={folder}/member.crt ETCD_PEER_KEY_FILE={folder}/member.key
          ETCD_PEER_TRUSTED_CA_FILE={folder}/ca.crt ETCD_PEER_CLIENT_CERT_AUTH=True
          ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True
          ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s
          """;
  private static final String SYSTEMD =
      """
      import socket, sys
      listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
      listener.bind(sys.argv[1])
      print(listener.recv(100).decode())
      """;
  private static final String BITNAMI =
      COMMON_VARIABLES
          + """
          ETCD_INITIAL_CLUSTER_TOKEN=etcd-cluster-k8s ETCD_ON_K8S=yes ETCD_ROOT_PASSWORD=secret
          ETCD_AUTH_TOKEN=jwt,priv-key={folder}/member.key,sign-method=RS256,ttl=10m
          ETCD_AUTO_TLS=false ETCD_PEER_AUTO_TLS=false ETCD_CLIENT_CERT_AUTH=false
          ETCD_CERT_FILE= ETCD_KEY_FILE= ETCD_TRUSTED_CA_FILE= ETCD_CONF_FILE={folder}/etcd.yaml
          ETCD_DISASTER_RECOVERY=no ETCD_NEW_MEMBERS_ENV_FILE={data}/new_member_envs
          """;
  private static final String RKE2 =
      """
      data-dir: {data}
      listen-client-urls: {local-client},{client}
      listen-peer-urls: {local-peer},{peer}
      listen-metrics-urls: {metrics}
      advertise-client-urls: {client}
      client-transport-security:
        cert-file: {folder}/member.crt
        key-file: {folder}/member.key
        trusted-ca-file: {folder}/ca.crt
        client-cert-auth: true
      peer-transport-security:
        cert-file: {folder}/peer.crt
        key-file: {folder}/peer.key
        trusted-ca-file: {folder}/peer-ca.crt
        client-cert-auth: true
      socket-options: {reuse-address: true, reuse-port: true}
      election-timeout: 5000
      heartbeat-interval: 500
      snapshot-count: 10000
      logger: zap
      log-outputs: [stderr]
      experimental-initial-corrupt-check: true
      experimental-watch-progress-notify-interval: 5000000000
      """;
  private static final String READ = "get key --print-value-only";

  private final Program program;
  private InstallerHosts hosts;

  @RegisterExtension
  final TestExecutionExceptionHandler logs =
      (_, failure) -> {
        printLogs();
        throw failure;
      };

  InstallersIT(Program program) {
    this.program = program;
  }

  @BeforeEach
  void createHosts(@TempDir Path folder) throws IOException {
    hosts = new InstallerHosts(program, folder);
  }

  @AfterEach
  void stopHosts() throws IOException {
    hosts.close();
  }

  private void printLogs() {
    System.err.println(hosts.logs());
  }

  @Test
  void envtest() throws Exception {
    Host host = hosts.add("default", "http");
    assertPrints(host.start("--help"), "(?m)^\\s*--unsafe-no-fsync\\b");
    ServerProcess server =
        host.start(
            """
            --data-dir={data} --listen-client-urls={client} --advertise-client-urls={client}
            --listen-peer-urls=http://localhost:0 --unsafe-no-fsync=true
            """);
    host.awaitProbe("{client}/health");
    assertEquals("2", host.field("put key value", "Revision"));
    server.terminate();
  }

  @Test
  void kubeadm() throws Exception {
    Host first = hosts.add("cp1.example.com", "https");
    Host second = hosts.add("cp2.example.com", "https");
    first.start(KUBEADM + ALONE);
    first.awaitProbe("{metrics}/readyz");
    first.ctl("put key value");

    String id = addLearner(first, second);
    ServerProcess joined = second.start(KUBEADM + JOINING + cluster(first, second));
    promote(first, second, id);

    joined.terminate();
    Await.until(TIMEOUT, "no quorum, not ready", () -> first.probe("{metrics}/readyz") == 503);
    assertEquals(200, first.probe("{metrics}/livez"));
    assertEquals(200, first.probe("{metrics}/health?exclude=NOSPACE&serializable=true"));
    second.start(KUBEADM + ALONE); // an upgrade gives each member the manifest of a first member
    second.awaitProbe("{metrics}/readyz");
    assertVoter(first, second, id);

    first.retry("member remove " + id);
    assertEquals(List.of(first.find(first)), first.members());
    first.retry("put key alone");
  }

  @Test
  void kubespray() throws Exception {
    Programs.require("python3", "python3");
    Host first = hosts.add("etcd1", "https");
    Host second = hosts.add("etcd2", "https");
    Host third = hosts.add("etcd3", "https");
    assertPrints(first.start("--version"), "etcd Version: 3\\.7\\.\\d+\n");
    String initial = KUBESPRAY + "ETCD_INITIAL_CLUSTER_STATE=new ETCD_INITIAL_CLUSTER=";
    String existing = initial.replace("=new", "=existing");
    ServerProcess server = first.start(initial + cluster(first, second));
    startAsUnit(second, initial + cluster(first, second));
    first.retry("endpoint --cluster status");
    first.retry("endpoint --cluster health");
    first.ctl("put key value");

    String add = "member add etcd3 --peer-urls=" + third.peer;
    first.retry(add);
    String id = first.find(third).id();
    startAsUnit(third, existing + cluster(first, second, third));
    assertVoter(first, third, id);
    Await.until(
        TIMEOUT,
        "a repeated play learns that the member exists",
        () -> first.tryCtl(add).output().contains("Peer URLs already exists"));
    first.retry("member remove " + first.find(second).id());

    first.retry("snapshot save {folder}/snapshot.db");
    server.terminate();
    startAsUnit(first, existing + cluster(first, third));
    first.awaitProbe("{client}/health");
    assertEquals(2, first.retry("endpoint --cluster health").split("is healthy", -1).length - 1);
    assertEquals("value", first.ctl(READ));
    assertTrue(Files.isDirectory(first.data.resolve("member")));
  }

  /** Starts a member as systemd starts a unit of the type notify. */
  private static void startAsUnit(Host host, String variables) throws Exception {
    String socket = host.fill("{folder}/{name}.socket");
    try (ServerProcess systemd =
        ServerProcess.run(List.of("python3", "-c", SYSTEMD, socket), Map.of())) {
      Await.until(TIMEOUT, "the socket exists", () -> Files.exists(Path.of(socket)));
      host.start(variables + " NOTIFY_SOCKET=" + socket);
      assertPrints(systemd, "READY=1");
    }
  }

  @Test
  void talos() throws Exception {
    Host first = hosts.add("talos-1", "https");
    Host second = hosts.add("talos-2", "https");
    ServerProcess leaving = first.start(TALOS + ALONE);
    first.retry("get health");
    first.ctl("put key value");
    String id = addLearner(first, second);
    ServerProcess joined = second.start(TALOS + JOINING + cluster(first, second));
    promote(first, second, id);

    joined.terminate();
    second.start(TALOS); // a member with data gets none of the initial flags
    second.retry("get health");
    assertVoter(first, second, id);
    assertEquals(id, second.field("alarm list", "MemberID"));

    // A reset gives up the leadership, leaves the cluster, and joins under the same name.
    String oldId = first.field("alarm list", "MemberID");
    if (first.status("Leader").equals(oldId)) {
      first.ctl("move-leader " + id);
    }
    Await.until(TIMEOUT, "the other member leads", () -> second.status("Leader").equals(id));
    second.retry("member remove " + oldId);
    leaving.terminate();
    first.wipe();
    String newId = addLearner(second, first);
    assertNotEquals(oldId, newId);
    first.start(TALOS + JOINING + cluster(first, second));
    promote(second, first, newId);
  }

  @Test
  void k3sAndRke2() throws Exception {
    Host first = hosts.add("server1-0a1b2c3d", "https");
    Host second = hosts.add("server2-4e5f6a7b", "https");
    String alone = "initial-advertise-peer-urls: {peer}\ninitial-cluster: ";
    ServerProcess survivor = startByFile(first, first.name, alone + cluster(first));
    first.retry("put key value");
    first.ctl("defrag");
    assertEquals("", first.ctl("alarm list"));
    assertEquals(first.status("MemberID"), first.status("Leader"));

    String id = addLearner(first, second);
    String joining = "initial-cluster-state: existing\ninitial-cluster: " + cluster(first, second);
    ServerProcess lost = startByFile(second, second.name, joining);
    Await.until(TIMEOUT, "a learner", () -> second.status("IsLearner").equals("true"));
    long applied = Long.parseLong(second.status("RaftAppliedIndex"));
    first.ctl("put k3s/etcd/learnerProgress " + applied);
    Await.until(
        TIMEOUT, "progress", () -> Long.parseLong(second.status("RaftAppliedIndex")) > applied);
    promote(first, second, id);
    assertTrue(Files.isDirectory(second.data.resolve("member/wal")), "it would join again");

    lost.killHard();
    survivor.killHard();
    String name = "server1-8c9d0e1f"; // --cluster-reset draws a new name
    ServerProcess reset =
        startByFile(first, name, alone + name + "={peer}\nforce-new-cluster: true");
    first.retry("put k3s/apiaddresses none");
    Member only = new Member(first.status("MemberID"), name, first.peer, first.client, false);
    Await.until(TIMEOUT, "only " + only, () -> first.members().equals(List.of(only)));
    assertEquals(name, Files.readString(first.data.resolve("name")));
    reset.terminate();
    startByFile(first, name, "");
    assertEquals("value", first.retry(READ));
    assertEquals(List.of(only), first.members());
  }

  /** Starts a member as RKE2 does, which keeps two files of its own in the data directory. */
  private static ServerProcess startByFile(Host host, String name, String more) throws IOException {
    String own =
        "name: %s\nlisten-client-http-urls: https://127.0.0.1:%d\n"
            .formatted(name, LoopbackPort.next());
    Files.writeString(host.data.resolve("name"), name);
    Files.writeString(host.data.resolve("config"), host.fill(RKE2 + own + more));
    ServerProcess server = host.start("--config-file={data}/config");
    host.awaitProbe("{metrics}/health?serializable=true");
    return server;
  }

  @Test
  void bitnami() throws Exception {
    Host first = hosts.add("etcd-0", "http");
    Host second = hosts.add("etcd-1", "http");
    Host third = hosts.add("etcd-2", "http");
    String variables = BITNAMI + "ETCD_INITIAL_CLUSTER=" + cluster(first, second, third);
    first.start(variables);
    second.start(variables);
    ServerProcess server = third.start(variables);
    third.retry("put key value");
    String id = first.find(third).id();
    first.ctl("user add root:secret");
    first.ctl("user grant-role root root");
    first.ctl("auth enable");
    assertTrue(third.retry("auth status").contains("Authentication Status: true"));
    String root = "--user=root:secret ";

    // The scripts find the server by the beginning of its command line.
    assertTrue(Files.readString(Path.of("/proc/" + server.pid(), "cmdline")).startsWith("etcd"));
    server.terminate();
    Shell.expect("chmod", "-R", "700", third.data.toString());
    assertTrue(logSaysMember(third.start(variables)));
    first.retry(root + "member remove " + id);
    assertFalse(logSaysMember(third.start(variables)));
    assertFalse(logSaysMember(third.start(variables)), "once it knows of its removal");

    third.wipe();
    String added =
        first
            .retry(root + "member add etcd-2 --peer-urls=" + third.peer)
            .lines()
            .filter(line -> line.startsWith("ETCD_"))
            .collect(joining("\n"));
    Files.writeString(third.data.resolve("new_member_envs"), added);
    third.start(BITNAMI + added.replace("\"", ""));
    third.awaitProbe("{client}/livez");
    third.retry(root + "endpoint health");
    third.retry(root + "endpoint status --cluster");
    assertEquals("value", third.ctl(root + READ));
    assertTrue(Files.isDirectory(third.data.resolve("member/snap")));
  }

  /** Judges a trial start as Bitnami's scripts do. They wipe a node that is no member. */
  private static boolean logSaysMember(ServerProcess server) throws InterruptedException {
    String member = "established TCP streaming connection with remote peer";
    Pattern stranger =
        Pattern.compile(
            "the member has been permanently removed from the cluster|ID mismatch|\"fatal\"");
    Await.until(
        TIMEOUT,
        "the log says whether the node is a member",
        () -> server.err().contains(member) || stranger.matcher(server.err()).find());
    server.terminate();
    return !stranger.matcher(server.err()).find();
  }

  private static String cluster(Host... members) {
    return Stream.of(members).map(host -> host.fill("{name}={peer}")).collect(joining(","));
  }

  /** Adds a learner, and returns its id. An empty name tells installers that it has not started. */
  private static String addLearner(Host at, Host joining) throws IOException {
    at.retry("member add " + joining.name + " --learner --peer-urls=" + joining.peer);
    Member added = at.find(joining);
    assertEquals(new Member(added.id(), "", joining.peer, "", true), added);
    String early = at.tryCtl("member promote " + added.id()).output();
    assertTrue(early.contains("in sync with leader"), early);
    return added.id();
  }

  private static void promote(Host at, Host learner, String id) throws IOException {
    learner.retry("endpoint status");
    at.retry("member promote " + id);
    assertVoter(at, learner, id);
  }

  private static void assertVoter(Host at, Host host, String id) throws IOException {
    host.retry("endpoint health");
    assertEquals("value", host.ctl(READ));
    Member expected = new Member(id, host.name, host.peer, host.client, false);
    Await.until(TIMEOUT, expected + " is listed", () -> at.find(host).equals(expected));
    assertEquals(expected, host.find(host));
    assertEquals(id, host.status("MemberID"));
    assertEquals(at.status("ClusterID"), host.status("ClusterID"));
    assertEquals("false", host.status("IsLearner"));
    assertEquals("[]", host.status("Errors"));
  }

  private static void assertPrints(ServerProcess process, String pattern) throws Exception {
    assertEquals(0, process.exitCode(), process::err);
    assertTrue(Pattern.compile(pattern).matcher(process.out()).find(), process::out);
  }
}
