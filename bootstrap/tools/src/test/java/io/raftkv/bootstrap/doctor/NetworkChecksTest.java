package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks of ports, peers and clocks. */
final class NetworkChecksTest {
  private static final ListeningProcesses.Owner OTHER = new ListeningProcesses.Owner(42, "other");

  /** Running nodes with fixed responses. */
  private record FixedRunningNodes(boolean runs, List<Node> others) implements RunningNodes {
    @Override
    public Optional<Node> here() {
      return runs ? Optional.of(new Node("here", Duration.ZERO, List.of())) : Optional.empty();
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static Configuration withPort(int port, String... more) {
    String[] flags = new String[more.length + 2];
    System.arraycopy(more, 0, flags, 2, more.length);
    flags[0] = "--server.http-addr=127.0.0.1:" + port;
    flags[1] = "--server.enable-grpc=false";
    return Checked.configuration(flags);
  }

  private static PortsCheck ports(
      Configuration configuration,
      boolean runs,
      IntFunction<Optional<ListeningProcesses.Owner>> listening) {
    return new PortsCheck(
        configuration, new FixedRunningNodes(runs, List.of()), InetAddress::getByName, listening);
  }

  @Test
  void settingsThatRunningMembersDoNotTellAreNotFine() {
    var running = List.of(new RunningNodes.Node("n2:8080", Duration.ZERO, List.of()));
    Configuration own = Checked.configuration();
    Check beside = new SharedSettingsCheck(own, new FixedRunningNodes(false, running));
    Check alone = new SharedSettingsCheck(own, new FixedRunningNodes(false, List.of()));
    assertEquals(Finding.Level.WARN, beside.check().getFirst().level());
    assertEquals(Finding.Level.OK, alone.check().getFirst().level());
  }

  @Test
  void aUsedPortIsAFailureUnlessOurServerUsesIt() throws IOException {
    try (ServerSocket taken = listen()) {
      Configuration configuration = withPort(taken.getLocalPort());
      List<Finding> findings = ports(configuration, false, _ -> Optional.of(OTHER)).check();
      assertEquals("FAIL server.http_addr", Checked.brief(findings));
      assertTrue(findings.getFirst().text().endsWith("is taken by other (process 42)"));
      assertEquals(
          "FAIL server.http_addr",
          Checked.brief(ports(configuration, false, _ -> Optional.empty()).check()));
      assertEquals(
          "OK server.http_addr",
          Checked.brief(ports(configuration, true, _ -> Optional.of(OTHER)).check()));
    }
  }

  @Test
  void theCheckLeavesAFreePortFree() throws IOException {
    int port = LoopbackPort.next();
    PortsCheck check = ports(withPort(port), false, ListeningProcesses::at);
    assertEquals("OK server.http_addr", Checked.brief(check.check()));
    assertEquals("OK server.http_addr", Checked.brief(check.check()));
  }

  @Test
  void aHostNameThatMeansLoopbackIsAWarning() {
    Configuration named =
        Checked.configuration("--server.http-addr=n1.example:0", "--server.grpc-addr=localhost:0");
    List<Finding> findings =
        new PortsCheck(
                named,
                new FixedRunningNodes(false, List.of()),
                _ -> InetAddress.getLoopbackAddress(),
                _ -> Optional.empty())
            .check();
    assertEquals(
        "OK server.http_addr, WARN server.http_addr, OK server.grpc_addr",
        Checked.brief(findings),
        findings::toString);
    assertTrue(findings.get(1).text().startsWith("n1.example is 127.0.0.1 on this machine"));
  }

  @Test
  void theListeningProcessIsFoundIfTheSystemNamesIt() throws IOException {
    try (ServerSocket taken = listen()) {
      ListeningProcesses.at(taken.getLocalPort())
          .ifPresent(found -> assertEquals(ProcessHandle.current().pid(), found.id()));
    }
  }

  @Test
  void aPeerThatOnlyTheSystemAnswersForIsAFailure() throws IOException {
    try (ServerSocket stopped = listen()) {
      Configuration configuration =
          withPort(
              0,
              "--raft.enabled",
              "--raft.initial-cluster=node1=localhost:7000,n2=127.0.0.1:" + stopped.getLocalPort());
      List<Finding> findings =
          new PeersCheck(
                  configuration, new FixedRunningNodes(false, List.of()), Duration.ofMillis(50))
              .check();
      assertEquals("FAIL peer n2", Checked.brief(findings));
      assertTrue(findings.getFirst().text().contains("accepts connections, but did not answer"));
    }
  }

  @Test
  void unreachablePeersAreAWarning() throws IOException {
    try (ServerSocket peer = listen()) {
      Thread.startVirtualThread(
          new FutureTask<>(
              () -> {
                try (Socket connection = peer.accept()) {
                  return connection.getInputStream().read();
                }
              }));
      Configuration configuration =
          withPort(
              0,
              "--raft.enabled",
              "--raft.initial-cluster=node1=localhost:7000,n2=127.0.0.1:"
                  + peer.getLocalPort()
                  + ",n3=127.0.0.1:"
                  + LoopbackPort.next());
      List<Finding> findings =
          new PeersCheck(configuration, new FixedRunningNodes(false, List.of())).check();
      assertEquals("OK peer n2, WARN peer n3", Checked.brief(findings), findings::toString);
    }
  }

  @Test
  void aPeerWithASlowHandshakeIsReached(@TempDir Path folder) throws Exception {
    TestCa ca = TestCa.named("ca");
    ca.issue(CertificateSpec.node("node1"))
        .write(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    Files.writeString(folder.resolve("ca.pem"), ca.text());
    try (ServerSocket peer =
        ca.context(ca.issue(CertificateSpec.node("n2")))
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      FutureTask<Integer> answer =
          new FutureTask<>(
              () -> {
                try (Socket connection = peer.accept()) {
                  return connection.getInputStream().read();
                }
              });
      CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS, Thread::startVirtualThread)
          .execute(answer);
      Configuration configuration =
          withPort(
              0,
              "--raft.enabled",
              "--raft.initial-cluster=node1=localhost:7000,n2=127.0.0.1:" + peer.getLocalPort(),
              "--tls.enabled",
              "--tls.cert-file=" + folder.resolve("cert.pem"),
              "--tls.key-file=" + folder.resolve("key.pem"),
              "--tls.ca-file=" + folder.resolve("ca.pem"));
      List<Finding> findings =
          new PeersCheck(configuration, new FixedRunningNodes(false, List.of())).check();
      assertTrue(findings.getFirst().text().contains("answers over TLS"), findings::toString);
    }
  }

  @Test
  void clocksMayDifferByTwoSeconds() {
    List<RunningNodes.Node> others =
        List.of(
            new RunningNodes.Node("a:1", Duration.ofMillis(-1_900), List.of()),
            new RunningNodes.Node("b:1", Duration.ofSeconds(70), List.of()),
            new RunningNodes.Node("c:1", Duration.ofSeconds(-3), List.of()));
    List<Finding> findings =
        new ClockCheck(withPort(0), new FixedRunningNodes(false, others)).check();
    assertEquals("OK clock, WARN clock, WARN clock", Checked.brief(findings));
    assertTrue(findings.get(1).text().startsWith("70 s behind that of b:1"));
    assertTrue(findings.get(2).text().startsWith("3 s ahead of that of c:1"));
  }

  @Test
  void alarmsOfRunningNodesAreWarnings() {
    List<RunningNodes.Node> others =
        List.of(
            new RunningNodes.Node("b:1", Duration.ZERO, List.of("store_full", "later")),
            new RunningNodes.Node("c:1", Duration.ZERO, List.of()),
            new RunningNodes.Node("here", Duration.ZERO, List.of()));
    List<Finding> findings = new AlarmsCheck(new FixedRunningNodes(true, others)).check();
    assertEquals("OK alarms, WARN alarms, OK alarms", Checked.brief(findings));
    assertEquals("b:1 says: the store is full; later", findings.get(1).text());
    assertEquals(
        "OK alarms",
        Checked.brief(new AlarmsCheck(new FixedRunningNodes(false, List.of())).check()));
  }

  @Test
  void anUnsynchronisedClockIsAWarningOnlyInACluster() {
    FixedRunningNodes nobody = new FixedRunningNodes(false, List.of());
    assertEquals(Finding.Level.OK, new ClockCheck(withPort(0), nobody).alone(false).level());
    ClockCheck inCluster = new ClockCheck(withPort(0, "--raft.enabled"), nobody);
    assertEquals(Finding.Level.WARN, inCluster.alone(false).level());
    assertEquals(Finding.Level.OK, inCluster.alone(true).level());
  }

  @Test
  void aPortOfAnUnknownProcessIsFreeOnceThatStops() throws IOException {
    PortsCheck check;
    try (ServerSocket taken =
        new ServerSocket(LoopbackPort.next(), 1, InetAddress.getLoopbackAddress())) {
      check = ports(withPort(taken.getLocalPort()), false, _ -> Optional.empty());
      assertTrue(check.check().toString().contains("stop the process that uses it"));
    }
    assertEquals("OK server.http_addr", Checked.brief(check.check()));
  }

  @Test
  void theMemberToJoinIsAWarningUntilItRuns() {
    Configuration joining = withPort(0, "--raft.enabled", "--raft.join-addr=http://127.0.0.1:1");
    List<RunningNodes.Node> running = new ArrayList<>();
    running.add(new RunningNodes.Node("another:1", Duration.ZERO, List.of()));
    PeersCheck check = new PeersCheck(joining, new FixedRunningNodes(false, running));
    assertTrue(check.check().toString().contains("start that node first"));
    running.add(new RunningNodes.Node("127.0.0.1:1", Duration.ZERO, List.of()));
    assertEquals("OK raft.join_addr", Checked.brief(check.check()));
  }

  @Test
  void oneAnswerDoesNotSpeakForAllMembersToJoin() {
    Configuration joining =
        withPort(0, "--raft.enabled", "--raft.join-addr=http://127.0.0.1:1,http://127.0.0.1:2");
    var running = List.of(new RunningNodes.Node("127.0.0.1:2", Duration.ZERO, List.of()));
    List<Finding> findings = new PeersCheck(joining, new FixedRunningNodes(false, running)).check();
    assertEquals("a node answers at http://127.0.0.1:2", findings.getFirst().text());
  }
}
