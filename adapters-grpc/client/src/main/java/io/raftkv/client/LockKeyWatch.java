package io.raftkv.client;

import java.time.Duration;
import java.util.concurrent.Future;

/** Watches the key of a held lock, and ends the lease if somebody deletes that key. */
final class LockKeyWatch implements WatchListener {
  /** The time before the watch begins. Most locks are released earlier, and so cost no watch. */
  private static final Duration DELAY = Duration.ofMillis(250);

  private final Lease lease;
  private final Contender holder;

  private LockKeyWatch(Lease lease, Contender holder) {
    this.lease = lease;
    this.holder = holder;
  }

  static void start(ClientCore core, Lease lease, Contender holder) {
    Future<?> timer = core.threads().after(DELAY, () -> watch(core, lease, holder));
    var unused = lease.ended().whenComplete((why, closed) -> timer.cancel(false));
  }

  private static void watch(ClientCore core, Lease lease, Contender holder) {
    WatchQuery query = WatchQuery.of(KeyRange.key(holder.key())).withInitial().restarting();

    WatchHandle watch =
        WatchSession.start(
            core, query, SignalSink.of(new LockKeyWatch(lease, holder), Runnable::run));
    var unused = lease.ended().whenComplete((why, closed) -> watch.close());
  }

  @Override
  public void initial(WatchSignal.Initial initial) {
    if (initial.first()
        && initial.entries().stream().noneMatch(key -> key.createRevision() == holder.token())) {
      lease.lostItsLock();
    }
  }

  @Override
  public void changes(WatchSignal.Changes changes) {
    if (changes.events().stream().anyMatch(event -> event.entry().isEmpty())) {
      lease.lostItsLock();
    }
  }
}
