package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.wiring.NodeComponent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the start in a folder of etcd, before and after its conversion. */
final class ConvertedStartTest {
  @TempDir private Path data;

  private Configuration node(String name) {
    String[] flags = {
      "--storage.data-dir=" + data,
      "--server.http-addr=127.0.0.1:0",
      "--server.grpc-addr=127.0.0.1:0",
      "--raft.enabled",
      "--raft.bootstrap",
      "--raft.raft-dir=" + data.resolve("raft"),
      "--raft.node-id=" + name,
      "--raft.raft-addr=127.0.0.1:23201"
    };
    return assertInstanceOf(ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1"))
        .configuration();
  }

  @Test
  void aNodeWritesNothingIntoAFolderOfEtcd() throws IOException {
    Files.createDirectories(data.resolve("member/wal"));
    Node node = NodeComponent.createNode(node("a"));
    String reason = String.valueOf(node.start());
    node.stop();
    assertTrue(
        reason.endsWith("raftkv convert --from-etcd " + data + " --data-dir " + data), reason);
    try (Stream<Path> files = Files.list(data)) {
      assertEquals(List.of(data.resolve("member")), files.toList());
    }
  }

  /** The texts are as they were stored, without and with an origin. Never change them. */
  @ParameterizedTest
  @CsvSource({"'', ''", "'origin=1f,2e', '1f,2e'"})
  void storedConversionsStayReadable(String line, String origin) throws IOException {
    Path snapshots = Files.createDirectory(data.resolve("snapshots"));
    Files.createFile(snapshots.resolve("snapshot-00000000000000000007.rkv"));
    Files.writeString(
        data.resolve("etcd-conversion.properties"),
        "#Written by raftkv convert\nfingerprint=\nindex=7\nmember.a=127.0.0.1\\:23201\n" + line);
    assertEquals(
        new StartMode.CreateTogether(Map.of("a", "127.0.0.1:23201"), false, origin),
        mode(node("a")));
  }

  @Test
  void theMembersOfTheConversionReplaceTheSettingsUntilALaterSnapshot() throws IOException {
    Path snapshots = Files.createDirectory(data.resolve("snapshots"));
    Files.createFile(snapshots.resolve("snapshot-00000000000000000007.rkv"));
    Map<String, String> members = Map.of("a", "127.0.0.1:23201", "b", "127.0.0.1:23202");
    new Conversion(data).complete("", members, "1f,2e", EtcdPeers.NONE);
    StartMode configured = new StartMode.CreateAlone(false);
    assertEquals(new StartMode.CreateTogether(members, false, "1f,2e"), mode(node("a")));
    assertEquals(
        mode(node("a")),
        mode(
            node("a")
                .with(Settings.INITIAL_CLUSTER, "a=127.0.0.1:23201")
                .with(Settings.JOIN_ADDR, "http://127.0.0.1:1")),
        "a node that rejoins would wait, and advise flags that do nothing here");
    assertNull(StartRules.rejectionReason(node("a"), DataDirectory.read(data)));
    assertTrue(
        String.valueOf(StartRules.rejectionReason(node("b"), DataDirectory.read(data)))
            .contains("was converted for the members"));
    Files.createFile(snapshots.resolve("snapshot-00000000000000000009.rkv"));
    assertEquals(configured, mode(node("a")));
  }

  private StartMode mode(Configuration node) {
    return StartRules.startMode(node, DataDirectory.read(data).seedMark());
  }
}
