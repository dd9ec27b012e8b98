package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.LockKeys;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.SnapshotShards;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateSink;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The statistics of a verified snapshot or backup.
 *
 * @param bytes the size of the snapshot
 * @param expiring the number of keys with a time to live
 */
public record SnapshotContents(
    SnapshotSummary summary,
    long bytes,
    long expiring,
    long users,
    long apiKeys,
    SnapshotShards layout) {
  private static final int PIECE_BYTES = 1 << 16;

  /**
   * Receives each key while the snapshot is read, before the whole snapshot is known to be sound.
   */
  @FunctionalInterface
  public interface KeySink {
    /**
     * Receives a key, unless it belongs to a lock.
     *
     * @param deadlineMillis the time when the key expires; {@link Command#NO_DEADLINE} means never
     * @param leaseMillis the time to live of the key's lease; 0 if the key has none
     */
    void key(Key key, Value value, long deadlineMillis, long leaseMillis);
  }

  /**
   * Verifies a snapshot and keeps none of its data in memory. The memory needed is small, whatever
   * size the snapshot has or claims to have.
   *
   * @param copy a stream that receives all bytes of the snapshot
   * @throws MalformedBytesException if the stream is not a whole snapshot
   */
  public static SnapshotContents read(InputStream from, OutputStream copy, KeySink keys)
      throws IOException, MalformedBytesException {
    Counter counter = new Counter(keys);
    InputStream copied =
        new FilterInputStream(from) {
          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            int count = super.read(into, offset, Math.min(length, PIECE_BYTES));
            copy.write(into, offset, Math.max(0, count));
            return count;
          }
        };
    SnapshotReader reader = new SnapshotReader(copied).open(SnapshotReader.OF_BACKUP);
    SnapshotHeader header = reader.load(counter);
    return new SnapshotContents(
        SnapshotSummary.of(header),
        reader.offset(),
        counter.expiring,
        counter.users,
        counter.apiKeys,
        SnapshotShards.of(counter.shards));
  }

  /** Passes the state of a snapshot to a sink, and verifies the snapshot meanwhile. */
  public static void load(InputStream from, StateSink sink)
      throws IOException, MalformedBytesException {
    var _ = SnapshotReader.load(from, sink);
  }

  /** Checks the state as a restore does, and counts its parts. */
  private static final class Counter extends StateCheck {
    private final KeySink keys;
    private final Map<Long, Long> leaseMillis = new HashMap<>();
    private final List<ShardEntry> shards = new ArrayList<>();
    private KeyRanges ownedRanges = KeyRanges.ALL;
    private long expiring;
    private long users;
    private long apiKeys;

    Counter(KeySink keys) {
      this.keys = keys;
    }

    @Override
    public void add(Lease lease) {
      super.add(lease);
      leaseMillis.put(lease.id(), lease.timeToLiveMillis());
    }

    @Override
    protected void accept(Key key, VersionedValue versioned) {
      expiring += versioned.hasDeadline() ? 1 : 0;
      // The keys outside of these ranges are outdated copies of keys that have moved.
      if (ownedRanges.contains(key) && !LockKeys.isContender(key, versioned.lease())) {
        keys.key(
            key,
            versioned.value(),
            versioned.deadlineMillis(),
            leaseMillis.getOrDefault(versioned.lease(), 0L));
      }
    }

    @Override
    public void add(AuthEntry entry) {
      super.add(entry);
      users += entry instanceof User ? 1 : 0;
      apiKeys += entry instanceof ApiKey ? 1 : 0;
    }

    @Override
    public void add(ShardEntry entry) {
      super.add(entry);
      shards.add(entry);
      if (entry instanceof ShardEntry.OwnedRanges owned) {
        ownedRanges = owned.ownedRanges();
      }
    }
  }
}
