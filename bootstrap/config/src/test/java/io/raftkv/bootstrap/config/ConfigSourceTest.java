package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigSourceTest {
  @TempDir Path folder;

  private static ConfigOutcome load(Map<String, String> environment, String... arguments) {
    return ConfigSource.load(arguments, environment, false, "1.2.3");
  }

  private static Configuration run(Map<String, String> environment, String... arguments) {
    return assertInstanceOf(ConfigOutcome.Run.class, load(environment, arguments)).configuration();
  }

  private static String refusal(Map<String, String> environment, String... arguments) {
    String line =
        assertInstanceOf(ConfigOutcome.Refused.class, load(environment, arguments)).line();
    assertEquals(1, line.lines().count(), line);
    return line;
  }

  private static String print(String... arguments) {
    return assertInstanceOf(ConfigOutcome.Print.class, load(Map.of(), arguments)).text();
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  @Test
  void settingsHaveDefaults() {
    Configuration configuration = run(Map.of());
    assertEquals(new HostPort("", 8080), configuration.value(Settings.HTTP_ADDR));
    assertEquals(Path.of("./data"), configuration.value(Settings.DATA_DIR));
    assertEquals(Duration.ofMillis(10), configuration.value(Settings.WAL_BATCH_WAIT_TIME));
    assertEquals("json", configuration.value(Settings.LOG_FORMAT));
    assertFalse(configuration.isSet(Settings.HTTP_ADDR));
  }

  @Test
  void aNodeWhoseListCountsJoinsThroughTheOtherListedNodes() {
    Map<String, String> listed =
        Map.of(
            "RAFTKV_RAFT__ENABLED",
            "true",
            "RAFTKV_RAFT__NODE_ID",
            "a",
            "RAFTKV_RAFT__RAFT_ADDR",
            "127.0.0.1:1",
            "RAFTKV_RAFT__INITIAL_CLUSTER",
            "a=127.0.0.1:1,b=127.0.0.1:2");
    assertEquals(List.of(), run(listed).value(Settings.JOIN_ADDR));
    assertEquals(
        List.of("raft://127.0.0.1:2"), run(listed, "--raft.follow-list").value(Settings.JOIN_ADDR));
    assertEquals(
        List.of("raft://127.0.0.1:3"),
        run(listed, "--raft.follow-list", "--raft.join-addr=raft://127.0.0.1:3")
            .value(Settings.JOIN_ADDR));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# nothing",
        "---\n",
        "auth:\ntls:\n  # enabled: true\n",
        "\ufeffserver:\r\ncache: ~",
        "{\"auth\": null}"
      })
  void anEmptySectionOrFileSetsNothing(String text) throws IOException {
    assertEquals(
        print("--print-config"), print("--print-config", "--config", file("c.yaml", text)));
  }

  @Test
  void aTerminalGetsTextByDefault() {
    ConfigOutcome plain = ConfigSource.load(new String[0], Map.of(), true, "1");
    assertEquals("text", ((ConfigOutcome.Run) plain).configuration().value(Settings.LOG_FORMAT));
    ConfigOutcome json =
        ConfigSource.load(new String[] {"--observability.log-format=json"}, Map.of(), true, "1");
    assertEquals("json", ((ConfigOutcome.Run) json).configuration().value(Settings.LOG_FORMAT));
  }

  @Test
  void flagsWinOverEnvironmentOverFileOverDefaults() throws IOException {
    String config = file("c.yaml", "cache:\n  max_size: 1\n  ttl: 1s\nwal:\n  batch_size: 1\n");
    Map<String, String> environment =
        Map.of("RAFTKV_CACHE__MAX_SIZE", "2", "RAFTKV_CACHE__TTL", "2s", "HOME", "/");
    Configuration configuration = run(environment, "--config", config, "--cache.max-size", "3");
    assertEquals(3, configuration.value(Settings.CACHE_MAX_SIZE));
    assertEquals(Duration.ofSeconds(2), configuration.value(Settings.CACHE_TTL));
    assertEquals(1, configuration.value(Settings.WAL_BATCH_SIZE));
    assertEquals(1_048_576, configuration.value(Settings.WAL_BATCH_BYTES));
  }

  @Test
  void jsonIsReadAsWell() throws IOException {
    String config = file("c.json", "{\"server\": {\"http_addr\": \"[::1]:81\"},\n \"cache\": {}}");
    assertEquals(
        new HostPort("::1", 81), run(Map.of(), "--config=" + config).value(Settings.HTTP_ADDR));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileWithAByteOrderMarkIsRead(String charset) throws IOException {
    Path config = folder.resolve("c.yaml");
    Files.writeString(
        config, "\uFEFFraft:\r\n  cluster_token: \u00e4\u20ac\r\n", Charset.forName(charset));
    assertEquals(
        List.of("\u00e4\u20ac"), run(Map.of(), "--config=" + config).value(Settings.CLUSTER_TOKEN));
  }

  @Test
  void variablesExpandInFiles() throws IOException {
    String config =
        file("c.yaml", "storage:\n  data_dir: ${BASE}/x/${SUB:-d}\ncache:\n  ttl: ${T:-5s}\n");
    Configuration configuration = run(Map.of("BASE", "/b", "SUB", ""), "--config", config);
    assertEquals(Path.of("/b/x/d"), configuration.value(Settings.DATA_DIR));
    assertEquals(Duration.ofSeconds(5), configuration.value(Settings.CACHE_TTL));
    String line = refusal(Map.of(), "--config", config);
    assertTrue(line.startsWith(config + ":2: ${BASE} is not set"), line);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "server:\\n  http_adr: x            | :2: unknown key server.http_adr; did you mean"
            + " server.http_addr?",
        "sever:\\n  http_addr: x            | :1: unknown key sever; did you mean server?",
        "serverr:\\n  http_addr: x          | :1: unknown key serverr; did you mean server?",
        "http_addr: x                       | :1: unknown key http_addr; did you mean"
            + " server.http_addr?",
        "nope: 1                            | :1: unknown key nope; see --help",
        "storage:\\n  data_dir: ''           | :2: storage.data_dir must be a path, not \"\"",
        "storage:\\n  data_dir: ' '          | :2: storage.data_dir must be a path, not",
        "storage:\\n  data_dir: \"a\\0b\"     | must be a path without NUL characters, not"
            + " \"a\\u0000b\"",
        "server: 5                          | :1: server must hold keys with values",
        "- a                                | :1: the file must hold keys",
        "cache:\\n  max_size: many          | :2: cache.max_size must be a whole number from 0",
        "cache:\\n  max_size: -1            | :2: cache.max_size must be a whole number from 0",
        "cache:\\n  max_size: [1]           | :2: cache.max_size must have one value",
        "cache:\\n  max_size:               | :2: cache.max_size must have one value",
        "cache:\\n  ttl: 5                  | :2: cache.ttl must be a duration",
        "cache:\\n  enabled: yep            | :2: cache.enabled must be true or false",
        "cache:\\n  ttl: 1s\\n  ttl: 2s     | :3: cache.ttl is set twice, first at",
        "server:\\n  http_addr: localhost   | :2: server.http_addr must be host:port",
        "server:\\n  http_addr: ':70000'    | :2: server.http_addr must be host:port",
        "performance:\\n  read_timeout: 0s  | :2: performance.read_timeout must be a duration from",
        "tls:\\n  enable_mtls: true         | :2: tls.enable_mtls: without TLS no client shows",
        "a: [                               | not valid YAML or JSON",
        "a: b: c                            | :1: not valid YAML or JSON",
      })
  void aBadFileIsRefusedWithItsLine(String text, String expected) throws IOException {
    String config = file("c.yaml", text.replace("\\n", "\n") + "\n");
    String line = refusal(Map.of(), "--config", config);
    assertTrue(line.startsWith(config) && line.contains(expected), line);
  }

  @Test
  void aFileThatCannotBeReadIsRefusedWithTheReason() throws IOException {
    String line = refusal(Map.of(), "--config", "/does/not/exist.yaml");
    assertTrue(
        line.startsWith(
            "/does/not/exist.yaml: the configuration file cannot be read (no such file"),
        line);
    assertTrue(refusal(Map.of(), "--config", folder.toString()).contains("(Is a directory)"));
    Path bytes = Files.write(folder.resolve("bytes"), new byte[] {(byte) 0xff});
    String noText = refusal(Map.of(), "--config", bytes.toString());
    assertTrue(noText.contains("(it is not UTF-8 text)"), noText);
  }

  @Test
  void anArgumentWithAnAtSignIsNotReadAsAFile() throws IOException {
    String arguments = "@" + file("arguments", "--cache.max-size=1");
    assertEquals(
        Path.of(arguments),
        run(Map.of(), "--storage.data-dir", arguments).value(Settings.DATA_DIR));
  }

  @Test
  void anEmptyFileSetsNothing() throws IOException {
    assertFalse(run(Map.of(), "--config", file("c.yaml", "# nothing\n")).isSet(Settings.DATA_DIR));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "RAFTKV_SERVER__HTTP_ADR | x    | did you mean RAFTKV_SERVER__HTTP_ADDR?",
        "RAFTKV_HTTP_ADDR        | x    | did you mean RAFTKV_SERVER__HTTP_ADDR?",
        "RAFTKV_NOPE             | x    | no such key; see --help",
        "RAFTKV_STORAGE__DATA_DIR | ''  | storage.data_dir must be a path, not",
        "RAFTKV_CACHE__ENABLED   | 1    | variable RAFTKV_CACHE__ENABLED: cache.enabled must be",
        "RAFTKV_TLS__ENABLED     | yes  | variable RAFTKV_TLS__ENABLED: tls.enabled must be true",
      })
  void aBadVariableIsRefused(String name, String value, String expected) {
    String line = refusal(Map.of(name, value));
    assertTrue(line.contains(name) && line.contains(expected), line);
  }

  @Test
  void variablesOfTheClientAreIgnored() {
    var _ = run(Map.of("RAFTKV_SERVER", "localhost:8080", "RAFTKV_CA_CERT", "ca.pem"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--cache.max-sizes=1        | unknown flag --cache.max-sizes; did you mean"
            + " --cache.max-size?",
        "serve                      | unexpected argument \"serve\"",
        "--cache.max-size=x         | flag --cache.max-size: cache.max_size must be a whole number",
        "--cache.max-size           | --cache.max-size",
        "--nope                     | unknown flag --nope; see --help",
        "--confg=x                  | unknown flag --confg; did you mean --config?",
        "--print-confg              | did you mean --print-config?",
        "--http-addr=x              | did you mean --server.http-addr?",
        "--serverr.http-addr=x      | did you mean --server.http-addr?",
        "@/etc/hostname             | unexpected argument \"@/etc/hostname\"",
        "--config=                  | flag --config is empty; name a file",
        "--storage.data-dir=        | flag --storage.data-dir: storage.data_dir must be a path",
        "--raft.node-id=            | flag --raft.node-id: raft.node_id must be 1 to 64 letters",
        "--raft.node-id=a/b         | flag --raft.node-id: raft.node_id must be 1 to 64 letters",
        "--cache.max_size=x         | flag --cache.max_size: cache.max_size must be",
        "--tls=1                    | flag --tls: tls.enabled must be true or false",
        "--tls-cert=                | flag --tls-cert: tls.cert_file must be a path",
        "--auth                     | flag --auth: auth.enabled: auth.jwt_secret is needed as well",
        "--server.grpc-addr=x       | flag --server.grpc-addr: server.grpc_addr must be host:port",
        "--tls.enable-mtls           | flag --tls.enable-mtls: tls.enable_mtls: without TLS no"
            + " client",
        "--tls --tls.enable-mtls --tls.allow-plain | tls.enable_mtls: with tls.allow_plain a client",
        "--tls --raft.enabled --raft.join-addr=http://h:1 | raft.join_addr: with tls.enabled the"
            + " members",
        "--raft.bootstrap           | flag --raft.bootstrap: raft.bootstrap: a node alone has no"
            + " cluster",
        "--raft.join-addr=host:1    | flag --raft.join-addr: raft.join_addr must be a URL",
        "--raft.initial-cluster=a   | flag --raft.initial-cluster: raft.initial_cluster must be"
            + " id=",
        "--raft.initial-cluster=a=h:1,a=h:2 | raft.initial_cluster must be a list that names a"
            + " once",
        "--raft.raft-addr=:7000     | flag --raft.raft-addr: raft.raft_addr: it must name a host",
        "--raft.heartbeat-timeout=3s --raft.election-timeout=2s | raft.election_timeout: it must be"
            + " longer",
        "--server.trusted-proxies=10.0.0.0/33 | server.trusted_proxies must be addresses and CIDR"
            + " blocks",
        "--server.cors-origins=ui.example | server.cors_origins must be origins such as",
        "--observability.audit-file=a-%i.log | observability.audit_file must be a path without the"
            + " characters % and $",
        "--performance.rate-limit=0 | performance.rate_limit must be a whole number from 1 to"
            + " 1000000000",
        "--storage.snapshot-every=0 | flag --storage.snapshot-every: storage.snapshot_every",
      })
  void aBadFlagIsRefused(String flag, String expected) {
    String line = refusal(Map.of(), flag.split(" "));
    assertTrue(line.contains(expected), line);
  }

  @Test
  void aFlagGivenTwiceIsRefused() {
    String line = refusal(Map.of(), "--cache.max-size=1", "--cache.max_size=2");
    assertTrue(line.contains("--cache.max") && line.contains("twice"), line);
  }

  @Test
  void theClusterTokenIsReadButNotPrinted() {
    Configuration configuration =
        run(Map.of("RAFTKV_RAFT__CLUSTER_TOKEN", "tell nobody", "RAFTKV_RAFT__NODE_ID", "n-1.a_B"));
    assertEquals(List.of("tell nobody"), configuration.value(Settings.CLUSTER_TOKEN));
    assertEquals("n-1.a_B", configuration.value(Settings.NODE_ID));
    assertFalse(configuration.print().contains("nobody"));
    assertTrue(configuration.print().contains("  cluster_token: \"REDACTED\"  # variable"));
    String line = refusal(Map.of("RAFTKV_RAFT__CLUSTER_TOKEN", "tell\nnobody"));
    assertTrue(line.contains("raft.cluster_token must be without control characters"), line);
    assertFalse(line.contains("nobody"), line);
    assertEquals(List.of(), run(Map.of()).value(Settings.CLUSTER_TOKEN));
    assertEquals("node1", run(Map.of()).value(Settings.NODE_ID));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--cache.enabled", "--cache.enabled=true", "--server.enable-grpc=false"})
  void booleanFlagsNeedNoValue(String flag) {
    assertTrue(run(Map.of(), flag).value(Settings.CACHE_ENABLED));
  }

  @Test
  void tlsIsSetByItsShortFlags() {
    Configuration configuration =
        run(Map.of(), "--tls", "--tls-cert=c.pem", "--tls-key", "k.pem", "--tls-ca=a.pem");
    assertTrue(configuration.value(Settings.TLS_ENABLED));
    assertEquals(Path.of("c.pem"), configuration.value(Settings.TLS_CERTIFICATE));
    assertEquals(Path.of("k.pem"), configuration.value(Settings.TLS_KEY));
    assertEquals(Path.of("a.pem"), configuration.value(Settings.TLS_CA_FILE));
    assertFalse(configuration.value(Settings.TLS_CLIENTS));
  }

  @Test
  void helpListsEverySetting() {
    String help = print("--help");
    for (Setting<?> setting : Settings.all()) {
      assertTrue(help.contains("--" + setting.flag()), setting.name());
      assertTrue(help.contains(setting.type().name()), setting.name());
    }
    assertTrue(help.contains("--tls-cert"));
    assertEquals("RaftKV 1.2.3\n", print("--version"));
  }

  @Test
  void helpBeginsWithTheEverydaySettings() {
    String help = print("--help");
    String first = help.substring(0, help.indexOf("All other settings:"));
    for (String flag :
        List.of("--config", "--storage.data-dir", "--raft.initial-cluster", "--backup.to")) {
      assertTrue(first.contains(flag + "="), flag);
      assertFalse(help.substring(first.length()).contains(flag + "="), flag);
    }
    assertTrue(first.lines().count() < 80, first);
  }

  @Test
  void thePrintedConfigurationCanBeLoaded() throws IOException {
    String printed =
        print("--print-config", "--cache.max-size=7", "--storage.data-dir", "C:\\\"d\" # x");
    assertTrue(printed.contains("  max_size: \"7\"  # flag --cache.max-size\n"), printed);
    String again = print("--print-config", "--config", file("p.yaml", printed));
    assertEquals(
        printed.replaceAll("  # .*", ""), again.replaceAll("  # /.*", "").replaceAll("  # .*", ""));
  }

  @Test
  void aDiskQuotaChangesOnlyTheMemoryOfTheHistory() throws IOException {
    Configuration inHeap = run(Map.of(), "--storage.disk-quota-bytes=0");
    assertEquals(Duration.ofDays(1), inHeap.historyRetention());
    assertEquals(Long.MAX_VALUE, inHeap.historyRevisions());
    assertEquals(64 << 20, inHeap.historyBytes());

    String quota = "--storage.disk-quota-bytes=1000000";
    Configuration printed =
        run(Map.of(), "--config", file("p.yaml", print("--print-config", quota)));
    for (Configuration onDisk : List.of(run(Map.of(), quota), printed)) {
      assertEquals(Duration.ofDays(1), onDisk.historyRetention());
      assertEquals(Long.MAX_VALUE, onDisk.historyRevisions());
      assertEquals(256 << 20, onDisk.historyBytes());
    }

    Configuration set =
        run(
            Map.of(),
            quota,
            "--storage.history-retention=0s",
            "--storage.history-revisions=100000",
            "--storage.history-bytes=7");
    assertEquals(Duration.ZERO, set.historyRetention());
    assertEquals(100_000, set.historyRevisions());
    assertEquals(7, set.historyBytes());
  }

  @Test
  void thePrintedConfigurationHasTheEffectiveValues() throws IOException {
    String printed = print("--print-config", "--storage.data-dir=/d", "--raft.election-timeout=4s");
    assertTrue(printed.contains("  raft_dir: \"/d/raft\"  # follows storage.data_dir\n"), printed);
    assertTrue(
        printed.contains("  heartbeat_timeout: \"3s\"  # follows raft.election_timeout\n"),
        printed);
    Configuration again = run(Map.of(), "--config", file("p.yaml", printed));
    assertEquals(Path.of("/d/raft"), again.raftFolder());
    assertTrue(print("--print-config").contains("  raft_dir: \"./data/raft\"\n"));
    assertTrue(
        print("--print-config", "--raft.heartbeat-timeout=3s")
            .contains("  election_timeout: \"4s\"  # follows raft.heartbeat_timeout\n"));
    assertTrue(
        print("--print-config", "--storage.data-dir=/d", "--raft.raft-dir=/r")
            .contains("  raft_dir: \"/r\"  # flag --raft.raft-dir\n"));
  }

  @ParameterizedTest
  @CsvSource({
    "4000, 4000",
    "4MB, 4000000",
    "4 MiB, 4194304",
    "1.5gi, 1610612736",
    "2k, 2000",
    "7B, 7"
  })
  void aSizeMayHaveAUnit(String text, long bytes) {
    assertEquals(bytes, run(Map.of(), "--storage.quota-bytes=" + text).value(Settings.QUOTA_BYTES));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.5", "MB", "4XB", "-1MB", "9MiB", "99999999999999999999TB"})
  void aWrongSizeIsRefusedWithAnExample(String text) {
    String line = refusal(Map.of(), "--performance.max-request-size=" + text);
    assertTrue(line.contains("from 1 to 8388608, or a size such as 4MB"), line);
  }
}
