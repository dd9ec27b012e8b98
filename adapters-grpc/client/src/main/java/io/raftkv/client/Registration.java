package io.raftkv.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The key of a live instance, and the keys of all others in its group. The key has a lease. It is
 * written again whenever it has gone, for example after an outage. Thread-safe.
 *
 * <p>Of two instances with one id, the later one has the key. So a restarted instance need not wait
 * for the end of its old lease.
 */
public final class Registration implements AutoCloseable {
  private final ClientCore core;
  private final AsyncKv kv;
  private final ByteSequence key;
  private final Duration timeToLive;
  private final RecipeThread thread;
  private final LocalCopy<String> instances;
  private final Semaphore wakeUps = new Semaphore(0);
  private final ReentrantLock writing = new ReentrantLock();
  private ByteSequence value; // guarded by writing
  private volatile @Nullable KeyWatch present;

  Registration(
      ClientCore core, AsyncKv kv, String prefix, String id, String value, Duration timeToLive) {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("id: it is empty; give each instance its own");
    }
    var unused = TimesToLive.millis(timeToLive); // rejects a bad time here
    this.core = core;
    this.kv = kv;
    this.key = ByteSequence.utf8(prefix + id);
    this.value = ByteSequence.utf8(value);
    this.timeToLive = timeToLive;
    thread = new RecipeThread(core, "the registration of " + prefix + id);
    instances = LocalCopy.open(core, prefix, ByteSequence::utf8);
  }

  Registration start() {
    thread.start(this::register);
    return this;
  }

  /** Keeps the key with one lease, until that lease or the watch of the key ends. */
  private void register() throws InterruptedException {
    try (Lease lease = Blocking.of(kv.leases().open(timeToLive))) {
      core.lockLeases().add(lease);
      if (!lease.isAlive()) {
        return;
      }
      KeyWatch own = new KeyWatch(lease);
      write(own);
      WatchQuery query = WatchQuery.of(KeyRange.key(key)).withInitial().restarting();
      try (WatchHandle watch = WatchSession.start(core, query, SignalSink.of(own, Runnable::run))) {
        CompletableFuture<?> done = ClientFuture.<@Nullable Void>own(watch.done());
        var unused =
            CompletableFuture.anyOf(lease.ended(), done)
                .whenComplete((end, failure) -> wakeUps.release());
        while (lease.isAlive() && !done.isDone()) {
          wakeUps.acquire();
          if (lease.isAlive() && !done.isDone()) {
            write(own);
          }
        }
        if (done.isDone()) {
          Blocking.of(done); // throws the refusal of the watch
        }
      }
    } finally {
      present = null;
    }
  }

  private void write(KeyWatch own) throws InterruptedException {
    wakeUps.drainPermits();
    writing.lockInterruptibly();
    try {
      var unused = Blocking.of(kv.put(key, value, own.lease.id()));
      present = own;
    } finally {
      writing.unlock();
    }
  }

  /** Follows the key, and wakes the thread when the key is gone. */
  private final class KeyWatch implements WatchListener {
    private final Lease lease;
    private volatile boolean isOurs = true;
    private volatile boolean isOfOther;

    KeyWatch(Lease lease) {
      this.lease = lease;
    }

    @Override
    public void initial(WatchSignal.Initial initial) {
      if (initial.first()) {
        see(initial.entries().stream().findAny());
      }
    }

    @Override
    public void changes(WatchSignal.Changes changes) {
      changes.events().forEach(event -> see(event.entry()));
    }

    private void see(Optional<Entry> entry) {
      isOurs = entry.isPresent() && entry.get().lease().orElse(0) == lease.id();
      isOfOther = entry.isPresent() && !isOurs;
      if (entry.isEmpty()) {
        wakeUps.release();
      }
    }
  }

  /** Returns whether the store has this instance's key, as far as the client can know. */
  public boolean isRegistered() {
    KeyWatch own = present;
    return own != null && own.isOurs && own.lease.isAlive();
  }

  /** Returns the values of all live instances by their ids, with this one once it is registered. */
  public LocalCopy<String> instances() {
    return instances;
  }

  /**
   * Changes the value that others see. If this instance does not have the key now, the value counts
   * once it has. Blocks.
   *
   * @throws RaftKvException if the write fails; the instance stays registered
   */
  public void update(String next) {
    ByteSequence bytes = ByteSequence.utf8(next);
    writing.lock();
    try {
      KeyWatch own = present;
      if (own != null && !own.isOfOther && own.lease.isAlive()) {
        var unused = Blocking.of(kv.put(key, bytes, own.lease.id()));
      }
      value = bytes;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Removes the key, and closes the {@link #instances}. Blocks for the deadline of a call at most.
   */
  @Override
  public void close() {
    instances.close();
    thread.close(kv.deadline());
  }
}
