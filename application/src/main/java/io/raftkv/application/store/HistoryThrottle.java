package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast the users of one root prefix add to the history of a group that it shares.
 * History is cut for the whole group, so the root would otherwise push out what other users still
 * need. Thread-safe.
 *
 * <p>Each root has a leaky bucket, which the changes in the group's history fill. So all writes
 * count, whichever node proposed them, and so do deletions and the ends of leases.
 */
final class HistoryThrottle {
  /** The time in which a root may add as many bytes as the whole history has. */
  private static final long TURNOVER_MILLIS = 20_000;

  /** The rate for a group with little memory for history. Ordinary loads stay below it. */
  private static final double LEAST_BYTES_PER_MILLI = (1 << 20) / 1000.0;

  /** The lead over its rate that a root may have without a delay: a quarter of the history. */
  private static final long BURST_MILLIS = TURNOVER_MILLIS / 4;

  /** The size of a bucket. After a deletion of any size, the next write waits only a second. */
  private static final long AHEAD_MILLIS_MAX = BURST_MILLIS + 1_000;

  /** The longest delay, which is below the deadlines of clients. It bounds the waiting bytes. */
  private static final long DELAY_MILLIS_MAX = 2_000;

  private final StateMachine state;
  private final Quota quota;
  private final ReadGate readGate;
  private final InstantSource clock;
  private final Scheduler scheduler;

  // Guarded by this.
  private NavigableMap<Key, Bucket> buckets = new TreeMap<>();
  private long authRevision = -1; // by which the roots were listed
  private long revision; // the last one that the buckets know

  /** The recent history of one root. */
  private static final class Bucket {
    double emptyAtMillis;
    long bytesUnderWay; // of the writes that wait here or for the log

    void add(double atMillis, double millis) {
      emptyAtMillis =
          Math.min(Math.max(emptyAtMillis, atMillis) + millis, atMillis + AHEAD_MILLIS_MAX);
    }
  }

  /**
   * The permission for a write.
   *
   * @param delay the time to wait before the write is proposed
   * @param release the step to run once, when the write has its reply
   */
  private record Permit(Duration delay, Runnable release) {
    static final Permit FREE = new Permit(Duration.ZERO, () -> {});
  }

  HistoryThrottle(
      StateMachine state,
      Quota quota,
      ReadGate readGate,
      InstantSource clock,
      Scheduler scheduler) {
    this.state = state;
    this.quota = quota;
    this.readGate = readGate;
    this.clock = clock;
    this.scheduler = scheduler;
  }

  /** Makes the proposal of a command at once, later, or not at all. Does not block. */
  CompletableFuture<WriteReply> submit(
      @Nullable AuthContext sender,
      Command command,
      Supplier<CompletableFuture<WriteReply>> proposal) {
    Key root = sender == null ? null : state.authState().rootOf(sender.actor().userId());
    if (root == null || quota.isAlone(root)) {
      return proposal.get();
    }
    Permit permit = permit(root, command);
    if (permit == null) {
      return refused(Refusal.OVERLOADED);
    }
    return CompletableFuture.completedFuture(permit.delay()) // an exception must release it, too
        .thenCompose(delay -> delay.isZero() ? proposal.get() : after(delay, proposal))
        .whenComplete((_, _) -> permit.release().run());
  }

  /**
   * Makes the proposal later, unless keys have moved meanwhile. Another group may then have applied
   * a retry of the write, so the sender must find its route anew.
   */
  private CompletableFuture<WriteReply> after(
      Duration delay, Supplier<CompletableFuture<WriteReply>> proposal) {
    long epoch = state.ownership().epoch();
    CompletableFuture<?> due = new CompletableFuture<>();
    scheduler.runAfter(delay, () -> due.complete(null));
    return due.thenCompose(_ -> readGate.whenReadable(ReadConsistency.LINEARIZABLE))
        .thenCompose(
            reached -> {
              Refusal why = state.ownership().epoch() == epoch ? reached.refusal() : Refusal.MOVED;
              return why == null ? proposal.get() : refused(why);
            });
  }

  private static CompletableFuture<WriteReply> refused(Refusal why) {
    return CompletableFuture.completedFuture(new WriteReply.Refused(why));
  }

