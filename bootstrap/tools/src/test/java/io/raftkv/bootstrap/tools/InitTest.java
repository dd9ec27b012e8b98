package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.StandbySettings;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.trust.PemText;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of {@code raftkv init}. SecureClusterRecipesIT starts the cluster. */
final class InitTest {
  private static final String NODES = "DB1.example n2=192.0.2.2:1,2,3 2001:db8:0::3";

  @TempDir Path temporary;
  @TempDir Path links;
  private Path folder;

  @BeforeEach
  void chooseFolder() {
    folder = temporary.resolve("it's new");
  }

  private Ended init(String line) {
    List<String> arguments = new ArrayList<>(List.of("init", folder.toString()));
    arguments.addAll(List.of(line.split(" ")));
    return Ended.of(new byte[0], arguments.toArray(String[]::new));
  }

  private String succeed(String line) {
    Ended ended = init(line);
    assertEquals(0, ended.code(), ended.err());
    return ended.out() + ended.err();
  }

  private Map<Path, String> contents() throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(temporary)) {
      for (Path path : paths.skip(1).toList()) {
        contents.put(path, Files.isDirectory(path) ? "" : Files.readString(path));
      }
    }
    return contents;
  }

  private void assertRefused(String line, String reason) throws IOException {
    Map<Path, String> before = contents();
    Ended ended = init(line);
    assertNotEquals(0, ended.code());
    assertTrue(ended.err().contains(reason), ended.err());
    assertEquals(before, contents());
  }

  private static Configuration settings(Path node, Map<String, String> environment) {
    ConfigOutcome outcome =
        ConfigSource.load(
            new String[] {"--config=" + node.resolve("kvstore.yaml")}, environment, false, "1");
    return assertInstanceOf(ConfigOutcome.Run.class, outcome, outcome::toString).configuration();
  }

  @ParameterizedTest
  @CsvSource({"db1.example, :8080", "n2, 192.0.2.2:1", "ip-2001-db8--3, [2001:db8::3]:8080"})
  void theServerAcceptsANodesFolderAnywhere(String name, String http) throws IOException {
    succeed(NODES + " --extra-host kv.example");
    Path node = Files.move(folder.resolve("nodes", name), temporary.resolve("a ${B} c"));
    Configuration settings = settings(node, Map.of());

    assertEquals(http, settings.value(Settings.HTTP_ADDR).toString());
    assertEquals(node.resolve("data"), settings.value(Settings.DATA_DIR));
    assertEquals(
        Path.of("/state/data"),
        settings(node, Map.of("STATE_DIRECTORY", "/state")).value(Settings.DATA_DIR));
    assertTrue(
        NodeTls.ofPeers(settings, InstantSource.system()).expiry().at().isAfter(Instant.now()));
    PemText certificate = new PemText("", "", Files.readString(node.resolve("cert.pem")));
    assertTrue(certificate.certificates().toString().contains("DNSName: kv.example"));
  }

  @Test
  void renewedAndAddedNodesKeepTheExtraHosts() throws IOException {
    succeed("a b --extra-host kv.example");
    Files.move(folder.resolve("nodes/b"), temporary.resolve("old"));
    succeed("--add b c");
    for (String node : List.of("b", "c")) {
      PemText text =
          new PemText("", "", Files.readString(folder.resolve("nodes", node, "cert.pem")));
      assertTrue(text.certificates().toString().contains("DNSName: kv.example"), node);
    }
  }

  @Test
  void renewalReplacesOnlyKeysAndCertificates() throws IOException {
    succeed(NODES);
    succeed("--add db4 --extra-host 2001:db8::9");
    Map<Path, String> before = contents();
    succeed("--renew");
    Map<Path, String> changed = contents();
    changed.entrySet().removeAll(before.entrySet());
    assertEquals(8, changed.size());
    assertTrue(
        changed.keySet().stream()
            .allMatch(file -> file.endsWith("key.pem") || file.endsWith("cert.pem")));
    Path node = folder.resolve("nodes/db4");
    assertTrue(
        NodeTls.ofPeers(settings(node, Map.of()), InstantSource.system())
            .expiry()
            .at()
            .isAfter(Instant.now()));
    PemText certificate = new PemText("", "", Files.readString(node.resolve("cert.pem")));
    assertTrue(certificate.certificates().toString().contains("2001:db8:0:0:0:0:0:9"));
    assertRefused("--renew db4", "give no NODE");
    replaceAuthority(Instant.now().plusSeconds(3_600));
    assertRefused("--renew", "lacks the authority");
  }

  @Test
  void aStandbysNodesHoldNoSecretOfThePrimaryButTheToken() throws IOException {
    succeed("e1 e2");
    Path east = folder;
    folder = temporary.resolve("west");
    String standby = "--standby-of=" + Files.createSymbolicLink(links.resolve("east"), east);
    assertRefused(standby + " w1 x=e2", "port is taken");
    succeed(standby + " w1 w2");
    succeed("--add w3");
    Configuration primary = settings(east.resolve("nodes/e1"), Map.of());
    assertEquals(
        List.of("https://w1:8080", "https://w2:8080"), primary.value(StandbySettings.PEER));
    assertFalse(primary.value(StandbySettings.FOLLOW_WHEN_EMPTY));
    for (String name : List.of("w1", "w3")) {
      Path node = folder.resolve("nodes", name);
      Configuration own = settings(node, Map.of());
      assertEquals(primary.value(StandbySettings.TOKEN), own.value(StandbySettings.TOKEN));
      assertTrue(own.value(StandbySettings.FOLLOW_WHEN_EMPTY));
      for (String secret : List.of("cluster-token", "jwt-secret", "admin-password", "admin-key")) {
        String text = Files.readString(east.resolve("secrets", secret)).strip();
        assertFalse(Files.readString(node.resolve("kvstore.yaml")).contains(text), secret);
      }
    }
    Map<Path, String> before = contents();
    succeed(standby + " w1 w2");
    assertEquals(before, contents());
    folder = temporary.resolve("north");
    assertRefused(standby + " n1", "has the other site https://w1:8080");
    assertRefused("--standby-of=" + links + " n1", "needs the folder that raftkv init wrote");
  }

  @Test
  void secretsStayPrivate() throws IOException {
    String printed = succeed(NODES);
    for (String name : List.of("cluster-token", "jwt-secret", "admin-password", "admin-key")) {
      assertFalse(printed.contains(Files.readString(folder.resolve("secrets", name)).strip()));
    }
    String caKey = Files.readString(folder.resolve("secrets/ca-key.pem"));
    assertEquals(1, contents().values().stream().filter(text -> text.contains(caKey)).count());
    for (Path path : contents().keySet()) {
      assertEquals(
          Files.isDirectory(path) ? "rwx------" : "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }
    assertTrue(printed.contains("it'\"'\"'s new/kvcli.conf'\n"), printed);
  }

  @Test
  void aSecondRunCompletesAKilledOneAndKeepsEdits() throws IOException {
    Path unfinished = Files.createDirectories(folder.resolve(".init-unfinished"));
    Files.writeString(unfinished.resolve("ca.pem"), "-----BEG");
    succeed(NODES);
    Files.writeString(folder.resolve("nodes/db1.example/kvstore.yaml"), "edited");
    Map<Path, String> before = contents();

    Files.move(folder.resolve("kvcli.conf"), unfinished);
    succeed(NODES);
    assertEquals(before, contents());

    Files.move(folder.resolve("nodes/n2"), unfinished);
    succeed(NODES);
    Map<Path, String> after = contents();
    after.entrySet().removeAll(before.entrySet());
    assertEquals(
        List.of(folder.resolve("nodes/n2/cert.pem"), folder.resolve("nodes/n2/key.pem")),
        List.copyOf(after.keySet()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a:8080 | all three ports",
        "[::1]:80 | all three ports",
        "a:1,1,2 | three different",
        "a:1,2,70000 | three different",
        "../x=a | the NAME",
        "0.0.0.0 | a host is",
        "a_b | a host is",
        "a/b | a host is",
        "https://a | a host is",
        "1.2.3.456 | a host is",
        "a --extra-host=${X} | a host is",
        "a a | name is taken",
        "x=::1 y=[0::1]:1,2,8080 | port is taken",
        "--add a | is missing"
      })
  void badNodesCreateNothing(String line, String reason) throws IOException {
    assertRefused(line, reason);
  }

  @Test
  void addsOnlyNodesThatFit() throws IOException {
    succeed(NODES);
    assertRefused("n4=db4", "give --add");
    Map<Path, String> before = contents();
    succeed("--add n4=db4");
    assertTrue(contents().entrySet().containsAll(before.entrySet()));

    assertRefused("--add db5 n4=db6", "name is taken");
    assertRefused("--add n5=db4", "port is taken");
    succeed("--add db5 n6=db6 n5=db4:18080,19090,17000");
    Files.writeString(folder.resolve("secrets/jwt-secret"), "");
    assertRefused("--add db5", "jwt-secret must hold");
    Files.move(folder.resolve("secrets"), temporary.resolve("safe"));
    assertRefused(NODES, "holds other files");
    assertRefused("--add db5", "needs the folder that raftkv init wrote");
    folder = temporary.resolve("other");
    succeed(NODES);
    succeed("--add db5");
  }

  @Test
  void anExpiredAuthorityIsReplaced() throws IOException {
    succeed(NODES);
    replaceAuthority(Instant.now().minusSeconds(60));
    assertRefused("--add db4", "replace it and ca-key.pem");
    replaceAuthority(Instant.now().plusSeconds(3_600));
    succeed("--add db4");
  }

  private void replaceAuthority(Instant end) throws IOException {
    CertifiedKeyPair ca = CertifiedKeyPair.newCa(end.minusSeconds(7_200), end);
    Files.writeString(folder.resolve("secrets/ca.pem"), ca.certificateText());
    Files.writeString(folder.resolve("secrets/ca-key.pem"), ca.keyText());
  }
}
