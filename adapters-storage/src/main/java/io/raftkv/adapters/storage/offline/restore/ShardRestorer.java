package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.InitialMembersFile;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.ownership.SnapshotShards;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.snapshot.StateMetadata;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates a data folder from a backup with shards: one plain store, or one node's part of a
 * cluster. The snapshot of the first group is written last, so a folder that has it is complete.
 */
public final class ShardRestorer {
  private final SortedBackup backup;
  private final SnapshotHeader header;
  private final DataKeys dataKeys;

  /** A test of one group's keys. */
  @FunctionalInterface
  public interface Trial {
    /** Tests the data folder of a standalone server, which must have the expected state. */
    void run(Path dataFolder, SnapshotSummary expected) throws IOException;
  }

  private interface Use {
    ToolResult<Restorer.Result> of(ShardRestorer read) throws IOException;
  }

  private ShardRestorer(SortedBackup backup, SnapshotHeader header, DataKeys dataKeys) {
    this.dataKeys = dataKeys;
    this.backup = backup;
    this.header = header;
  }

  /** Returns whether the backup needs this kind of restore. The stream stays where it is. */
  public static boolean isFor(BufferedInputStream backup) throws IOException {
    return SnapshotReader.hasShards(backup);
  }

  /** Returns why a snapshot that lacks keys of its store cannot be restored. */
  public static String partial(String from) {
    return from
        + " is the snapshot of one group, and lacks the keys of other shards; use a backup, or make one from the nodes' folders with raftkv recover --to-backup";
  }

  /**
   * Restores a backup.
   *
   * @param from the origin of the stream, for messages
   * @param cluster null for one plain store with all keys
   */
  public static ToolResult<Restorer.Result> of(
      InputStream in,
      String from,
      Path dataFolder,
      DataKeys keys,
      @Nullable NewCluster cluster,
      Progress progress)
      throws IOException {
    BiPredicate<Shard, ShardMap> isOwn =
        (shard, map) ->
            cluster == null || cluster.nodesOf(shard, map).containsKey(cluster.nodeId());
    Use use =
        read ->
            cluster == null || read.backup.layout().map().live().isEmpty()
                ? read.plain(dataFolder)
                : read.node(dataFolder, cluster);
    return Restorer.into(
        dataFolder,
        keys,
        _ -> {
          WorkFolder work = WorkFolder.at(dataFolder.resolve(DataDirectory.RESTORING));
          ToolResult<Restorer.Result> result =
              read(progress.counting(in), from, keys, new SortedBackup(work, isOwn), use);
          work.close(); // after an error it stays, and marks the restore as unfinished
          return result;
        });
  }

  /**
   * Restores one group after the other for a trial, so that only the largest must fit in memory.
   */
  public static ToolResult<Restorer.Result> onTrial(
      InputStream in, String from, Path folder, DataKeys keys, Trial trial, Progress progress)
      throws IOException {
    try (WorkFolder work = WorkFolder.at(folder.resolve(DataDirectory.RESTORING))) {
      return read(
          progress.counting(in),
          from,
          keys,
          new SortedBackup(work, (_, _) -> true),
          read -> read.tryEach(work, trial));
    }
  }

  private static ToolResult<Restorer.Result> read(
      InputStream source, String from, DataKeys keys, SortedBackup backup, Use use)
      throws IOException {
    try {
      SnapshotHeader header;
      try (backup) {
        header = SnapshotReader.load(source, backup);
      }
      return backup.layout().ownedRanges().isAll()
          ? use.of(new ShardRestorer(backup, header, keys))
          : new ToolResult.Refused<>(partial(from));
    } catch (MalformedBytesException e) {
      return Restorer.refused(from, e);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private ToolResult<Restorer.Result> plain(Path dataFolder) throws IOException {
    List<SpooledKeys> all = backup.groups().values().stream().flatMap(List::stream).toList();
    return result(
        List.of(), write(dataFolder, backup.metadata(header.view().asRestored()), all).keys());
  }

  private ToolResult<Restorer.Result> node(Path dataFolder, NewCluster cluster) throws IOException {
    SnapshotShards layout = backup.layout();
    StateMetadata metadata = backup.metadata(header.view().asRestored());
    List<Long> own = new ArrayList<>();
    List<ShardEntry> entries = new ArrayList<>();
    long keys = 0;
    for (Shard shard : layout.map().all()) {
      List<SpooledKeys> files = backup.groups().get(shard.id());
      if (files != null) {
        Path folder = DataDirectory.shard(dataFolder, shard.id());
        InitialMembersFile.write(folder, cluster.nodesOf(shard, layout.map()));
        keys += write(folder, ofShard(metadata, files.getFirst()), files).keys();
        own.add(shard.id());
      }
    }
    entries.add(SnapshotShards.ownedRangesEntry(layout.outsideShards()));
    entries.addAll(layout.mapWithoutTransfers(shard -> cluster.nodesOf(shard, layout.map())));
    entries.addAll(backup.leaseShards());
    keys +=
        write(dataFolder, metadata.with(entries), backup.groups().getOrDefault(0L, List.of()))
            .keys();
    return result(own, keys);
  }

  /** Returns the metadata of a shard. It gets the users later, once the old tokens have ended. */
  private static StateMetadata ofShard(StateMetadata first, SpooledKeys keys) {
    List<Lease> copies =
        first.leases().stream()
            .filter(keys::uses)
            .map(lease -> new Lease(lease.id(), lease.timeToLiveOfCopies(), lease.grantIndex()))
            .toList();
    return new StateMetadata(
        first.view(),
        Command.Compact.NEVER,
        List.of(SnapshotShards.ownedRangesEntry(keys.ownedRanges())),
        copies,
        List.of(),
        List.of());
  }

  private ToolResult<Restorer.Result> tryEach(WorkFolder work, Trial trial) throws IOException {
    StateMetadata metadata =
        backup.metadata(header.view().asRestored().withStoreId(Command.NO_STORE_ID));
    long keys = 0;
    for (List<SpooledKeys> files : backup.groups().values()) {
      try (WorkFolder data = WorkFolder.at(work.path().resolve("data"))) {
        SnapshotSummary written = write(data.path(), metadata, files);
        trial.run(data.path(), written);
        keys += written.keys();
      }
    }
    return keys == header.view().keys()
        ? result(List.of(), keys)
        : new ToolResult.Refused<>(
            "the shards have " + keys + " keys, but the backup says " + header.view().keys());
  }

  private SnapshotSummary write(Path dataFolder, StateMetadata metadata, List<SpooledKeys> keys)
      throws IOException {
    SnapshotFolder snapshots =
        new SnapshotFolder(NioFolder.at(dataFolder.resolve(DataDirectory.SNAPSHOTS), dataKeys));
    MergedState state = new MergedState(metadata, keys);
    SnapshotHeader own = new SnapshotHeader(state.view(), header.createdAtMillis());
    var _ = snapshots.writeSeed(state, own, List.of(), () -> {});
    return SnapshotSummary.of(own);
  }

  private ToolResult<Restorer.Result> result(List<Long> own, long keys) {
    return new ToolResult.Done<>(
        new Restorer.Result.FromShards(
            SnapshotSummary.of(header),
            backup.layout().map().live().size(),
            own,
            keys,
            backup.authState()));
  }
}
