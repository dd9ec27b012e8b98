package io.raftkv.application.shard.transfer;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.routing.LeaseCopies;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * One attempt to transfer the keys of a range from one group to another, while clients read and
 * write them. No group serves the keys between their release by the one and their start at the
 * other, which takes some milliseconds. Blocks, so it needs a thread of its own.
 */
final class RangeTransferTask {
  /** The greatest number of keys in one command. */
  static final int KEYS_PER_COMMAND = 500;

  /** The number of revisions that may be missing when the source releases the keys. */
  private static final long NEARLY_THERE = 200;

  /** The number of times to catch up. Under heavy load the target never comes that near. */
  private static final int ROUNDS_MAX = 10;

  private final Group from;
  private final LocalShard source;
  private final ShardHandle to;
  private final Shard shard;
  private final KeyRange range;
  private final TransferEpoch epoch;

  /** The greatest size of a command with several keys. A larger key gets a command of its own. */
  private final int commandBytes;

  /** The size of the parts of a value that no entry holds. */
  private final int partBytes;

  private long copied; // the revision of the source up to which the target has all changes

  /** Says that the attempt cannot go on, and why. */
  static final class Stopped extends Exception {
    private static final long serialVersionUID = 1;

    Stopped(String why) {
      super(why);
    }
  }

  RangeTransferTask(LocalShard from, ShardHandle to, Shard shard, TransferEpoch epoch) {
    this.from = from.group();
    this.source = from;
    this.to = to;
    this.shard = shard;
    this.range = shard.range();
    this.commandBytes = from.groups().commonEntryBytes() / 8;
    this.partBytes = from.groups().commonEntryBytes() / 2;
    this.epoch = epoch;
  }

  void run() throws Stopped, InterruptedException {
    if (targetHasAll()) {
      var _ = release(); // so that the source knows the last epoch
      return;
    }
    prepare(new ShardCommand.KeepExpired(), ShardOwnership::keepsExpired);
    prepare(new ShardCommand.RequireFences(), ShardOwnership::requiresFences);
    awaitApplied(from); // its history does not show how the keys once came to it
    copy();
    for (int round = 0;
        round < ROUNDS_MAX && from.stateMachine().view().revision() - copied > NEARLY_THERE;
        round++) {
      follow(from.stateMachine().view().revision());
    }
    Outcome.ShardCommandApplied release = release();
    while (release.hasMore()) { // transactions over several shards still have keys
      awaitIntents();
      release = release();
    }
    long released = release.number();
    awaitApplied(from);
    follow(Math.max(released, from.stateMachine().view().revision()));
    var _ =
        epoch.submit(
            to, number -> new ShardCommand.Acquire(number, shard.transfer(), range, copied));
  }

  /** Applies a command in both groups before the keys move. */
  private void prepare(ShardCommand command, Predicate<ShardOwnership> isTaken) throws Stopped {
    for (ShardHandle handle : List.of(source, to)) {
      if (handle instanceof LocalShard here
          && isTaken.test(here.group().stateMachine().ownership())) {
        continue;
      }
      WriteReply reply = handle.submit(new Command.ShardOp(command)).join();

      if (!(reply instanceof WriteReply.Applied)) {
        throw new Stopped("shard " + handle.id() + " takes no writes");
      }
    }
  }

  private Outcome.ShardCommandApplied release() throws Stopped, InterruptedException {
    return epoch.submit(
        source, number -> new ShardCommand.Release(number, shard.transfer(), range));
  }

  /**
   * Waits for the transactions that have keys of the range now. One of them may wait long for a
   * shard without a quorum, and each further release would pause all transactions of the source.
   */
  private void awaitIntents() throws Stopped, InterruptedException {
    List<UUID> open = intents();
    do {
      epoch.pause();
      follow(from.stateMachine().view().revision());
    } while (!Collections.disjoint(open, intents()));
  }

  private List<UUID> intents() {
    return from.stateMachine().ownership().intents().touching(range);
  }

  /**
   * Prepares the target, and returns whether it serves the keys already, since an earlier attempt
   * got that far. A new group serves nothing from its first command on.
   */
  private boolean targetHasAll() throws Stopped, InterruptedException {
    ShardResponse.Ownership target = to.ownership(range).join();
    if (target.refusal() != null) {
      throw new Stopped("shard " + to.id() + " does not answer; start its nodes");
    }
    if (!target.all()) {
      discard(to, range, epoch);
    }
    return target.all();
  }

  /** Waits until this node knows all changes that were made before. */
  private void awaitApplied(Group group) throws Stopped, InterruptedException {
    while (group.readGate().whenReadable(ReadConsistency.LINEARIZABLE).join().refusal() != null) {
      epoch.pause();
    }
  }

  /** Copies all keys, each as it is when its turn comes, and what has changed meanwhile. */
  private void copy() throws Stopped, InterruptedException {
    copied = from.stateMachine().view().revision();
    KeyRange left = range;
    while (!left.isEmpty()) {
      epoch.check();
      AppliedState view = from.stateMachine().view();
      KeySpace keySpace = from.stateMachine().keySpace();
      List<KeyEntry> page = new ArrayList<>();
      long[] bytes = new long[1];
      keySpace.scan(
          left,
          view.revision(),
          false,
          entry -> {
            page.add(entry);
            bytes[0] += entry.key().size() + entry.versioned().value().size();
            return page.size() < KEYS_PER_COMMAND && bytes[0] < commandBytes;
          });
      if (keySpace.floor() > view.revision()) {
        continue; // versions were dropped during the scan
      }
      if (page.isEmpty()) {
        return;
      }
      ingest(
          page.stream().map(entry -> transferredKey(entry.key(), entry.versioned())).toList(),
          view.revision());
      follow(view.revision());
      left = left.from(page.getLast().key(), false);
    }
  }

