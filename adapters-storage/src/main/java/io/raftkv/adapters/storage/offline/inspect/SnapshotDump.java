package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateSink;
import java.io.IOException;
import java.io.InputStream;

/** Shows the keys of a snapshot, block by block, and checks them as a start does. */
final class SnapshotDump implements StateSink {
  private final StateCheck check = new StateCheck();
  private final DumpSink sink;
  private final long limit;

  private SnapshotDump(DumpSink sink, long limit) {
    this.sink = sink;
    this.limit = limit;
  }

  static Dump.Result of(Folder folder, String name, long limit, DumpSink sink)
      throws IOException, UnreadableBytesException {
    SnapshotDump dump = new SnapshotDump(sink, limit);
    try (InputStream in = new SnapshotFolder(folder).open(name)) {
      SnapshotReader.Source source = SnapshotReader.Source.of(in);
      SnapshotReader.Opening opening =
          header -> {
            sink.snapshot(folder.describe(name), SnapshotSummary.of(header));
            return dump;
          };
      var _ =
          SnapshotReader.load(
              into -> {
                if (!dump.isEnough()) { // otherwise the snapshot seems to end here
                  source.read(into);
                }
              },
              opening);
      return new Dump.Result.Whole(Math.min(dump.keys(), limit));
    } catch (UnreadableBytesException e) {
      throw e.in(folder.describe(name));
    } catch (DamagedFileException e) {
      return new Dump.Result.Damaged(folder.describe(name) + " is corrupt " + e.getMessage());
    } catch (MalformedSnapshotException e) {
      return dump.isEnough()
          ? new Dump.Result.Whole(limit)
          : new Dump.Result.Damaged(
              folder.describe(name) + " is corrupt at offset " + e.offset() + ": " + e.what());
    }
  }

  private boolean isEnough() {
    return check.keys() >= limit;
  }

  @Override
  public void add(Lease lease) {
    check.add(lease);
    sink.lease(lease);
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
    if (check.keys() <= limit) {
      sink.key(key, value, version, createRevision, modRevision, deadlineMillis, lease);
    }
  }

  /** Checks the entry, but does not show it, since it can contain a password hash. */
  @Override
  public void add(AuthEntry entry) {
    check.add(entry);
  }

  /** Checks the client's requests, but does not show them, since they are not stored data. */
  @Override
  public void add(ClientSession client) {
    check.add(client);
  }

  @Override
  public void add(ShardEntry entry) {
    check.add(entry);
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
