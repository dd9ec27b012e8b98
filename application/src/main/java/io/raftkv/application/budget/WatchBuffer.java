package io.raftkv.application.budget;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.watch.PartWatcher;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of one stream that its client has not read yet, as a part of the node's budget for
 * them. A large signal reaches its watcher, which copies the values, only when there is memory for
 * it. Small signals never wait for memory. An {@link EventLoader} then loads the values on disk.
 * Thread-safe.
 */
public final class WatchBuffer extends MemoryPool.Holder {
  /** The largest signal that needs no memory from the budget. */
  private static final int SMALL_BYTES = 16 << 10;

  /** The approximate size of the small events in a transport that takes no more. */
  private static final int FULL_BYTES = 96 << 10;

  /** The size up to which a stream may send ahead of its client. */
  private static final int AHEAD_BYTES_MAX = 1 << 20;

  /** The approximate memory of a message in a transport, besides its content. */
  private static final int MESSAGE_BYTES = 256;

  /** The bytes in the heap at which a batch of signals ends. */
  private static final int BATCH_HEAP_BYTES = 64 << 10;

  /** The approximate size of an event besides its key and values. */
  private static final int EVENT_BYTES = 128;

  /** The size of the parts that a watcher may join without a {@link JoinTurn}. */
  private static final int JOINED_BYTES = 64 << 10;

  /**
   * The size up to which the signals of one turn are loaded and sent together. A watch that waited
   * for the disk and its transport at each revision would fall behind concurrent writers.
   */
  private static final int BATCH_BYTES = 2 << 20;

  /** The most signals in such a batch. Other readers of the disk wait behind them. */
  private static final int BATCH_SIGNALS = 128;

  private final MemoryPool pool;
  private final Executor disk;
  private final ResponseBudget responses;
  private final BooleanSupplier isRead;
  private final Runnable disconnect;

  /** The size of the events that wait for the disk. They count although the client has read all. */
  private final AtomicLong unloadedBytes = new AtomicLong();

  private volatile ClientId client = ClientId.INTERNAL;
  private boolean isClosed; // guarded by the lock of the pool

  WatchBuffer(
      MemoryPool pool,
      Executor disk,
      ResponseBudget responses,
      BooleanSupplier isRead,
      Runnable disconnect) {
    this.responses = responses;
    this.disk = disk;
    this.pool = pool;
    this.isRead = isRead;
    this.disconnect = disconnect;
  }

  /** Names the caller in whose turns the stream waits for memory, and returns this buffer. */
  public WatchBuffer usedBy(Caller caller) {
    client = ClientId.of(caller);
    return this;
  }

  /**
   * Opens a watch whose events go to this stream.
   *
   * @param withPrevious whether the events also show the values that were replaced
   */
  public Watch open(Watches watches, WatchQuery query, boolean withPrevious, Watcher watcher) {
    return open(watches, query, withPrevious ? Long.MAX_VALUE : 0, watcher);
  }

  /**
   * Opens a watch that may leave out previous values.
   *
   * @param previousBytes the room for those of one revision. Each one that still fits is shown
   */
  public Watch open(Watches watches, WatchQuery query, long previousBytes, Watcher watcher) {
    CountedWatcher counted = new CountedWatcher(watcher, previousBytes);
    counted.watch.complete(watches.open(query, counted));
    return counted;
  }

  /**
   * Counts a message that is sent although the transport is full. Returns whether more may follow.
   */
  public boolean sentAhead(long size) {
    synchronized (pool.lock) {
      if (isClosed) {
        return false;
      }
      countFull();
      pool.add(this, MESSAGE_BYTES + size);
      return isSpare(0) && bytes < AHEAD_BYTES_MAX;
    }
  }

  /** Returns whether half of the pool stays free with these further bytes. Needs the lock. */
  private boolean isSpare(long more) {
    boolean isSpare = !pool.hasWaiters() && pool.taken() + more <= pool.limit / 2;
    if (!isSpare) {
      pool.checkLater(); // idle streams may have read their events long ago
    }
    return isSpare;
  }

  /** Counts the small events that have filled the transport, unless the stream counts already. */
  private void countFull() {
    synchronized (pool.lock) {
      if (!isClosed && bytes == 0) {
        pool.add(this, FULL_BYTES);
        pool.startSending(this);
        if (!pool.fits(0)) {
          pool.checkLater();
        }
      }
    }
  }