  private static TransferredKey transferredKey(Key key, VersionedValue versioned) {
    return new TransferredKey(key, versioned.isTombstone() ? null : versioned.content());
  }

  /** Repeats the changes up to this revision at the target. */
  private void follow(long upTo) throws Stopped, InterruptedException {
    Map<Key, TransferredKey> changed = new LinkedHashMap<>();
    long copiedBytes = 0;
    HistoryCursor cursor = from.stateMachine().past().reader().cursorAfter(copied);
    for (Mark at = null; copied < upTo; ) {
      HistoryRecord next = cursor.next();
      if (next == null
          || (at == null ? next.from().revision() > copied : !next.from().equals(at))) {
        throw new Stopped("the history since revision " + copied + " is gone");
      }
      at = next.to();
      for (KeyChange change : next.changes().changes()) {
        if (next.hasKeys() && at.revision() <= upTo && range.contains(change.key())) {
          TransferredKey key = transferredKey(change.key(), change.now());
          changed.put(change.key(), key);
          copiedBytes += key.approximateBytes();
        }
      }
      long reached = Math.min(upTo, at.revision());
      copied = at.left() == 0 ? reached : copied;
      if (changed.size() >= KEYS_PER_COMMAND || copiedBytes >= commandBytes) {
        ingest(List.copyOf(changed.values()), reached);
        changed.clear();
        copiedBytes = 0;
      }
    }
    ingest(List.copyOf(changed.values()), copied);
  }

  /** Sends the keys in commands of limited size. */
  private void ingest(List<TransferredKey> transferredKeys, long revision)
      throws Stopped, InterruptedException {
    List<TransferredKey> batch = new ArrayList<>();
    long bytes = 0;
    for (TransferredKey transferredKey : transferredKeys) {
      if (batch.size() == KEYS_PER_COMMAND
          || (!batch.isEmpty() && bytes + transferredKey.approximateBytes() > commandBytes)) {
        send(batch, revision);
        batch.clear();
        bytes = 0;
      }
      batch.add(transferredKey);
      bytes += transferredKey.approximateBytes();
    }
    if (!batch.isEmpty()) {
      send(batch, revision);
    }
  }

  private void send(List<TransferredKey> transferredKeys, long revision)
      throws Stopped, InterruptedException {
    List<TransferredKey.LeaseCopy> leases = new ArrayList<>();
    for (TransferredKey transferredKey : transferredKeys) {
      TransferredKey.Content content = transferredKey.content();
      Lease lease = content == null ? null : from.stateMachine().leases().get(content.lease());
      if (lease != null && to.id() != 0) { // the first group has all leases that exist
        leases.add(LeaseCopies.copyOf(lease));
      }
    }
    if (!leases.isEmpty()) {
      List<Long> ids = leases.stream().map(TransferredKey.LeaseCopy::id).distinct().toList();
      var _ =
          epoch.submit(
              LocalShard.first(source.groups()),
              _ -> new ShardCommand.RegisterLeases(to.id(), ids));
    }
    List<TransferredKey.LeaseCopy> copies = leases.stream().distinct().toList();
    if (epoch.offer(
            to, number -> new ShardCommand.Ingest(number, copies, transferredKeys, revision))
        == null) {
      for (TransferredKey transferredKey : transferredKeys) {
        sendInParts(transferredKey, copies, revision);
      }
    }
  }

  /** Sends a key that fits into no entry of the target's log. Nobody reads it there meanwhile. */
  private void sendInParts(
      TransferredKey transferredKey, List<TransferredKey.LeaseCopy> leases, long revision)
      throws Stopped, InterruptedException {
    Key key = transferredKey.key();
    TransferredKey.Content content = transferredKey.content();
    List<TransferredKey> empty =
        List.of(new TransferredKey(key, content == null ? null : content.with(Value.EMPTY)));
    var _ = epoch.submit(to, number -> new ShardCommand.Ingest(number, leases, empty, revision));
    ByteBuffer rest = (content == null ? Value.EMPTY : content.value()).asReadOnlyBuffer();
    while (rest.hasRemaining()) {
      int offset = rest.position();
      byte[] part = new byte[Math.min(partBytes, rest.remaining())];
      rest.get(part);
      var _ =
          epoch.submit(
              to, number -> new ShardCommand.Append(number, key, offset, Value.wrap(part)));
    }
  }

  /** Deletes what the group has of the range although it does not serve it. */
  static void discard(ShardHandle group, KeyRange range, TransferEpoch epoch)
      throws Stopped, InterruptedException {
    while (epoch
        .submit(group, number -> new ShardCommand.Discard(number, range, KEYS_PER_COMMAND))
        .hasMore()) {
      epoch.sleep(Duration.ofMillis(1)); // other writes of the group come first
    }
  }
}
