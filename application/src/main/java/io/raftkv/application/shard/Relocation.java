package io.raftkv.application.shard;

import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import io.raftkv.domain.state.ChangeHistory;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.domain.state.KeyEntry;
import io.raftkv.domain.state.KeySpace;
import io.raftkv.domain.state.Lease;
import io.raftkv.domain.state.VersionedValue;
import io.raftkv.domain.state.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to move the keys of a range from one group to another, while clients read and write
 * them. No group serves the keys between their release by the one and their start at the other,
 * which takes some milliseconds. Blocks, so it needs a thread of its own.
 */
final class Relocation {
  /** The greatest number of keys in one step. */
  static final int KEYS_PER_STEP = 500;

  /** The size after which a step is full. The last key may make it larger. */
  private static final long BYTES_PER_STEP = 128L << 10;

  /** The number of revisions that may be missing when the source releases the keys. */
  private static final long NEARLY_THERE = 200;

  /** The number of times to catch up. Under heavy load the target never comes that near. */
  private static final int ROUNDS_MAX = 10;

  private static final Duration PAUSE = Duration.ofMillis(10);

  private final Group from;
  private final LocalPlace source;
  private final Place to;
  private final Shard shard;
  private final KeyRange range;
  private final long attempt;
  private final BooleanSupplier mayGoOn;
  private long copied; // the revision of the source up to which the target has all changes

  /** Says that the attempt cannot go on, and why. */
  static final class Stopped extends Exception {
    private static final long serialVersionUID = 1;

    Stopped(String why) {
      super(why);
    }
  }

  /**
   * Creates an attempt.
   *
   * @param mayGoOn whether this node is still the one that moves keys
   */
  Relocation(LocalPlace from, Place to, Shard shard, long attempt, BooleanSupplier mayGoOn) {
    this.from = from.group();
    this.source = from;
    this.to = to;
    this.shard = shard;
    this.range = shard.range();
    this.attempt = attempt;
    this.mayGoOn = mayGoOn;
  }

  void run() throws Stopped, InterruptedException {
    if (targetHasAll()) {
      var _ = release(); // so that the source knows the last attempt
      return;
    }
    LeaseCopies.keepLapsed(source, to);
    awaitApplied(from); // its history does not show how the keys once came to it
    copy();
    for (int round = 0;
        round < ROUNDS_MAX && from.stateMachine().view().revision() - copied > NEARLY_THERE;
        round++) {
      follow(from.stateMachine().view().revision());
    }
    Outcome.ShardStepDone release = release();
    while (release.hasMore()) { // transactions over several shards still have keys
      pause(mayGoOn);
      follow(from.stateMachine().view().revision());
      release = release();
    }
    long released = release.number();
    awaitApplied(from);
    follow(Math.max(released, from.stateMachine().view().revision()));
    var _ = submit(to, new ShardStep.Hold(attempt, shard.move(), range, copied), mayGoOn);
  }

  private Outcome.ShardStepDone release() throws Stopped, InterruptedException {
    return submit(source, new ShardStep.Release(attempt, shard.move(), range), mayGoOn);
  }

  /**
   * Prepares the target, and returns whether it serves the keys already, since an earlier attempt
   * got that far. A new group serves nothing from its first step on.
   */
  private boolean targetHasAll() throws Stopped, InterruptedException {
    try {
      discard(to, attempt, range, mayGoOn);
      return false;
    } catch (Stopped e) {
      if (to.holds(range).join().equals(new VisitReply.Holds(true, null))) {
        return true;
      }
      throw e;
    }
  }

  /** Waits until this node knows all changes that were made before. */
  private void awaitApplied(Group group) throws Stopped, InterruptedException {
    while (group.readGate().whenReadable(ReadConsistency.LINEARIZABLE).join().refusal() != null) {
      pause(mayGoOn);
    }
  }

  private static void rest(Duration time) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    var _ = never.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static void pause(BooleanSupplier mayGoOn) throws Stopped, InterruptedException {
    rest(PAUSE);
    if (!mayGoOn.getAsBoolean()) {
      throw new Stopped("another node goes on");
    }
  }

