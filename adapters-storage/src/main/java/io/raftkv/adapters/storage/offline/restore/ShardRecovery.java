package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.DiskOutputStream;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.snapshot.SnapshotWriter;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.shard.TxnIntent;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateMetadata;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Makes a backup from the folders of the nodes that are left of a cluster with shards. Each group
 * is taken from its newest replica, with entries that may never have been committed. One group at a
 * time is in memory. The folders are only read. For one thread.
 */
public final class ShardRecovery {
  private static final String WHOLE = "backup.rkv";
  private static final Comparator<Replica> BY_AGE =
      Comparator.comparingLong((Replica replica) -> replica.view().appliedTerm())
          .thenComparingLong(replica -> replica.view().appliedIndex());

  private final Map<Long, Replica> newest = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();
  private @Nullable String clusterId;

  private record Replica(
      long group,
      Path folder,
      DataKeys keys,
      OfflineMember member,
      AppliedState view,
      ShardOwnership ownership) {}

  /**
   * Keys that no folder has.
   *
   * @param shard null for keys of the first group
   */
  public record Gap(KeyRange range, @Nullable Shard shard) {}

  public ShardRecovery() {}

  /**
   * Reads a replica. A shard's replica that cannot be used is left out, with a note.
   *
   * @param group the id of the shard; 0 for the first group
   * @return why the node's folders must not be used; null if they may
   */
  public @Nullable String add(long group, Path folder, DataKeys keys, OfflineMember member)
      throws IOException {
    SeedState state = new SeedState(keys);
    ToolResult<QuorumRecovery.Recovered> read;
    try (state) {
      read = QuorumRecovery.read(folder, keys, member, state);
    }
    switch (read) {
      case ToolResult.Refused(String reason) -> {
        if (group == 0) {
          return reason;
        }
        notes.add("note: " + folder + " is left out: " + reason);
      }
      case ToolResult.Done(QuorumRecovery.Recovered(QuorumRecovery.Report report, _)) -> {
        if (group == 0) {
          if (clusterId != null && !clusterId.equals(report.identity().clusterId())) {
            return folder + " belongs to another cluster than the folders before it; leave it out";
          }
          clusterId = report.identity().clusterId();
        }
        report.notes().forEach(note -> notes.add("note: " + note));
        OfflineMember.Log.Sound log = report.log();
        if (log.hasLostItsEnd(report.snapshotIndex())) {
          notes.add(
              "note: %s ends at entry %s, but its node had acknowledged entries up to %s"
                  .formatted(folder, state.view().appliedIndex(), log.acknowledged()));
        } else if (log.acknowledged() == OfflineMember.Log.Sound.UNKNOWN) {
          notes.add(
              "note: "
                  + folder
                  + " is a copy, or its flush mark is lost: its node may have acknowledged more entries");
        }
        if (group == 0
            || !state.machine().ownership().isUndivided()) { // else it has never had keys
          newest.merge(
              group,
              new Replica(group, folder, keys, member, state.view(), state.machine().ownership()),
              BinaryOperator.maxBy(BY_AGE));
        }
      }
    }
    return null;
  }

  /** Returns a line for each replica that was chosen, and for everything else worth knowing. */
  public List<String> describe() {
    List<String> lines = new ArrayList<>(notes);
    for (Replica replica : newest.values()) {
      lines.add(
          "shard "
              + replica.group()
              + ": revision "
              + replica.view().revision()
              + " (entry "
              + replica.view().appliedIndex()
              + ") from "
              + replica.folder());
    }
    sources()
        .forEach(
            (group, ranges) -> {
              for (Shard shard : map().live()) {
                if (shard.id() != group && !ranges.intersect(shard.range()).isEmpty()) {
                  lines.add(
                      "note: keys of shard "
                          + shard.id()
                          + " come from shard "
                          + group
                          + ", which had them at another time; they may be outdated or incomplete");
                }
              }
            });
    return lines;
  }

  private ShardMap map() {
    return Objects.requireNonNull(newest.get(0L)).ownership().map();
  }

