package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of variables that begin with RAFTKV_ but are not settings. */
final class EnvironmentSourceTest {
  /** A whole name that is not that of a setting. */
  private static final Pattern NAME = Pattern.compile("\\bRAFTKV(_[A-Z0-9]+)+\\b");

  private static ConfigOutcome load(String variable, String... arguments) {
    return ConfigSource.load(arguments, Map.of(variable, "x"), false, "1");
  }

  private static void assertRuns(ConfigOutcome outcome) {
    assertInstanceOf(ConfigOutcome.Run.class, outcome, outcome::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HOME", "VERSION", "URL", "ENDPOINTS", "CLIENT_NAME"})
  void customaryVariablesAreIgnored(String name) {
    assertRuns(load("RAFTKV_" + name));
  }

  @Test
  void variablesOfOurOtherProgramsAreIgnored() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String folder :
        List.of(
            "bootstrap/kvcli/src/main",
            "deploy/haproxy",
            "deploy/docker",
            "deploy/operator/src/dist")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          NAME.matcher(Files.readString(file)).results().forEach(name -> names.add(name.group()));
        }
      }
    }
    assertTrue(names.containsAll(List.of("RAFTKV_LOCK_TOKEN", "RAFTKV_HTTP_1")), names::toString);
    names.forEach(name -> assertRuns(load(name)));
  }

  @Test
  void variablesThatTheConfigurationNamesAreIgnored(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("c.yaml"), "shards:\n  zone: ${RAFTKV_PLACE}\n");
    ConfigOutcome outcome = load("RAFTKV_PLACE", "--config", file.toString());
    Configuration settings = assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration();
    assertEquals("x", settings.text(SettingNames.find("shards.zone").orElseThrow()));
    assertRuns(load("RAFTKV_MASTER", "--encryption.key=file:a,env:RAFTKV_MASTER"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"HOME__DIR", "BACKUP__S3_URL", "LOCK", "ENABLE_AUTH", "DATA_PATH"})
  void whatMayBeASettingIsRefused(String name) {
    String line = assertInstanceOf(ConfigOutcome.Refused.class, load("RAFTKV_" + name)).line();
    assertTrue(line.startsWith("variable RAFTKV_" + name + ": no such key; "), line);
  }

  @Test
  void noSlipInAVariableDropsASecuritySetting(@TempDir Path folder) throws IOException {
    String[] flags = {
      "--config=" + Files.writeString(folder.resolve("a.yaml"), "raft: {cluster_token: secret}")
    };
    assertRuns(ConfigSource.load(flags, Map.of("RAFTKV_TLS__CRL_FILE", ""), false, "1"));
    for (Map<String, String> variables :
        List.of(
            Map.of("RAFT_KV_AUTH__ENABLED", "true"),
            Map.of("raftkv_tls__enabled", "true"),
            Map.of("RAFTKV_AUTH_ENABLED", "true"),
            Map.of("RAFTKV_AUTH__ENABLED", ""),
            Map.of("RAFTKV_RAFT__CLUSTER_TOKEN", ""),
            Map.of("RAFTKV_TLS", "true", "RAFTKV_TLS__ENABLED", "false"))) {
      assertInstanceOf(
          ConfigOutcome.Refused.class,
          ConfigSource.load(flags, variables, false, "1"),
          variables::toString);
    }
  }
}
