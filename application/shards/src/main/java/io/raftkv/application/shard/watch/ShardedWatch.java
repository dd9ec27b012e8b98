package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.budget.MemoryPool;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.watch.UncaughtErrors;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.mvcc.Changes;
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
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The size of the changes that are fetched ahead from other nodes, over all groups. */
  private static final int AHEAD_BYTES = 512 << 10;

  private static final int AHEAD_BYTES_PER_GROUP_LEAST = 16 << 10;

  final LocalReplicas groups;
  final WatchQuery query;
  final WatchAuthFilter authFilter;
  final MemoryPool fetches;
  private final ScheduledExecutorService watching;
  private final Watcher watcher;
  private final List<ShardSubscription> subscriptions = new ArrayList<>();
  private final Map<RangeTransfer, ResumeToken.PendingTransfer> departures = new HashMap<>();
  private @Nullable WatchStartResolver startResolver;
  private boolean divided;
  private boolean listing;
  private boolean awaitsAuthState;
  private long requests; // for progress
  private long answered;
  private long emittedNanos;
  private boolean owesPause;
  private @Nullable Unfinished unfinished;
  private boolean ended;

  private record Unfinished(ShardSubscription from, Changes of) {}

  ShardedWatch(
      LocalReplicas groups,
      ScheduledExecutorService watching,
      MemoryPool fetches,
      WatchQuery query,
      WatchPermit permit,
      Watcher watcher) {
    this.groups = groups;
    this.emittedNanos = groups.nanoTime();
    this.watching = watching;
    this.fetches = fetches;
    this.query = query;
    this.watcher = watcher;
    this.listing = query.initial();
    this.authFilter = new WatchAuthFilter(permit, query.range(), this::end);
  }

  void begin() {
    execute(
        () -> {
          startResolver = new WatchStartResolver(this, query);
          startResolver.begin();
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
    } catch (RuntimeException exception) {
      firstHub().failed(exception);
      end(new WatchSignal.Failed());
    } catch (Error error) {
      UncaughtErrors.report(error);
    }
  }

  /** Runs a step once this node has applied all that the first group has acknowledged. */
  void withNewestShardMap(Runnable step) {
    var _ =
        groups
            .cluster()
            .whenCurrent()
            .whenComplete(
                (reached, error) -> {
                  Refusal why = error == null ? reached.refusal() : Refusal.NO_LEADER;
                  execute(why == null ? step : () -> end(new WatchSignal.Refused(why)));
                });
  }

  /** Returns whether this node knows that revision of the auth state. If not, it catches up. */
  boolean knowsAuthRevision(long authRevision) {
    boolean knowsAuthRevision = groups.cluster().auth().revision() >= authRevision;
    if (!knowsAuthRevision && !awaitsAuthState) {
      awaitsAuthState = true;
      withNewestShardMap(
          () ->
              after(
                  ReplicaSelector.pause(0),
                  () -> {
                    awaitsAuthState = false;
                    drain();
                  }));
    }
    return knowsAuthRevision;
  }

  Duration timeout() {
    return startResolver == null ? TIMEOUT : groups.cluster().writeTimeout();
  }

  int bytesPerGroup() {
    return Math.max(AHEAD_BYTES_PER_GROUP_LEAST, AHEAD_BYTES / Math.max(1, subscriptions.size()));
  }

  List<ShardSubscription> subscriptions() {
    return subscriptions;
  }

  void add(ResumeToken.ShardPosition start, boolean isUnproven) {
    if (start.shard() != 0) {
      divide();
    }
    if (!ended) {
      ShardSubscription subscription = new ShardSubscription(this, start, isUnproven);
      subscriptions.add(subscription);
      subscription.begin();
    }
  }

  void remove(ShardSubscription subscription) {
    subscription.cancel();
    subscriptions.remove(subscription);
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
    Refusal unavailableReason = firstHub().unavailableReason();
    if (unavailableReason == null) {
      authFilter.authorize();
    } else {
      end(new WatchSignal.Refused(unavailableReason));
    }
  }

  private void tick() {
    after(TICK, this::tick);
    check();
    if (!isOpen() || listing || unfinished != null) {
      return;
    }
    if (departures.isEmpty() && subscriptions.stream().allMatch(ShardSubscription::awaitsKeys)) {
      end(WatchSignal.Compacted.OVER_SHARDS); // the token has left out a group
    } else if (Duration.ofNanos(groups.nanoTime() - emittedNanos)
                .compareTo(query.progressInterval())
            >= 0
        && subscriptions.stream().noneMatch(ShardSubscription::isUnproven)
        && isReady()) {
      emit(new WatchSignal.Progress(revision()), null);
    }
  }

  void began() {
    if (startResolver != null) {
      startResolver.began();
    }
  }

  void open() {
    startResolver = null;
    emit(new WatchSignal.Opened(revision()), null);
    if (divided) {
      ready();
    }
  }

  boolean isOpen() {
    return startResolver == null && !ended;
  }

  /** Returns whether initial keys are still missing. All changes wait for them. */
  boolean isListing() {
    return listing;
  }

  boolean isReady() {
    return watcher.isReady();
  }

  void list(WatchSignal.Initial part) {
    listing = subscriptions.stream().anyMatch(ShardSubscription::isListing);
    List<KeyEntry> shown = divided ? authFilter.filter(part.entries()) : part.entries();
    if (!listing || !shown.isEmpty()) {
      emit(new WatchSignal.Initial(revision(), shown, !listing), null);
    }
    if (!listing && divided) {
      ready();
    }
  }

  void changed(ShardSubscription from, WatchSignal.Changed changed) {
    WatchSignal.Changed part = divided ? authFilter.filter(changed) : changed;
    boolean finishes = unfinished != null && !part.hasMore();
    if (finishes || !part.shown().isEmpty()) {
      unfinished = part.hasMore() ? new Unfinished(from, part.of()) : null;
      emit(part, from);
    }
    if (finishes && divided) {
      ready();
      execute(this::progressed);
    }
  }

  /** Returns the subscription that has sent only a part of a revision. All others wait for it. */
  @Nullable ShardSubscription unfinishedBy() {
    return unfinished == null ? null : unfinished.from();
  }

  /** Ends an unfinished revision. A replica that took over within it may have nothing to add. */
  void finishUpTo(long revision) {
    if (unfinished != null && unfinished.of().revision() <= revision) {
      changed(unfinished.from(), new WatchSignal.Changed(unfinished.of(), List.of()));
    }
  }

  long requests() {
    return requests;
  }

  /** Reports the progress if all groups have answered a request for it. */
  void progressed() {
    long all =
        answered < requests && unfinished == null && departures.isEmpty()
            ? subscriptions.stream().mapToLong(ShardSubscription::answered).min().orElse(0)
            : 0;
    if (all > answered || !divided) {
      answered = Math.max(answered, all);
      emit(new WatchSignal.Progress(revision()), null);
    }
  }

  /** Returns the revision up to which the watcher has the changes of all groups. */
  private long revision() {
    return LongStream.concat(
            subscriptions.stream()
                .mapToLong(subscription -> subscription.shardPosition().revision()),
            departures.values().stream().mapToLong(ResumeToken.PendingTransfer::revision))
        .min()
        .orElse(0);
  }

  void depart(ResumeToken.PendingTransfer departure) {
    departures.put(departure.transfer(), departure);
    divide();
    ready(); // the target may wait at the arrival already
    execute(() -> WatchHandoff.begin(this, departure.transfer()));
  }

  boolean awaits(RangeTransfer transfer) {
    return departures.containsKey(transfer);
  }

  /** Ends a transfer, and returns true, if the watcher has all changes from before it. */
  boolean arrive(RangeTransfer transfer) {
    boolean hasLeft = departures.remove(transfer) != null;
    if (hasLeft) {
      execute(this::progressed);
    }
    return hasLeft;
  }

  private void emit(WatchSignal signal, @Nullable ShardSubscription from) {
    if (ended) {
      return;
    }
    owesPause = true;
    if (divided) {
      emittedNanos = groups.nanoTime();
    }
    if (subscriptions.size() == 1 && departures.isEmpty()) {
      watcher.next(signal);
      return;
    }
    List<ResumeToken.ShardPosition> positions = new ArrayList<>(subscriptions.size());
    subscriptions.forEach(
        subscription ->
            positions.add(
                subscription.equals(from) ? 0 : positions.size(), subscription.shardPosition()));
    if (from != null && signal instanceof WatchSignal.Changed part) {
      positions.set(0, new ResumeToken.ShardPosition(from.group, part.of().revision(), 0));
    }
    watcher.next(signal, new ResumeToken(positions, List.copyOf(departures.values())));
  }

  void pause() {
    if (owesPause && !ended) {
      owesPause = false;
      watcher.pause();
    }
  }

  /** Passes on waiting events. The groups take turns, so that a busy one starves no other. */
  private void drain() {
    subscriptions.forEach(
        ShardSubscription::ready); // large changes are fetched only while the watcher is ready
    Collections.rotate(subscriptions, 1);
    List<ShardSubscription> busy = new ArrayList<>(subscriptions);
    while (!busy.isEmpty()) {
      busy.removeIf(subscription -> !subscription.passNext());
    }
    subscriptions.forEach(ShardSubscription::ready);
  }

  /** Handles the end of a subscription that no replica can serve. */
  void failed(WatchSignal.Ended why) {
    if (startResolver == null) {
      end(why);
    } else {
      startResolver.failed(why);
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
    List.copyOf(subscriptions).forEach(this::remove);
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
  public void requestProgress() {
    execute(
        () -> {
          requests++;
          subscriptions.forEach(ShardSubscription::askProgress);
        });
  }

  @Override
  public void cancel() {
    execute(this::stop);
  }

  private WatchHub firstHub() {
    return groups.first().watches();
  }
}