  /** Returns the keys to take from each group. If two serve a key, the later transfer decides. */
  private Map<Long, KeyRanges> sources() {
    Map<Long, KeyRanges> sources = new TreeMap<>();
    List<Replica> replicas = new ArrayList<>(newest.values());
    replicas.sort(Comparator.comparingLong(replica -> -replica.ownership().epoch()));
    for (Replica replica : replicas) {
      sources.put(replica.group(), replica.ownership().ownedRanges().and(rest(sources)));
    }
    for (Shard shard : map().live()) {
      Replica source = newest.get(shard.source());
      // Between the last two steps of a transfer no group serves the keys, but the source has them
      // all.
      if (shard.isMoving()
          && source != null
          && source.ownership().epoch() == shard.epoch()
          && newest.containsKey(shard.target())) {
        sources.merge(
            source.group(), KeyRanges.of(rest(sources).intersect(shard.range())), KeyRanges::or);
      }
    }
    return sources;
  }

  private static KeyRanges rest(Map<Long, KeyRanges> taken) {
    KeyRanges rest = KeyRanges.ALL;
    for (KeyRange range :
        KeyRanges.of(taken.values().stream().flatMap(ranges -> ranges.parts().stream()).toList())
            .parts()) {
      rest = rest.without(range);
    }
    return rest;
  }

  /** Returns the keys that the backup will lack. */
  public List<Gap> gaps() {
    KeyRanges rest = rest(sources());
    List<Gap> gaps = new ArrayList<>();
    for (Shard shard : map().live()) {
      rest.intersect(shard.range()).forEach(range -> gaps.add(new Gap(range, shard)));
      rest = rest.without(shard.range());
    }
    rest.parts().forEach(range -> gaps.add(new Gap(range, null)));
    return gaps;
  }

  /** Writes the backup, which gets its name once it is whole. Returns the number of its keys. */
  public long write(Path file) throws IOException {
    Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
    try (WorkFolder work = new WorkFolder(Files.createTempDirectory(parent, "raftkv-recover-"))) {
      List<SpooledKeys> keys = new ArrayList<>();
      StateMetadata metadata = null;
      for (Map.Entry<Long, KeyRanges> source : sources().entrySet()) {
        Replica replica = Objects.requireNonNull(newest.get(source.getKey()));
        try (SeedState loaded = new SeedState(replica.keys());
            StateImage image = loadResolved(replica, loaded)) {
          metadata = source.getKey() == 0 ? StateMetadata.forBackup(image) : metadata;
          source.getValue().parts().forEach(range -> keys.add(spool(work, image, range)));
        }
      }
      MergedState state = new MergedState(Objects.requireNonNull(metadata), keys);
      Path whole = work.path().resolve(WHOLE);
      try (DiskFile disk = NioFolder.existing(work.path()).create(WHOLE)) {
        try (OutputStream out = keysOfBackup().encryptBackup(DiskOutputStream.to(disk))) {
          var _ = SnapshotWriter.write(state, System.currentTimeMillis(), out);
        }
        disk.sync();
      }
      if (whole.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.setPosixFilePermissions(whole, PosixFilePermissions.fromString("rw-------"));
      }
      Files.move(whole, file);
      NioFolder.existing(parent).sync();
      return state.view().keys();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /** Returns keys that encrypt the backup if any of its data were encrypted. */
  private DataKeys keysOfBackup() {
    return newest.values().stream()
        .map(Replica::keys)
        .filter(DataKeys::encrypts)
        .findFirst()
        .orElseGet(DataKeys::none);
  }

  private static SpooledKeys spool(WorkFolder work, StateImage image, KeyRange range) {
    try (SpooledKeys keys = new SpooledKeys(work, range, image.revision())) {
      image.scan(
          range,
          entry -> {
            keys.add(entry.key(), entry.versioned());
            return true;
          });
      return keys;
    }
  }

  /** Loads a group, and finishes the transactions that other groups have committed. */
  private StateImage loadResolved(Replica replica, SeedState state) throws IOException {
    var _ =
        QuorumRecovery.read(replica.folder(), replica.keys(), replica.member(), state)
            .orElseThrow(IOException::new);
    List<Command> secondaryWrites = new ArrayList<>();
    for (Replica primary : newest.values()) {
      for (TxnIntent intent : primary.ownership().intents().open()) {
        intent.secondaryWrites().stream()
            .filter(shardWrites -> shardWrites.group() == replica.group())
            .forEach(
                shardWrites ->
                    secondaryWrites.add(
                        new Command.TwoPhaseOp(
                            new TwoPhaseCommand.Resolve(intent.id(), shardWrites.mutations()))));
      }
    }
    if (!secondaryWrites.isEmpty()) {
      AppliedState view = state.view();
      CommandBatch batch = new CommandBatch(view.clockMillis(), secondaryWrites);
      state.target().apply(new LogEntry(view.appliedTerm(), view.appliedIndex() + 1, batch));
    }
    return state.machine().image();
  }
}