  /** Returns the permit for a command of the root; null if the delay would be too long. */
  private synchronized @Nullable Permit permit(Key root, Command command) {
    long bytes = MemoryEstimate.mostAdded(command);
    boolean writesKey =
        command instanceof Command.SingleKey && !(command instanceof Command.Delete);
    if (!(command instanceof Command.KeyCommand keys) || (bytes == 0 && !writesKey)) {
      return Permit.FREE; // a root can always delete
    }
    AppliedState view = state.view();
    long now = clock.millis(); // the replicated time stands still after a clock was set back
    double rate =
        Math.max(LEAST_BYTES_PER_MILLI, (double) state.history().limitBytes() / TURNOVER_MILLIS);
    listRoots();
    readHistory(view, now, rate);
    Bucket bucket = buckets.computeIfAbsent(root, _ -> new Bucket());
    bucket.add((double) now, 0);
    long delay = (long) (bucket.emptyAtMillis - now + bucket.bytesUnderWay / rate) - BURST_MILLIS;
    if (delay <= 0 || hasAllKeys(root)) {
      delay = 0;
    } else if (delay > DELAY_MILLIS_MAX) {
      return null;
    }
    bucket.add((double) now, overwrittenBytes(keys) / rate);
    bucket.bytesUnderWay += bytes;
    return new Permit(Duration.ofMillis(delay), () -> release(bucket, bytes));
  }

  private synchronized void release(Bucket bucket, long bytes) {
    bucket.bytesUnderWay -= bytes;
  }

  /** Counts the newest keys, which takes a walk down the index and visits none of them. */
  private boolean hasAllKeys(Key root) {
    return Scope.rootedAt(root).ranges().complement().parts().stream()
        .allMatch(outside -> state.counter().count(outside, Long.MAX_VALUE) == 0);
  }

  private void listRoots() {
    AuthState authState = state.authState();
    if (authRevision != authState.revision()) {
      authRevision = authState.revision();
      NavigableMap<Key, Bucket> before = buckets;
      buckets = new TreeMap<>();
      for (User user : authState.users()) {
        Key root = user.scope().root();
        if (root != null) {
          buckets.put(root, before.getOrDefault(root, new Bucket()));
        }
      }
    }
  }

  private void readHistory(AppliedState view, long now, double rate) {
    long newest = view.revision();
    long behind = Math.max(0, view.clockMillis() - now); // of this node's clock
    ChangeHistory history = state.history();
    long next =
        history.afterBump(Math.max(revision, Math.max(history.floor(), history.cachedAfter())) + 1);
    for (; next <= newest; next = history.afterBump(next + 1)) {
      Changes changes = history.at(next);
      if (changes != null && changes.atMillis() - behind + AHEAD_MILLIS_MAX > now) {
        for (KeyChange change : changes.changes()) {
          charge(change.key(), changes.atMillis() - behind, change.approximateBytes() / rate);
        }
      }
    }
    revision = newest;
  }

  /** Adds to the buckets of all roots that have the key, since roots may be nested. */
  private void charge(Key key, long atMillis, double millis) {
    Map.Entry<Key, Bucket> root = buckets.floorEntry(key);
    while (root != null) {
      int length = key.sharedPrefixLength(root.getKey());
      if (length == root.getKey().size()) {
        root.getValue().add((double) atMillis, millis);
        length--;
      }
      root =
          length == 0
              ? null
              : buckets.floorEntry(Key.wrap(Arrays.copyOf(key.toByteArray(), length)));
    }
  }

  /** Returns the values that a command writes and replaces. History holds them without a change. */
  private static long overwrittenBytes(Command.KeyCommand command) {
    return switch (command) {
      case Command.Batch batch -> overwrittenBytes(batch.changes());
      case Command.Txn txn ->
          Math.max(overwrittenBytes(txn.then()), overwrittenBytes(txn.otherwise()));
      case Command.SparingLocks(Command.KeyCommand inner) -> overwrittenBytes(inner);
      case Command.SingleKey _, Command.DeleteRange _, Command.OrderedTxn _ -> 0;
    };
  }

  private static long overwrittenBytes(List<Command.Change> changes) {
    Map<Key, Command.Change> last = new TreeMap<>();
    long bytes = 0;
    for (Command.Change change : changes) {
      Command.Change before = last.put(change.key(), change);
      bytes += before == null ? 0 : MemoryEstimate.mostAdded(before);
    }
    return bytes;
  }
}