  /**
   * Takes memory for an event, or returns false and lets the waiter retry later.
   *
   * @param hasTurn whether the waiter was told to retry
   */
  private boolean takeOrWait(long needed, MemoryPool.Waiter waiter, boolean hasTurn) {
    synchronized (pool.lock) {
      releaseIfRead();
      if (!pool.fits(needed) && !pool.hasWaiters()) {
        pool.releaseRead();
      }
      if (isClosed || (pool.fits(needed) && (hasTurn || !pool.hasWaiters()))) {
        force(needed);
        return true;
      }
      pool.await(waiter, needed, hasTurn);
      pool.checkLater();
      return false;
    }
  }

  /** Takes memory for an event that could also be sent later, if half of the pool stays free. */
  private boolean takeSpare(long needed) {
    synchronized (pool.lock) {
      boolean isSpare = isSpare(needed);
      if (isSpare) {
        force(needed);
      }
      return isSpare;
    }
  }

  /** Counts an event that must not wait any more, even beyond the limit. */
  private void force(long needed) {
    synchronized (pool.lock) {
      if (!isClosed) { // else nothing is sent any more
        releaseIfRead();
        pool.add(this, needed);
        isSending = false;
      }
    }
  }

  /** Notes that the transport has all events for which the stream has taken memory. */
  private void startSending() {
    synchronized (pool.lock) {
      pool.startSending(this);
    }
  }

  @Override
  protected void releaseIfRead() {
    synchronized (pool.lock) {
      if (bytes > 0 && isSending && isRead.getAsBoolean()) {
        long unsent = Math.min(bytes, unloadedBytes.get());
        pool.release(this);
        if (unsent > 0) {
          pool.add(this, unsent);
          pool.startSending(this);
        }
      }
    }
  }

  @Override
  protected Runnable evict() {
    if (bytes <= unloadedBytes.get()) {
      return () -> {}; // the disk is slow, not the client
    }
    close();
    return this::cutOff;
  }

  private void cutOff() {
    responses.countDisconnect();
    disconnect.run();
  }

  void close() {
    synchronized (pool.lock) {
      isClosed = true;
      pool.release(this);
    }
  }

  private static long bytes(WatchSignal signal, long previousBytes) {
    long previous = 0;
    long sum = 0;
    if (signal instanceof WatchSignal.Changed changed) {
      for (KeyChange change : changed.shown()) {
        sum += EVENT_BYTES + change.key().size() + RevisionParts.bytes(change.now());
        previous += RevisionParts.bytes(change.before());
      }
    } else if (signal instanceof WatchSignal.Initial part) {
      for (KeyEntry entry : part.entries()) {
        sum += EVENT_BYTES + entry.key().size() + RevisionParts.bytes(entry.versioned());
      }
    }
    return sum + Math.min(previous, previousBytes);
  }

  /**
   * A signal on its way to the watcher.
   *
   * @param bytes the approximate size of its events
   * @param values the values on disk that it shows
   * @param needsTurn whether it must wait for a {@link JoinTurn}
   */
  private record Held(
      WatchSignal signal,
      @Nullable ResumeToken after,
      long bytes,
      List<StoredValue> values,
      boolean needsTurn) {}

  /** A watcher that holds signals back. They are small, or share their values with the history. */
  private final class CountedWatcher implements Watcher, Watch, MemoryPool.Waiter {
    private final Watcher watcher;
    private final long previousBytes;
    private final CompletableFuture<Watch> watch = new CompletableFuture<>();
    private final JoinTurn joinTurn =
        new JoinTurn(responses.joins, client, this::ready, WatchBuffer.this::cutOff);
    private volatile boolean hasTurn;
    // Only used by the thread of the signals.
    private final Deque<Held> held = new ArrayDeque<>(1);
    private final RevisionParts parts = new RevisionParts();
    private long revisionBytes; // of the parts of an unfinished revision
    private long previousRoom; // that these parts have left
    private boolean hasEnded;
    private boolean hasTaken; // since the last pause

    private final EventLoader loader = new EventLoader(disk);
    private CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);
    private long loadingBytes; // of the first held signals, which the loader has
    private long collectedBytes; // of the batch that this turn collects; 0 if it collects none
    private long collectedHeapBytes; // the part of them that is not on disk
    private boolean isBehind; // whether the last batch was full
    private boolean isResumeDue; // whether held signals have made the watch wait

