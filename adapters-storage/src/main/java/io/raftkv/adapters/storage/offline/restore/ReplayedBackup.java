package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.adapters.storage.snapshot.SnapshotWriter;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.ownership.SnapshotShards;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.snapshot.StateMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Makes a later backup from a backup and the records of the change log after it. Keys and values
 * lie in temporary, encrypted files. The result has the shards of the earlier backup. For one
 * thread.
 */
public final class ReplayedBackup {
  private static final long MEMORY_BYTES = 16 << 20;

  private final SortedBackup base;
  private final StateMetadata metadata;
  private final ChangedKeys changed;
  private final Map<Long, Lease> leases = new TreeMap<>();
  private ShardMap map;
  private long index;
  private long revision;
  private long clockMillis;
  private long compacted;

  /** The records after a backup. */
  @FunctionalInterface
  public interface Records {
    void forEach(Consumer<ChangeRecord> consumer) throws IOException;
  }

  /**
   * The later backup.
   *
   * @param contents a plain snapshot. The caller closes the stream, which frees its space on the
   *     disk
   * @param keysHash a hash over only the keys, with their values and numbers
   */
  public record Result(InputStream contents, long bytes, StateDigest keysHash) {}

  private ReplayedBackup(SortedBackup base, AppliedState view, WorkFolder work) {
    this.base = base;
    metadata = base.metadata(view);
    changed = new ChangedKeys(work, MEMORY_BYTES);
    metadata.leases().forEach(lease -> leases.put(lease.id(), lease));
    map = base.layout().map();
    index = view.appliedIndex();
    revision = view.revision();
    clockMillis = view.clockMillis();
    compacted = metadata.compacted();
  }

  /**
   * Applies the records to a backup. The same input gives the same bytes.
   *
   * @param millis the time of the result
   * @param folder a folder without data, which holds the temporary files as during a restore
   * @throws MalformedBytesException if the backup is damaged
   */
  public static Result of(
      InputStream backup, Records records, long millis, Path folder, Progress progress)
      throws IOException, MalformedBytesException {
    Path restoring = folder.resolve(DataDirectory.RESTORING);
    // Beside the shards of an interrupted restore, the folder must stay as the mark that they are
    // unfinished.
    boolean isMark = Files.exists(folder.resolve(DataDirectory.SHARDS));
    try (WorkFolder work = WorkFolder.at(isMark ? restoring.resolve("replay") : restoring)) {
      SortedBackup base = new SortedBackup(work, (_, _) -> true);
      SnapshotHeader header;
      try (base) {
        header = SnapshotReader.load(progress.counting(backup), base);
      }
      ReplayedBackup replayed = new ReplayedBackup(base, header.view(), work);
      records.forEach(replayed::apply);
      return write(replayed.state(), millis, work.path().resolve("replayed"));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private void apply(ChangeRecord record) {
    revision = Math.max(revision, record.highestRevision());
    record.keys().forEach(changed::add);
    if (record.group() == 0) {
      index = Math.max(index, record.end().index());
      clockMillis = Math.max(clockMillis, record.atMillis());
      base.authState().forgetExpired(record.atMillis());
    }
    record.events().forEach(this::apply);
  }

  private void apply(ChangeEvent event) {
    switch (event) {
      case ChangeEvent.LeaseGranted(long id, long timeToLive, var owner) ->
          leases.put(id, new Lease(id, timeToLive, index, owner));
      case ChangeEvent.LeaseEnded(long id) -> leases.remove(id);
      case ChangeEvent.AccessChanged(var change) -> {
        var _ = base.authState().apply(change, false);
      }
      case ChangeEvent.TokensEnded(long leastEpoch) -> base.authState().endTokens(leastEpoch);
      case ChangeEvent.Compacted(long upTo) -> compacted = Math.max(compacted, upTo);
      case ChangeEvent.KeptTogether(var keys) ->
          map = map.isInOneGroup(keys.range()) ? map.keepingTogether(keys) : map;
      case ChangeEvent.SplitAllowed(var range) -> map = map.allowingSplit(range);
      case ChangeEvent.Ordering _ -> {}
    }
  }

  private MergedState state() {
    List<SpooledKeys> files =
        base.groups().values().stream().flatMap(List::stream).sorted(SpooledKeys.BY_RANGE).toList();
    AppliedState from = metadata.view();
    AppliedState view =
        new AppliedState(
            from.appliedTerm(),
            index,
            revision,
            from.keys(),
            clockMillis,
            from.hash(),
            from.storeId(),
            from.restored());
    return new MergedState(
        new StateMetadata(
            view,
            compacted,
            new SnapshotShards(KeyRanges.ALL, map).mapWithoutTransfers(Shard::replicas),
            List.copyOf(leases.values()),
            base.authState().entries(),
            metadata.clients()),
        List.of(changed.applyTo(files)));
  }

  /** Writes the state to a file and opens that, so that it stays readable after its removal. */
  private static Result write(MergedState state, long millis, Path file)
      throws IOException, MalformedBytesException {
    DataKeys cipher = DataKeys.temporary();
    long bytes;
    try (OutputStream out = cipher.encrypt(Files.newOutputStream(file))) {
      bytes = SnapshotWriter.write(state, millis, out);
    }

    return new Result(
        cipher.decrypt(Files.newInputStream(file), file.toString()), bytes, state.keysHash());
  }
}
