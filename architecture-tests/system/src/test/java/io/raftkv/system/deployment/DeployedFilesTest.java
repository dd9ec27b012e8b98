package io.raftkv.system.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.monitoring.Tree;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the server and HAProxy accept the deployment files' settings. */
final class DeployedFilesTest {
  private static final Path FOLDER = Path.of("../../deploy");
  private static final Path CONFIGURATION = Path.of("../../bootstrap/src/dist/config/kvstore.yaml");
  private static final Pattern IN_IMAGE = Pattern.compile("\\b(RAFTKV_\\w+)=(\\S+)");

  private static Map<String, String> variablesOfImage() throws IOException {
    Map<String, String> variables = new HashMap<>();
    String file = Files.readString(FOLDER.resolve("docker/Dockerfile"));
    IN_IMAGE.matcher(file).results().forEach(set -> variables.put(set.group(1), set.group(2)));
    assertTrue(variables.size() >= 2, variables::toString);
    return variables;
  }

  @Test
  void composeFormsACluster() throws IOException {
    Tree services = Tree.read(FOLDER.resolve("docker/compose.yml")).at("services");
    for (String name : List.of("raftkv-1", "raftkv-2", "raftkv-3")) {
      Map<String, String> variables = variablesOfImage();
      Tree environment = services.at(name).at("environment");
      environment.names().forEach(key -> variables.put(key, environment.at(key).text()));
      Configuration node = DeployedSettings.of(variables);
      assertEquals(name, node.value(Settings.NODE_ID));
      assertEquals(
          node.value(Settings.RAFT_ADDR).toString(),
          node.value(Settings.INITIAL_CLUSTER).get(name));
      assertEquals(Path.of("/data"), node.value(Settings.DATA_DIR));
      assertEquals("/tmp:exec", services.at(name).at("tmpfs").elements().getFirst().text());
      String grace = services.at(name).at("stop_grace_period").text();
      assertTrue(Integer.parseInt(grace.replace("s", "")) > DeployedSettings.STOP_SECONDS);
    }
  }

  private static String unitSetting(String unit, String name) {
    Matcher line = Pattern.compile("(?m)^" + name + "=(.*)$").matcher(unit);
    assertTrue(line.find(), name);
    return line.group(1);
  }

  @Test
  void systemdStartsTheServerAndLetsItStopInTime() throws IOException {
    String unit = Files.readString(FOLDER.resolve("systemd/raftkv.service"));
    assertFalse(unit.contains("\nEnvironment="), "a variable would win over the user's file");
    String[] command = unitSetting(unit, "ExecStart").split(" ");
    assertEquals("/opt/raftkv/bin/kvstore", command[0]);
    String[] flags = List.of(command).subList(1, command.length).toArray(String[]::new);
    for (int i = 0; i < flags.length; i++) {
      flags[i] = flags[i].replace("/etc/raftkv/kvstore.yaml", CONFIGURATION.toString());
    }
    Path written = Path.of("/var/lib", unitSetting(unit, "StateDirectory"));
    Path data = DeployedSettings.of(Map.of(), flags).value(Settings.DATA_DIR);
    assertEquals(
        written.resolve("data"),
        Path.of(unitSetting(unit, "WorkingDirectory")).resolve(data).normalize());
    assertTrue(
        Integer.parseInt(unitSetting(unit, "TimeoutStopSec")) > DeployedSettings.STOP_SECONDS);
  }

  /** Returns HAProxy's messages about a configuration, followed by its exit code. */
  private static List<String> haproxy(String name, Map<String, String> variables)
      throws IOException, InterruptedException {
    String file = FOLDER.resolve("haproxy").resolve(name).toString();
    ProcessBuilder check =
        new ProcessBuilder("haproxy", "-c", "-f", file).redirectErrorStream(true);
    for (int node = 1; node <= 5; node++) {
      check.environment().put("RAFTKV_" + node, "127.0.0.1"); // unknown names cause warnings
    }
    check.environment().putAll(variables);
    Process process = check.start();
    List<String> said =
        new ArrayList<>(
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList());
    said.add(String.valueOf(process.waitFor()));
    return said;
  }

  @ParameterizedTest
  @ValueSource(strings = {"haproxy.cfg", "haproxy-tls.cfg"})
  void haproxyAcceptsItsConfiguration(String name, @TempDir Path folder) throws Exception {
    Programs.require("haproxy", "haproxy");
    Path own = folder.resolve("check.pem");
    TestIdentity identity = TestCa.named("deployed").issue(CertificateSpec.client("check"));
    Files.writeString(own, identity.chainText() + identity.keyText());
    assertEquals(
        List.of("Configuration file is valid", "0"),
        haproxy(name, Map.of("RAFTKV_CHECK_CERT", own.toString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"haproxy.cfg", "haproxy-tls.cfg"})
  void haproxyReadsFiveNodesAndNewAddressesAtAReload(String name) throws Exception {
    Programs.require("haproxy", "haproxy");
    for (String port : List.of("RAFTKV_HTTP_5", "RAFTKV_GRPC_5")) {
      List<String> said = haproxy(name, Map.of(port, "none"));
      assertTrue(said.stream().anyMatch(line -> line.contains("/n5'")), said::toString);
      assertEquals("1", said.getLast());
    }
    // A reload sees the variables that the configuration itself set before.
    assertEquals("0", haproxy(name, Map.of("NODE_1", "no address")).getLast());
  }
}