  /** Copies all keys, each as it is when its turn comes, and what has changed meanwhile. */
  private void copy() throws Stopped, InterruptedException {
    copied = from.stateMachine().view().revision();
    KeyRange left = range;
    while (!left.isEmpty()) {
      View view = from.stateMachine().view();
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
            return page.size() < KEYS_PER_STEP && bytes[0] < BYTES_PER_STEP;
          });
      if (keySpace.floor() > view.revision()) {
        continue; // versions were dropped during the scan
      }
      if (page.isEmpty()) {
        return;
      }
      adopt(
          page.stream().map(entry -> arrival(entry.key(), entry.versioned())).toList(),
          view.revision());
      follow(view.revision());
      left = left.from(page.getLast().key(), false);
    }
  }

  private static Arrival arrival(Key key, VersionedValue versioned) {
    return new Arrival(
        key,
        versioned.isTombstone()
            ? null
            : new Arrival.Content(
                versioned.value(),
                versioned.version(),
                versioned.createRevision(),
                versioned.modRevision(),
                versioned.deadlineMillis(),
                versioned.lease()));
  }

  /** Repeats the changes up to this revision at the target. */
  private void follow(long upTo) throws Stopped, InterruptedException {
    Map<Key, Arrival> changed = new LinkedHashMap<>();
    while (copied < upTo) {
      ChangeHistory history = from.stateMachine().history();
      long next = history.afterLeap(copied + 1);
      if (next > upTo) {
        copied = upTo;
        break;
      }
      @Nullable Changes changes = history.at(next);
      if (changes == null) {
        throw new Stopped("the history since revision " + copied + " is gone");
      }
      for (KeyChange change : changes.changes()) {
        if (range.contains(change.key())) {
          changed.put(change.key(), arrival(change.key(), change.now()));
        }
      }
      copied = changes.revision();
      if (changed.size() >= KEYS_PER_STEP) {
        adopt(List.copyOf(changed.values()), copied);
        changed.clear();
      }
    }
    adopt(List.copyOf(changed.values()), copied);
  }

  /** Sends the keys in steps of limited size. */
  private void adopt(List<Arrival> arrivals, long revision) throws Stopped, InterruptedException {
    List<Arrival> step = new ArrayList<>();
    long bytes = 0;
    for (Arrival arrival : arrivals) {
      step.add(arrival);
      bytes += arrival.approximateBytes();
      if (step.size() == KEYS_PER_STEP || bytes >= BYTES_PER_STEP) {
        send(step, revision);
        step.clear();
        bytes = 0;
      }
    }
    if (!step.isEmpty()) {
      send(step, revision);
    }
  }

  private void send(List<Arrival> arrivals, long revision) throws Stopped, InterruptedException {
    List<Arrival.LeaseCopy> leases = new ArrayList<>();
    for (Arrival arrival : arrivals) {
      Arrival.Content content = arrival.content();
      Lease lease = content == null ? null : from.stateMachine().leases().get(content.lease());
      if (lease != null && to.id() != 0) { // the first group has all leases that exist
        leases.add(LeaseCopies.copyOf(lease));
      }
    }
    if (!leases.isEmpty()) {
      List<Long> ids = leases.stream().map(Arrival.LeaseCopy::id).distinct().toList();
      var _ = submit(LocalPlace.first(source.groups()), new ShardStep.Lend(to.id(), ids), mayGoOn);
    }
    var _ =
        submit(
            to,
            new ShardStep.Adopt(attempt, leases.stream().distinct().toList(), arrivals, revision),
            mayGoOn);
  }

  /** Deletes what the group has of the range although it does not serve it. */
  static void discard(Place group, long attempt, KeyRange range, BooleanSupplier mayGoOn)
      throws Stopped, InterruptedException {
    ShardStep step = new ShardStep.Discard(attempt, range, KEYS_PER_STEP);
    while (submit(group, step, mayGoOn).hasMore()) {
      rest(Duration.ofMillis(1)); // other writes of the group come first
    }
  }

  /** Submits a step until its outcome is known. All steps can be repeated. */
  static Outcome.ShardStepDone submit(Place group, ShardStep step, BooleanSupplier mayGoOn)
      throws Stopped, InterruptedException {
    while (true) {
      switch (group.submit(new Command.ForShards(step)).join()) {
        case WriteReply.Applied(Outcome.ShardStepDone done) -> {
          return done;
        }
        case WriteReply.Applied(Outcome other) ->
            throw new Stopped("a step was refused: " + other.getClass().getSimpleName());
        case WriteReply.Refused(Refusal why) when why == Refusal.TOO_LARGE ->
            throw new Stopped("a step is too large for the log");
        case WriteReply.Refused _, WriteReply.Unknown _, WriteReply.Denied _ -> pause(mayGoOn);
      }
    }
  }
}
