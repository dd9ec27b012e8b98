package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.shard.watch.ShardedWatches;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A test client that watches keys over shards, and can resume after its last signal. */
final class ShardWatcher {
  final Queue<WatchSignal> signals = new ConcurrentLinkedQueue<>();

  /** The changes so far, each as key=value. */
  final Queue<String> changes = new ConcurrentLinkedQueue<>();

  final KeyRange range;
  volatile WatchPermit permit = WatchPermit.FULL;
  @Nullable ShardedWatches shared; // with other watchers, and so is its memory
  volatile @Nullable ResumeToken token;
  volatile long revision;
  volatile WatchSignal.@Nullable Ended ended;
  volatile boolean takesOneChange; // and then waits for setReady
  private volatile boolean ready = true;
  private volatile @Nullable Connection connection;

  ShardWatcher(KeyRange range) {
    this.range = range;
  }

  /** Begins now, and waits for the first signal. */
  ShardWatcher begin(InMemoryGroups node) {
    return open(node, 0, false, null);
  }

  /** Continues after the last signal. */
  ShardWatcher resume(InMemoryGroups node) {
    disconnect();
    ResumeToken last = token;
    return last == null
        ? open(node, revision + 1, false, null)
        : open(node, 0, false, ResumeTokens.parse(ResumeTokens.text(last, range), range));
  }

  ShardWatcher open(InMemoryGroups node, long start, boolean initial, @Nullable ResumeToken after) {
    Connection next = new Connection();
    connection = next;
    next.watch.complete(
        Objects.requireNonNullElseGet(
                shared, () -> new ShardedWatches(node, node.watching(), 1 << 20))
            .open(
                new WatchQuery(range, Set.of(), start, 0, initial, Duration.ofHours(1), after),
                permit,
                next));
    ShardsTestCase.await("a first signal", next.first::isDone);
    WatchSignal first = next.first.join();
    assertTrue(first instanceof WatchSignal.Opened || first instanceof WatchSignal.Ended);
    return this;
  }

  Watch watch() {
    return Objects.requireNonNull(connection).watch.join();
  }

  synchronized void disconnect() {
    if (connection != null) {
      watch().cancel();
    }
    connection = null;
  }

  void setReady(boolean now) {
    ready = now;
    if (connection != null) {
      watch().ready();
    }
  }

  /** Waits for so many changes, and for a report of progress after them. Returns all changes. */
  List<String> await(int count) {
    ShardsTestCase.await(count + " changes", () -> ended != null || changes.size() >= count);
    long before = reports();
    watch().requestProgress();
    ShardsTestCase.await("progress", () -> ended != null || reports() > before);
    assertNull(ended);
    return List.copyOf(changes);
  }

  private long reports() {
    return signals.stream().filter(WatchSignal.Progress.class::isInstance).count();
  }

  private synchronized void take(Connection from, WatchSignal signal, @Nullable ResumeToken after) {
    if (!from.equals(connection)) {
      return;
    }
    token = after;
    switch (signal) {
      case WatchSignal.Opened opened -> revision = opened.revision();
      case WatchSignal.Initial part -> revision = part.revision();
      case WatchSignal.Progress progress -> revision = progress.revision();
      case WatchSignal.Ended why -> ended = why;
      case WatchSignal.Changed changed -> {
        if (takesOneChange) {
          ready = false;
        }
        revision = changed.of().revision();
        for (KeyChange change : changed.shown()) {
          changes.add(
              change.key().utf8()
                  + (change.now().isTombstone()
                      ? " removed"
                      : "="
                          + new String(
                              change.now().value().toByteArray(), StandardCharsets.UTF_8)));
        }
      }
    }
    signals.add(signal);
    from.first.complete(signal);
  }

  private final class Connection implements Watcher {
    final CompletableFuture<Watch> watch = new CompletableFuture<>();
    final CompletableFuture<WatchSignal> first = new CompletableFuture<>();

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void next(WatchSignal signal) {
      take(this, signal, null);
    }

    @Override
    public void next(WatchSignal signal, ResumeToken after) {
      take(this, signal, after);
    }
  }
}
