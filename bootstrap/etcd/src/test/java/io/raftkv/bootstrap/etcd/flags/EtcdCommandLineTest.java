package io.raftkv.bootstrap.etcd.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.ListenUrl;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdCommandLineTest {
  private static final String TLS = "--listen-client-urls=https://a:1 --cert-file=c --key-file=k";

  private final Map<String, String> variables = new HashMap<>();

  private EtcdCommandLine read(String line) {
    return EtcdCommandLine.read(
        line.isEmpty() ? List.of() : List.of(line.split(" ", -1)), variables, "3.7.0");
  }

  private <T> T value(String line, Setting<T> setting) {
    ConfigOutcome outcome = read(line).outcome();
    return assertInstanceOf(ConfigOutcome.Run.class, outcome, outcome.toString())
        .configuration()
        .value(setting);
  }

  @Test
  void withoutFlagsOnlyEtcdsPortsOpenOnLoopback() {
    assertFalse(value("", Settings.ENABLE_HTTP));
    assertFalse(value("", Settings.ENABLE_GRPC));
    assertEquals("[http://localhost:2379]", value("", EtcdSettings.LISTEN_URLS).toString());
    assertEquals("[localhost:2380]", value("", MemberSettings.LISTEN_ADDRS).toString());
    assertEquals(Path.of("default.etcd"), value("", Settings.DATA_DIR));
    assertTrue(value("", Settings.BOOTSTRAP));
  }

  @Test
  void flagsOverrideEtcdsVariablesWhichOverrideOurs() {
    variables.put("RAFTKV_STORAGE__DATA_DIR", "ours");
    assertEquals(Path.of("ours"), value("", Settings.DATA_DIR));
    variables.put("ETCD_DATA_DIR", "variable");
    assertEquals(Path.of("variable"), value("", Settings.DATA_DIR));
    assertEquals(Path.of("last"), value("--data-dir=first -data-dir last", Settings.DATA_DIR));
  }

  @Test
  void whatHasNoEffectIsNamedWithoutItsValue() {
    variables.put("ETCD_ROOT_PASSWORD", "secret");
    assertEquals(
        List.of(
            "flag --cert-file",
            "flag --experimental-initial-corrupt-check",
            "variable ETCD_ROOT_PASSWORD"),
        read("--name=a --experimental-initial-corrupt-check --cert-file=unused").unused());
  }

  @Test
  void aNewMemberIgnoresTheListAndWaits() {
    String line = "--name=b --initial-cluster=a=http://a:1,b=http://b:1,b=http://b:2";
    assertEquals(Map.of("a", "a:1", "b", "b:1"), value(line, Settings.INITIAL_CLUSTER));
    assertTrue(
        value(
            line + ",=http://c:1 --initial-cluster-state=existing",
            MemberSettings.AWAIT_ADMISSION));
  }

  @Test
  void allInterfacesAreCalledAsLoopback() {
    for (String flag : List.of("--listen-peer-urls", "--initial-advertise-peer-urls")) {
      assertEquals("127.0.0.1:7", value(flag + "=http://0.0.0.0:7", Settings.RAFT_ADDR).toString());
    }
  }

  @Test
  void onlyAPublicKeyAloneNamesAnotherIssuer() {
    String line = "--auth-token=jwt,pub-key=k,sign-method=ES256";
    assertEquals("k", value(line, EtcdSettings.TOKEN_KEY_FILE).orElseThrow().toString());
    assertEquals("es256", value(line, EtcdSettings.TOKEN_ALGORITHM));
    assertFalse(value(line + ",priv-key=p", EtcdSettings.TOKEN_KEY_FILE).isPresent());
  }

  @Test
  void theTimeOfAJwtIsFinal() {
    String line = "--auth-token=jwt,priv-key=k,ttl=5s";
    assertEquals(Duration.ofSeconds(5), value(line, Settings.TOKEN_EXPIRY));
    assertFalse(value(line, EtcdSettings.RENEW_TOKENS));
  }

  @Test
  void anyNameGivesANodeIdOfItsOwn() {
    String line = "--name=a:" + "b".repeat(200);
    assertNotEquals(value(line + 1, Settings.NODE_ID), value(line + 2, Settings.NODE_ID));
  }

  @Test
  void anAuthorityRequiresCertificatesButLogsNobodyIn() {
    assertFalse(value(TLS, Settings.TLS_CLIENTS));
    assertEquals(Optional.of(false), value(TLS, TlsSettings.PEER_ENABLED));
    assertTrue(value(TLS + " --trusted-ca-file=ca", Settings.TLS_CLIENTS));
    assertFalse(value(TLS + " --trusted-ca-file=ca", EtcdSettings.CERTIFICATE_LOGINS));
    assertTrue(
        value(TLS + " --trusted-ca-file=ca --client-cert-auth", EtcdSettings.CERTIFICATE_LOGINS));
  }

  @Test
  void theModeOfCompactionDecidesTheUnit() {
    String line = "--auto-compaction-retention=8";
    assertEquals(Optional.of(Duration.ofHours(8)), value(line, Settings.HISTORY_RETENTION));
    assertEquals(
        Optional.of(8L),
        value(line + " --auto-compaction-mode=revision", Settings.HISTORY_REVISIONS));
  }

  @Test
  void aFileReplacesFlagsAndVariables(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("etcd.yml"),
            """
            name: 'filed'
            wal-dir:
            quota-backend-bytes: 0
            watch-progress-notify-interval: 2000000000
            listen-peer-urls: https://a:1
            peer-transport-security:
              {cert-file: c, key-file: k, trusted-ca-file: ca, allowed-cn: [x, y]}
            """);
    String line = "--name=flag --config-file=" + file;
    assertEquals("filed", value(line, Settings.NODE_ID));
    assertEquals(List.of("x", "y"), value(line, TlsSettings.PEER_NAMES));
    assertEquals(Duration.ofSeconds(2), value(line, EtcdSettings.PROGRESS_INTERVAL));
    assertEquals(List.of("flag --name"), read(line).unused());
  }

  @ParameterizedTest
  @CsvSource({
    "--data-dri=x, did you mean --data-dir?",
    "--name, needs a value",
    "--auth-token=jwt, needs priv-key or pub-key",
    "--initial-advertise-peer-urls=https://a:1, needs --peer-cert-file",
    "--auto-tls false, unexpected argument",
    "--discovery-srv=x --initial-cluster=a=http://a:1, keep one",
    "--discovery-token=x, need each other",
    "--discovery-token=x --discovery-endpoints=a, HOST:PORT",
    "--proxy=on, no proxy",
    "--max-txn-ops=1.5, whole number",
    "--grpc-keepalive-timeout=soon, a duration",
    "--listen-client-urls=unixs://a, needs --cert-file",
    "--max-txn-ops=many, flag --max-txn-ops",
    "--listen-peer-urls=unix://, a URL must be",
    "--listen-client-urls=https://a:1, needs --cert-file",
    "--listen-peer-urls=https://a:1 --peer-auto-tls --peer-cert-allowed-cn=x, checks no certificate",
    TLS + " --client-cert-auth, needs --trusted-ca-file",
    TLS + " --client-crl-file=x, show no certificate",
    TLS + " --client-cert-auth=, is empty",
    TLS + " --trusted-ca-file=ca --trusted-ca-file=, is empty",
    TLS + " --cipher-suites=none, offers none"
  })
  void aPromiseThatCannotBeKeptRefusesTheStart(String line, String reason) {
    String refusal = assertInstanceOf(ConfigOutcome.Refused.class, read(line).outcome()).line();
    assertTrue(refusal.contains(reason), refusal);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Client-Transport-Security: {trusted-CA-file: ca} |",
        "client-transport-security: {ca-file: ca, trusted-ca-file: ca, other: false} |",
        "client-transport-security: {ca-file: ca} | did you mean trusted-ca-file?",
        "client-transport-security: {authority: ca} | no such key",
        "peer-transport-security: {alowed-cn: a} | no such key",
        "client-transport-securty: {trusted-ca-file: ca} | did you mean trusted-ca-file?",
        "client_cert_auth: true | did you mean client-cert-auth?",
        "client-transport-security: {trusted-ca-file: ca, trusted-ca-file: null} | keep one"
      })
  void aFileNeverLosesACheckOfCertificates(
      String yaml, @Nullable String reason, @TempDir Path folder) throws IOException {
    String tls = "listen-client-urls: https://a:1\ncert-file: c\nkey-file: k\n";
    String line = "--config-file=" + Files.writeString(folder.resolve("etcd.yml"), tls + yaml);
    if (reason == null) {
      assertTrue(value(line, Settings.TLS_CLIENTS));
    } else {
      aPromiseThatCannotBeKeptRefusesTheStart(line, reason);
    }
  }

  @Test
  void aMisspeltVariableNeverLosesACheckOfCertificates() {
    variables.put("ETCD_TRUSTED_CAFILE", "ca");
    aPromiseThatCannotBeKeptRefusesTheStart(TLS, "ETCD_TRUSTED_CAFILE");
    assertTrue(value(TLS + " --trusted-ca-file=ca", Settings.TLS_CLIENTS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --listen-peer-urls=http://127.0.0.1:0 | raft_addr: "127.0.0.1:2380" | no other member
          --max-request-bytes=33554432 | max_request_bytes: "10485760" | limit of 10485760
          --max-txn-ops=18446744073709551615 | max_txn_ops: "1000000" | limit of 1000000
          --quota-backend-bytes=8.589934592e+09 | disk_quota_bytes: "8589934592" |
          --snapshot-count=0x1_0 | snapshot_every: "16" |
          --max-learners=0 | max_learners: "0" |
          --auth-token-ttl=31536000 | token_expiry: "596h31m23s" | instead
          --watch-progress-notify-interval=5us | progress_interval: "1ms" | instead
          --auto-compaction-mode=revision --auto-compaction-retention=1h | revisions: "auto" | no effect
          --enable-log-rotation --log-rotation-config-json={"maxage":1} | kept: "0" | set maxbackups
          --log-level=WARNING | log_level: "warn" |
          --enable-v2 -vv -- | no effect: flag --enable-v2 |
          --feature-gates=PriorityRequest=true | bootstrap: "true" | PriorityRequest has no effect
          --bcrypt-cost=12 | bcrypt_cost: "12" |
          --bcrypt-cost=99 | bcrypt_cost: "10" | the default applies
          --cors=*,https://ui | cors_origins: "https://ui" | name the origins
          --host-whitelist=a,b | allowed_hosts: "a,b" |
          --enable-grpc-gateway=false | gateway: "false" |
          --max-concurrent-streams=3 | max_streams: "3" |
          --grpc-keepalive-min-time=1s | keepalive_min_time: "1s" |
          --grpc-keepalive-interval=1m --grpc-keepalive-timeout=0 | keepalive_interval: "2h" |
          --listen-client-http-urls=http://a:1 | http_urls: "http://a:1" |
          """)
  void whatEtcdAcceptsIsHonouredOrNamedInAWarning(
      String line, String setting, @Nullable String warning) {
    String printed = read("--print-config " + line).outcome().toString();
    assertTrue(printed.contains(setting), printed);
    String warnings = String.join("\n", read(line).warnings());
    assertTrue(warning == null ? warnings.isEmpty() : warnings.contains(warning), warnings);
  }

  @Test
  void aFileHasTheDiscoveryInSections(@TempDir Path folder) throws IOException {
    String yaml =
        """
        discovery-config:
          token: t
          client:
            endpoints: ['a:1', 'b:1']
            dial-timeout: 2000000000
            secure: {cacert: ca, insecure-transport: false}
            auth: {username: u, password: p}
        """;
    String line = "--config-file=" + Files.writeString(folder.resolve("etcd.yml"), yaml);
    assertFalse(value(line, Settings.BOOTSTRAP));
    assertEquals(List.of(), read(line).unused());
  }

  @Test
  void aUnixUrlHasAnAbsoluteOrARelativePath() {
    assertEquals(
        List.of("/a/b", "/c", "localhost:1"),
        value(
                "--listen-client-urls=unix:///a/b,unix:/c,unix://localhost:1",
                EtcdSettings.LISTEN_URLS)
            .stream()
            .map(ListenUrl::socket)
            .toList());
  }

  @Test
  void peersMayUseUnixSocketsBesideTcp() {
    String line =
        "--listen-peer-urls=unix://a:1 --initial-advertise-peer-urls=unix://a:1"
            + " --initial-cluster=default=unix://a:1,b=http://b:1";
    assertEquals(
        Map.of("default", "unix.a_3a1.invalid:1", "b", "b:1"),
        value(line, Settings.INITIAL_CLUSTER));
    assertEquals(
        List.of(value(line, Settings.RAFT_ADDR)), value(line, MemberSettings.LISTEN_ADDRS));
  }
}