    CountedWatcher(Watcher watcher, long previousBytes) {
      this.previousBytes = previousBytes;
      this.previousRoom = previousBytes;
      this.watcher = watcher;
    }

    @Override
    public boolean isReady() {
      if (held.isEmpty()) {
        return hasRoom();
      }
      boolean collects = collectedBytes > 0 && !isBehind;
      isResumeDue |= !collects;
      return collects;
    }

    private boolean hasRoom() {
      boolean hasRoom = watcher.isReady();
      if (hasRoom && bytes > 0) {
        releaseIfRead();
      } else if (!hasRoom && bytes == 0 && !isRead.getAsBoolean()) {
        countFull();
      }
      return hasRoom;
    }

    @Override
    public void next(WatchSignal signal) {
      offer(signal, null);
    }

    @Override
    public void next(WatchSignal signal, ResumeToken after) {
      offer(signal, after);
    }

    private void offer(WatchSignal signal, @Nullable ResumeToken after) {
      if (hasEnded) {
        return;
      }
      if (signal instanceof WatchSignal.Ended why) {
        end(why);
      } else if (signal instanceof WatchSignal.Changed changed) {
        List<WatchSignal.Changed> due = parts.add(changed, previousRoom);
        for (int i = 0; i < due.size() && !hasEnded; i++) {
          passOrHold(measure(due.get(i), after), i == 0 || hasRoom());
        }
      } else {
        passOrHold(measure(signal, after), true);
      }
    }

    private Held measure(WatchSignal signal, @Nullable ResumeToken after) {
      long size = bytes(signal, previousRoom);
      List<StoredValue> values = ResponseValues.of(signal, previousRoom);
      if (signal instanceof WatchSignal.Changed part && part.hasMore()) {
        revisionBytes += size;
        part.shown().forEach(one -> previousRoom -= RevisionParts.previousBytes(one, previousRoom));
      } else {
        revisionBytes = 0;
        previousRoom = previousBytes;
      }
      return new Held(
          signal, after, size, values, revisionBytes > JOINED_BYTES && watcher.joinsParts());
    }

    private void passOrHold(Held next, boolean hasRoom) {
      boolean isFirst = hasRoom && held.isEmpty();
      if (collectedBytes > 0 || (isFirst && !next.values().isEmpty())) {
        collect(next);
      } else if (isFirst && reserve(next)) {
        deliver(next);
        return;
      }
      if (next.signal() instanceof WatchSignal.Progress
          && held.getLast().signal() instanceof WatchSignal.Progress) {
        held.removeLast();
      }
      held.add(next);
    }

    /**
     * Counts a signal of the batch. No budget counts its bytes in the heap yet, so they are few.
     */
    private void collect(Held next) {
      collectedBytes += next.bytes();
      collectedHeapBytes += next.bytes() - ResponseValues.bytesOf(next.values());
      isBehind =
          collectedBytes >= BATCH_BYTES
              || collectedHeapBytes >= BATCH_HEAP_BYTES
              || held.size() + 1 >= BATCH_SIGNALS;
    }

    /** Ends the watch without the signals that are held back. The client resumes before them. */
    private void end(WatchSignal.Ended why) {
      WatchSignal.Ended signal = why;
      if (!held.isEmpty()) {
        synchronized (pool.lock) {
          pool.stopWaiting(this);
        }
        held.removeIf(one -> one.signal() instanceof WatchSignal.Progress);
        if (!held.isEmpty()
            && why instanceof WatchSignal.Compacted(long resume, long oldest)
            && resume > 0) {
          signal =
              new WatchSignal.Compacted(
                  held.getFirst().signal() instanceof WatchSignal.Changed first
                      ? first.of().revision()
                      : 0,
                  oldest);
        }
        held.clear();
      }
      loader.clear();
      joinTurn.close();
      hasEnded = true;
      watcher.next(signal);
      startSendingIfTaken();
    }

