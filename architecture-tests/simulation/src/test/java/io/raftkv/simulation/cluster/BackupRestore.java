package io.raftkv.simulation.cluster;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.member.InitialMembersFile;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.restore.NewCluster;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import io.raftkv.adapters.storage.offline.restore.ShardRestorer;
import io.raftkv.domain.key.Value;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.log.StoredSnapshot;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Restores a backup onto a simulated node. The real restore needs files, so it gets a temporary
 * folder.
 */
final class BackupRestore {
  private BackupRestore() {}

  static void restore(Value backup, SimulatedCluster cluster, Node node) {
    Map<String, String> members = new TreeMap<>();
    cluster.nodes().forEach(member -> members.put(member.name(), member.name()));
    try {
      Path folder = Files.createTempDirectory("raftkv-simulation");
      try {
        Restorer.Result result =
            restore(backup, folder, new NewCluster(node.name(), members, 0))
                .orElseThrow(
                    reason -> new AssertionError("a backup cannot be restored: " + reason));
        cluster.group(0).bootstrap(node.name(), node.disk(), members.keySet(), snapshotIn(folder));
        boolean hasShards = result instanceof Restorer.Result.FromShards;
        cluster
            .simulator()
            .count(hasShards ? RareEvent.RESTORE_WITH_SHARDS : RareEvent.RESTORE_WITHOUT_SHARDS);
        for (long id :
            result instanceof Restorer.Result.FromShards shards ? shards.own() : List.<Long>of()) {
          Path shard = folder.resolve(DataDirectory.SHARDS).resolve(Long.toString(id));
          cluster
              .group(id)
              .bootstrap(
                  node.name(),
                  node.disk(),
                  InitialMembersFile.of(shard).keySet(),
                  snapshotIn(shard));
        }
      } finally {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(file);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ToolResult<Restorer.Result> restore(Value backup, Path folder, NewCluster cluster)
      throws IOException {
    BufferedInputStream in =
        new BufferedInputStream(new ByteArrayInputStream(backup.unsafeArray()));
    return ShardRestorer.isFor(in)
        ? ShardRestorer.of(in, "the backup", folder, DataKeys.none(), cluster, Progress.NONE)
        : Restorer.of(in, "the backup", folder, DataKeys.none(), Progress.NONE);
  }

  private static StoredSnapshot snapshotIn(Path dataFolder) throws IOException {
    try (Stream<Path> files = Files.list(dataFolder.resolve(DataDirectory.SNAPSHOTS))) {
      return StoredSnapshot.of(Files.readAllBytes(files.findFirst().orElseThrow()));
    }
  }
}
