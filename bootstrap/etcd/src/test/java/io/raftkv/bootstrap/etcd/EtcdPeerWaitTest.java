package io.raftkv.bootstrap.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.network.EtcdProbe;
import io.raftkv.adapters.raft.network.EtcdProbe.Answer;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdPeerWaitTest {
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({
    "YES, true, member:1 other:1",
    "YES, false, member:1 other:1",
    "UNKNOWN, true, member:1",
    "UNKNOWN, false, ''",
    "NO, true, ''",
    "NO, false, ''"
  })
  void etcdStopsEveryNodeAndSilenceALoneOne(Answer answer, boolean isAlone, String awaited) {
    EtcdPeers peers = new EtcdPeers(1, Set.of("member:1"), Set.of("other:1"));
    List<String> named =
        EtcdPeerWait.reasons(peers, isAlone, _ -> answer).stream()
            .map(reason -> reason.split(" ", -1)[3])
            .toList();
    assertEquals(awaited, String.join(" ", named));
  }

  /** Returns whether a start goes on before it is stopped in its third round. */
  private boolean goesOn(boolean inCluster) {
    String[] flags = {"--storage.data-dir=" + data, "--raft.enabled=" + inCluster};
    AtomicInteger checks = new AtomicInteger();
    return EtcdPeerWait.await(
        assertInstanceOf(ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1"))
            .configuration(),
        DataDirectory.read(data).seedMark(),
        () -> new EtcdProbe(null, null, Duration.ofMillis(20)),
        () -> checks.incrementAndGet() > 2);
  }

  @Test
  void everyStartAsksUntilTheNodeHasServed() throws IOException {
    Files.createFile(
        Files.createDirectory(data.resolve("snapshots"))
            .resolve("snapshot-00000000000000000007.rkv"));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      EtcdPeers peers = new EtcdPeers(-1, Set.of(address), Set.of());
      Conversion conversion = new Conversion(data);
      conversion.complete("", Map.of("a", "a:1", "b", address), "", peers);
      assertEquals(peers, conversion.found().seedMark().peers());
      assertTrue(goesOn(true));
      assertFalse(goesOn(false));
      conversion.complete("", Map.of("a", "a:1"), "", peers);
      assertFalse(goesOn(true));
      conversion.markServed(false);
      assertTrue(goesOn(true));
    }
  }
}