    /** Returns whether the signal, which is the first held one, can be passed now. */
    private boolean take(Held next) {
      if (loader.hasNext()) {
        boolean isLoaded = loaded.isDone();
        if (isLoaded && loadingBytes > SMALL_BYTES) {
          force(loadingBytes);
          hasTaken = true;
        }
        return isLoaded;
      }
      if (!reserve(next)) {
        return false;
      }
      if (next.values().isEmpty()) {
        return true;
      }
      loadBatch();
      if (loaded.isDone()) {
        return true;
      }
      var _ =
          loaded.thenRun(
              () -> {
                startSending(); // frees the memory even if the watch has ended
                ready(); // a call of pause() follows
              });
      return false;
    }

    /** Loads the first held signal, which has its memory, and those that spare memory allows. */
    private void loadBatch() {
      List<List<StoredValue>> values = new ArrayList<>();
      loadingBytes = 0;
      for (Held next : held) {
        long needed = next.bytes();
        if (!values.isEmpty()) {
          if (loadingBytes >= BATCH_BYTES
              || needed > BATCH_BYTES
              || next.needsTurn()
              || !takeSpare(needed)) {
            break;
          }
          hasTaken = true;
        }
        loadingBytes += needed;
        unloadedBytes.addAndGet(needed);
        values.add(next.values());
      }
      long batchBytes = loadingBytes;
      loaded = loader.load(values, isBehind).thenRun(() -> unloadedBytes.addAndGet(-batchBytes));
    }

    private boolean reserve(Held next) {
      if (next.needsTurn() && !joinTurn.take()) {
        return false;
      }
      long needed = next.bytes();
      if (needed <= SMALL_BYTES) {
        return true;
      }
      boolean isTaken = takeOrWait(needed, this, hasTurn);
      hasTurn = false;
      hasTaken |= isTaken;
      return isTaken;
    }

    /** Passes the signal on, or ends the watch if its values cannot be had. */
    private void pass(Held next) {
      if (!loader.hasNext()) {
        deliver(next);
      } else if (!loader.deliverNext(() -> deliver(next))) {
        endWithout(next.signal(), next.after() != null);
      }
    }

    /** Ends only this watch, as if history lacked the revision. Its client reads the keys anew. */
    private void endWithout(WatchSignal lost, boolean isOverShards) {
      held.clear();
      cancel();
      if (lost instanceof WatchSignal.Changed changed) {
        long revision = changed.of().revision();
        end(
            isOverShards
                ? WatchSignal.Compacted.OVER_SHARDS
                : new WatchSignal.Compacted(revision, revision + 1));
      } else {
        end(new WatchSignal.Failed());
      }
    }

    private void deliver(Held next) {
      ResumeToken after = next.after();
      long joined = watcher.joinedBytes();
      if (watcher instanceof PartWatcher own
          && next.signal() instanceof WatchSignal.Changed earlier
          && earlier.hasMore()) {
        own.nextPart(earlier, after);
      } else if (after == null) {
        watcher.next(next.signal());
      } else {
        watcher.next(next.signal(), after);
      }
      if (!(next.signal() instanceof WatchSignal.Changed part && part.hasMore())) {
        if (joined > SMALL_BYTES) { // the transport has the whole message now
          force(joined);
          hasTaken = true;
        }
        joinTurn.release();
      } else if (watcher.joinedBytes() > responses.eventBytesMax()) {
        endWithout(next.signal(), after != null);
      }
    }

    @Override
    public void pause() {
      collectedBytes = 0;
      collectedHeapBytes = 0;
      while (!held.isEmpty() && (loader.hasNext() || hasRoom()) && take(held.getFirst())) {
        do {
          pass(held.removeFirst());
        } while (loader.hasNext());
      }
      watcher.pause();
      startSendingIfTaken();
      if (isResumeDue && held.isEmpty()) {
        isResumeDue = false;
        ready();
      }
    }

    private void startSendingIfTaken() {
      if (hasTaken && !loader.hasNext()) {
        hasTaken = false;
        startSending();
      }
    }

    @Override
    public ClientId client() {
      return client;
    }

    @Override
    public void granted(long needed) {
      hasTurn = true;
      ready(); // a call of pause() follows
    }

    @Override
    public void requestProgress() {
      var _ = watch.thenAccept(Watch::requestProgress);
    }

    @Override
    public void cancel() {
      joinTurn.close();
      var _ = watch.thenAccept(Watch::cancel);
    }

    @Override
    public void ready() {
      var _ = watch.thenAccept(Watch::ready);
    }
  }
}
