package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.watch.UncaughtErrors;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.RangeTransfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One watch over the groups that serve its keys. Each group reports its changes, and when keys come
 * and leave. The watch passes the arrival of keys only after their departure, so the changes of
 * each key keep their order.
 *
 * <p>Only the thread of the watches uses an object of this class, except for {@link #begin}, {@link
 * #execute} and the methods of {@link Watch}.
 */
final class ShardedWatch implements Watch, Executor {
  /** The interval at which the watch authorizes its caller, and checks whether progress is due. */
  static final Duration TICK = Duration.ofMillis(500);

  /** The longest time in which no replica serves some keys of an open watch. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The size of the changes that are fetched ahead from other nodes, over all groups. */
  private static final int AHEAD_BYTES = 512 << 10;

  private static final int AHEAD_BYTES_PER_GROUP_LEAST = 16 << 10;

  final LocalReplicas groups;
  final WatchQuery query;
  final WatchAuthFilter sight;
  final FetchBudget fetches;
  private final ScheduledExecutorService watching;
  private final Watcher watcher;
  private final List<ShardSubscription> stays = new ArrayList<>();
  private final Map<RangeTransfer, ResumeToken.PendingTransfer> departures = new HashMap<>();
  private @Nullable WatchStartResolver opening;
  private boolean divided;
  private boolean listing;
  private boolean awaitsDirectory;
  private long requests; // for progress
  private long answered;
  private long toldNanos;
  private boolean owesPause;
  private boolean ended;

  ShardedWatch(
      LocalReplicas groups,
      ScheduledExecutorService watching,
      FetchBudget fetches,
      WatchQuery query,
      WatchPermit permit,
      Watcher watcher) {
    this.groups = groups;
    this.toldNanos = groups.nanoTime();
    this.watching = watching;
    this.fetches = fetches;
    this.query = query;
    this.watcher = watcher;
    this.listing = query.initial();
    this.sight = new WatchAuthFilter(permit, query.range(), this::end);
  }

  void begin() {
    execute(
        () -> {
          opening = new WatchStartResolver(this, query);
          opening.begin();
        });
  }

  /** Runs a step on the thread of the watches, unless the watch has ended by then. */
  @Override
  public void execute(Runnable step) {
    after(Duration.ZERO, step);
  }

  void after(Duration time, Runnable step) {
    try {
      var _ = watching.schedule(() -> run(step), time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      // The node is about to exit, which closes the connections of all watchers.
      assert watching.isShutdown();
    }
  }

  private void run(Runnable step) {
    try {
      if (!ended) {
        step.run();
        pause();
      }
    } catch (RuntimeException fault) {
      groups.first().watches().failed(fault);
      end(new WatchSignal.Failed());
    } catch (Error error) {
      UncaughtErrors.report(error);
    }
  }

  /** Runs a step once this node has applied all that the first group has acknowledged. */
  void withNewestTable(Runnable step) {
    var _ =
        groups
            .first()
            .readGate()
            .whenReadable(ReadConsistency.LINEARIZABLE)
            .whenComplete(
                (reached, fault) -> {
                  Refusal why = fault == null ? reached.refusal() : Refusal.NO_LEADER;
                  execute(why == null ? step : () -> end(new WatchSignal.Refused(why)));
                });
  }

  /** Returns whether this node knows that revision of the auth state. If not, it catches up. */
  boolean knows(long directoryRevision) {
    boolean knows = groups.first().stateMachine().authState().revision() >= directoryRevision;
    if (!knows && !awaitsDirectory) {
      awaitsDirectory = true;
      withNewestTable(
          () ->
              after(
                  ReplicaSelector.pause(0),
                  () -> {
                    awaitsDirectory = false;
                    drain();
                  }));
    }
    return knows;
  }

  Duration patience() {
    return opening == null ? PATIENCE : groups.first().commit().deadline();
  }

  int bytesPerGroup() {
    return Math.max(AHEAD_BYTES_PER_GROUP_LEAST, AHEAD_BYTES / Math.max(1, stays.size()));
  }

  List<ShardSubscription> stays() {
    return stays;
  }

  void add(ResumeToken.ShardPosition start, boolean isUnproven) {
    if (start.shard() != 0) {
      divide();
    }
    if (!ended) {
      ShardSubscription stay = new ShardSubscription(this, start, isUnproven);
      stays.add(stay);
      stay.begin();
    }
  }

  void remove(ShardSubscription stay) {
    stay.cancel();
    stays.remove(stay);
  }

  /** Takes over the checks that the first group's hub makes while it serves the watch alone. */
  void divide() {
    if (!divided) {
      divided = true;
      check();
      after(TICK, this::tick);
    }
  }

  boolean isDivided() {
    return divided;
  }

  private void check() {
    Refusal obstacle = groups.first().watches().obstacle();
    if (obstacle == null) {
      sight.judge();
    } else {
      end(new WatchSignal.Refused(obstacle));
    }
  }

  private void tick() {
    after(TICK, this::tick);
    check();
    if (!isOpen() || listing) {
      return;
    }
    if (departures.isEmpty() && stays.stream().allMatch(ShardSubscription::awaitsKeys)) {
      end(WatchSignal.Compacted.OVER_SHARDS); // the token has left out a group
    } else if (Duration.ofNanos(groups.nanoTime() - toldNanos).compareTo(query.progressInterval())
            >= 0
        && stays.stream().noneMatch(ShardSubscription::isUnproven)
        && isReady()) {
      tell(new WatchSignal.Progress(revision()), null);
    }
  }

  void began() {
    if (opening != null) {
      opening.began();
    }
  }

  void open() {
    opening = null;
    tell(new WatchSignal.Opened(revision()), null);
    if (divided) {
      ready();
    }
  }

  boolean isOpen() {
    return opening == null && !ended;
  }

  /** Returns whether initial keys are still missing. All changes wait for them. */
  boolean isListing() {
    return listing;
  }

  boolean isReady() {
    return watcher.isReady();
  }

  void list(WatchSignal.Initial part) {
    listing = stays.stream().anyMatch(ShardSubscription::isListing);
    List<KeyEntry> shown = divided ? sight.filter(part.entries(), KeyEntry::key) : part.entries();
    if (!listing || !shown.isEmpty()) {
      tell(new WatchSignal.Initial(revision(), shown, !listing), null);
    }
    if (!listing && divided) {
      ready();
    }
  }

  void changed(ShardSubscription from, WatchSignal.Changed changed) {
    List<KeyChange> shown =
        divided ? sight.filter(changed.shown(), KeyChange::key) : changed.shown();
    if (!shown.isEmpty()) {
      tell(divided ? new WatchSignal.Changed(changed.of(), shown) : changed, from);
    }
  }

  long requests() {
    return requests;
  }

  /** Reports the progress if all groups have answered a request for it. */
  void progressed() {
    long all =
        answered < requests && departures.isEmpty()
            ? stays.stream().mapToLong(ShardSubscription::answered).min().orElse(0)
            : 0;
    if (all > answered || !divided) {
      answered = Math.max(answered, all);
      tell(new WatchSignal.Progress(revision()), null);
    }
  }

  /** Returns the revision up to which the watcher has the changes of all groups. */
  private long revision() {
    return LongStream.concat(
            stays.stream().mapToLong(stay -> stay.mark().revision()),
            departures.values().stream().mapToLong(ResumeToken.PendingTransfer::revision))
        .min()
        .orElse(0);
  }

  void depart(ResumeToken.PendingTransfer departure) {
    departures.put(departure.move(), departure);
    divide();
    ready(); // the target may wait at the arrival already
    execute(() -> WatchHandoff.begin(this, departure.move()));
  }

  boolean awaits(RangeTransfer move) {
    return departures.containsKey(move);
  }

  /** Ends a transfer, and returns true, if the watcher has all changes from before it. */
  boolean arrive(RangeTransfer move) {
    boolean hasLeft = departures.remove(move) != null;
    if (hasLeft) {
      execute(this::progressed);
    }
    return hasLeft;
  }

  private void tell(WatchSignal signal, @Nullable ShardSubscription from) {
    if (ended) {
      return;
    }
    owesPause = true;
    if (divided) {
      toldNanos = groups.nanoTime();
    }
    if (stays.size() == 1 && departures.isEmpty()) {
      watcher.next(signal);
      return;
    }
    List<ResumeToken.ShardPosition> marks = new ArrayList<>(stays.size());
    stays.forEach(stay -> marks.add(stay.equals(from) ? 0 : marks.size(), stay.mark()));
    watcher.next(signal, new ResumeToken(marks, List.copyOf(departures.values())));
  }

  void pause() {
    if (owesPause && !ended) {
      owesPause = false;
      watcher.pause();
    }
  }

  /** Passes on waiting events. The groups take turns, so that a busy one starves no other. */
  private void drain() {
    stays.forEach(
        ShardSubscription::ready); // large changes are fetched only while the watcher is ready
    Collections.rotate(stays, 1);
    List<ShardSubscription> busy = new ArrayList<>(stays);
    while (!busy.isEmpty()) {
      busy.removeIf(stay -> !stay.step());
    }
    stays.forEach(ShardSubscription::ready);
  }

  /** Handles the end of a subscription that no replica can serve. */
  void failed(WatchSignal.Ended why) {
    if (opening == null) {
      end(why);
    } else {
      opening.failed(why);
    }
  }

  void end(WatchSignal.Ended why) {
    if (!ended) {
      stop();
      watcher.next(why);
    }
  }

  private void stop() {
    ended = true;
    List.copyOf(stays).forEach(this::remove);
  }

  @Override
  public void ready() {
    execute(
        () -> {
          drain();
          owesPause = true;
        });
  }

  @Override
  public void askProgress() {
    execute(
        () -> {
          requests++;
          stays.forEach(ShardSubscription::askProgress);
        });
  }

  @Override
  public void cancel() {
    execute(this::stop);
  }
}
