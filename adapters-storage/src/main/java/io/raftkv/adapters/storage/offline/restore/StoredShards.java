package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads what files say about shards, without loading their keys. */
public final class StoredShards {
  private StoredShards() {}

  /** Returns whether the file is a snapshot that has only some keys of its store. */
  public static boolean isPartial(Path file, DataKeys keys) throws IOException {
    try (InputStream in = keys.decrypt(Files.newInputStream(file), file.toString())) {
      return SnapshotReader.shards(in).stream()
          .anyMatch(
              entry ->
                  entry instanceof ShardEntry.OwnedRanges owned && !owned.ownedRanges().isAll());
    } catch (MalformedBytesException noSnapshot) {
      return false;
    }
  }

  /** Returns the shard map of a stopped node whose folders are sound. */
  public static ShardMap shardMap(Path dataFolder, DataKeys keys, OfflineMember member)
      throws IOException {
    StateMachine machine = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    Path path = dataFolder.resolve(DataDirectory.SNAPSHOTS);
    SnapshotFolder folder = new SnapshotFolder(NioFolder.existing(path, keys));
    List<SnapshotFolder.Stored> stored = Files.notExists(path) ? List.of() : folder.newestFirst();
    try {
      if (!stored.isEmpty()) {
        StateLoader loader = machine.loader();
        try (InputStream in = folder.open(stored.getFirst())) {
          SnapshotReader.shards(in).forEach(loader::add);
        }
        machine.install(
            loader, new AppliedState(0, stored.getFirst().index(), 0, 0, 0, loader.hash()));
      }
      var _ = member.read(machine.view().appliedIndex(), entry -> applyToShardMap(entry, machine));
    } catch (MalformedBytesException e) {
      throw new IOException("the table of shards cannot be read: " + e.getMessage(), e);
    }
    return machine.ownership().map();
  }

  private static void applyToShardMap(LogEntry entry, StateMachine machine) {
    List<Command> steps =
        entry.batch().commands().stream()
            .filter(command -> command instanceof Command.ShardOp(ShardCommand.MapCommand _))
            .toList();
    if (!steps.isEmpty()) {
      var _ =
          machine.apply(
              new LogEntry(
                  entry.term(),
                  entry.index(),
                  new CommandBatch(entry.batch().proposedAtMillis(), steps)));
    }
  }
}
