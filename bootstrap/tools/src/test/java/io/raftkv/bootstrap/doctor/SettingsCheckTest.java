package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsCheckTest {
  private static final String LOCAL = "--server.http-addr=127.0.0.1:8080";
  private static final String LOCAL_GRPC = "--server.grpc-addr=127.0.0.1:9090";
  private static final String TOKEN = "--raft.cluster-token=q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P";
  private static final String SECRET = "Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";

  private static String check(String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    if (all.contains(LOCAL)) {
      all.add(LOCAL_GRPC);
    }
    List<Finding> findings =
        new SettingsCheck(Checked.configuration(all.toArray(String[]::new))).check();
    for (Finding finding : findings) {
      assertEquals(finding.level() == Finding.Level.OK, finding.advice().isEmpty(), "" + finding);
      assertFalse((finding.text() + finding.advice()).contains("tell-nobody"), "" + finding);
    }
    return Checked.brief(findings);
  }

  @Test
  void aServerOnLoopbackNeedsNoProtection() {
    assertEquals("OK settings", check(LOCAL));
    assertEquals("OK settings", check("--server.http-addr=localhost:8080", LOCAL_GRPC));
    assertEquals(
        "OK settings", check("--server.http-addr=[::1]:8080", "--server.enable-grpc=false"));
  }

  @Test
  void aServerOnTheNetworkNeedsAccessControlAndTls() {
    assertEquals("WARN auth.enabled", check());
    assertEquals(
        "WARN auth.enabled",
        check("--server.http-addr=127.0.0.1:8081"),
        "gRPC is open to the network");
    assertEquals("WARN auth.enabled", check(LOCAL_GRPC), "HTTP is open to the network");
    assertEquals("WARN tls.enabled", check("--auth", "--auth-jwt-secret", SECRET));
    assertEquals("OK settings", check("--auth", "--auth-jwt-secret", SECRET, "--tls"));
    assertEquals("WARN auth.jwt_secret", check(LOCAL, "--auth", "--auth-jwt-secret=tell-nobody"));
  }

  /** The first is in the Quick Start, and the second in the manual's page on testing. */
  @Test
  void publicSecretsOfTokensAreGuessableAtAnyLength() {
    for (String secret :
        List.of("your-secret-key", "0123456789abcdef".repeat(2), "0123456789abcdef".repeat(3))) {
      assertEquals("WARN auth.jwt_secret", check(LOCAL, "--auth", "--auth-jwt-secret=" + secret));
    }
  }

  @Test
  void aResetOfTheAdminIsAWarning() {
    assertEquals(
        "WARN auth.reset_admin",
        check(
            LOCAL,
            "--auth",
            "--auth-jwt-secret",
            SECRET,
            "--auth.reset-admin",
            "--auth.admin-password=tell-nobody"));
  }

  @Test
  void aServerThatLeavesAccessControlOutIsToldBothWaysOn() {
    Finding finding = new SettingsCheck(Checked.configuration(LOCAL_GRPC)).check().getFirst();
    assertTrue(finding.text().contains(":8080 refuse other machines"), finding.text());
    assertTrue(finding.advice().contains("auth.jwt_secret, or auth.enabled: false"));
    assertEquals("OK settings", check("--tls", "--tls.enable-mtls"));
    assertEquals(
        "WARN auth.enabled",
        check("--tls", "--tls.enable-mtls", "--etcd.listen-urls=http://0.0.0.0:1"));
  }

  @Test
  void anUnfinishedSwitchIsAWarning() {
    assertEquals("WARN tls.allow_plain", check(LOCAL, "--tls", "--tls.allow-plain"));
    assertEquals(
        "WARN auth.allow_anonymous",
        check(LOCAL, "--auth", "--auth-jwt-secret", SECRET, "--auth.allow-anonymous"));
  }

  @Test
  void unsyncedWritesAreAWarningOnlyOnAStandaloneServer() {
    assertEquals("WARN storage.sync_on_write", check(LOCAL, "--storage.sync-on-write=false"));
    assertEquals("OK settings", check(LOCAL, "--raft.enabled", "--storage.sync-on-write=false"));
  }

  @Test
  void theSizeOfAClusterIsChecked() {
    String two = "--raft.initial-cluster=node1=localhost:7000,n2=localhost:7001";
    assertEquals("WARN raft.initial_cluster", check(LOCAL, "--raft.enabled", two));
    assertEquals("OK settings", check(LOCAL, "--raft.enabled", two + ",n3=localhost:7002"));
    assertEquals(
        "WARN raft.initial_cluster",
        check(LOCAL, "--raft.enabled", two + ",n3=localhost:7002,n4=localhost:7003"));
  }

  @Test
  void peersOnOtherMachinesNeedAnAddressAndTls() {
    String three = "--raft.initial-cluster=node1=a:7000,n2=b:7000,n3=c:7000";
    String exposed = "--raft.raft-addr=a:7000";
    assertEquals("FAIL raft.raft_addr", check(LOCAL, "--raft.enabled", three));
    assertEquals(
        "WARN tls.peer_enabled",
        check(LOCAL, "--raft.enabled", three, exposed, "--tls.peer-enabled=false"));
    assertEquals(
        "WARN tls.peer_enabled",
        check(LOCAL, "--raft.enabled", three, exposed, TOKEN, "--tls.peer-allow-plain"));
    assertEquals("OK settings", check(LOCAL, "--raft.enabled", three, exposed, TOKEN));
  }

  @Test
  void aTokenOnLinksThatWerePlainGetsTheUpgradeStep() {
    var strict = Checked.configuration("--raft.enabled", TOKEN);
    List<Finding> findings = new LinksCheck(strict, false, List.of()).check();
    assertEquals("WARN raft.cluster_token", Checked.brief(findings));
    assertTrue(findings.getFirst().advice().contains("tls.peer_allow_plain=true"));
    assertEquals(
        "OK raft.cluster_token",
        Checked.brief(new LinksCheck(strict, false, List.of("raft.cluster_token")).check()));
    var lenient = Checked.configuration("--raft.enabled", TOKEN, "--tls.peer-allow-plain");
    assertEquals(List.of(), new LinksCheck(lenient, false, List.of()).check());
  }

  @ParameterizedTest
  @CsvSource({
    "--auth=false --etcd.addr=, :1, 127.0.0.1:1, any etcd.addr",
    "--auth --etcd.addr=, :1, 127.0.0.1:1, listen only on 127.0.0.1",
    "--auth --tls --etcd.listen-urls=, http://0.0.0.0:1, https://0.0.0.0:1, https in any",
    "--raft.enabled --raft.raft-addr=a:1 --tls --tls.peer-enabled=, false, auto, tls.peer_enabled"
  })
  void theAdviceEndsTheWarning(String flags, String wrong, String right, String advice) {
    String line = String.join(" ", LOCAL, LOCAL_GRPC, "--auth-jwt-secret=" + SECRET, flags);
    Function<String, Finding> with =
        value ->
            new SettingsCheck(Checked.configuration((line + value).split(" ", -1)))
                .check()
                .getFirst();
    assertTrue(with.apply(wrong).advice().contains(advice), with.apply(wrong).toString());
    assertEquals("", with.apply(right).advice());
  }
}
