package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.ownership.SnapshotShards;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateSink;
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
     * Receives a key.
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
    long[] bytes = new long[1];
    byte[] piece = new byte[PIECE_BYTES];
    SnapshotHeader header =
        SnapshotReader.load(
            into -> {
              while (into.hasRemaining()) {
                int count = from.read(piece, 0, Math.min(piece.length, into.remaining()));
                if (count < 0) {
                  return;
                }
                copy.write(piece, 0, count);
                into.put(piece, 0, count);
                bytes[0] += count;
              }
            },
            counter);
    return new SnapshotContents(
        SnapshotSummary.of(header),
        bytes[0],
        counter.expiring,
        counter.users,
        counter.apiKeys,
        SnapshotShards.of(counter.shards));
  }

  /** Passes the state of a snapshot to a sink, and verifies the snapshot meanwhile. */
  public static void load(InputStream from, StateSink sink)
      throws IOException, MalformedBytesException {
    var _ =
        SnapshotReader.load(
            into ->
                into.position(
                    into.position()
                        + from.readNBytes(
                            into.array(), into.arrayOffset() + into.position(), into.remaining())),
            sink);
  }

  /** Checks the state as a restore does, and counts its parts. */
  private static final class Counter implements StateSink {
    private final StateCheck check = new StateCheck();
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
      check.add(lease);
      leaseMillis.put(lease.id(), lease.timeToLiveMillis());
    }

    @Override
    public void compactedTo(long revision) {
      check.compactedTo(revision);
    }

    @Override
    public void add(
        Key key,
        Value value,
        long version,
        long createRevision,
        long modRevision,
        long deadlineMillis,
        long lease) {
      check.add(key, value, version, createRevision, modRevision, deadlineMillis, lease);
      expiring += deadlineMillis == Command.NO_DEADLINE ? 0 : 1;
      if (ownedRanges.contains(key)) { // others are outdated copies of keys that have moved
        keys.key(key, value, deadlineMillis, leaseMillis.getOrDefault(lease, 0L));
      }
    }

    @Override
    public void add(AuthEntry entry) {
      check.add(entry);
      users += entry instanceof User ? 1 : 0;
      apiKeys += entry instanceof ApiKey ? 1 : 0;
    }

    @Override
    public void add(ClientSession client) {
      check.add(client);
    }

    @Override
    public void add(ShardEntry entry) {
      check.add(entry);
      shards.add(entry);
      if (entry instanceof ShardEntry.OwnedRanges owned) {
        ownedRanges = owned.ownedRanges();
      }
    }

    @Override
    public long keys() {
      return check.keys();
    }

    @Override
    public StateDigest hash() {
      return check.hash();
    }
  }
}
