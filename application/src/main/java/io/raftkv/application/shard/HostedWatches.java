package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.api.Watcher;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.application.visit.WatchReply;
import io.raftkv.application.visit.WatchReply.Signal;
import io.raftkv.application.visit.WatchVisit;
import io.raftkv.application.watch.WatchPermit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches for the clients of nodes that lack the keys. The other node fetches the signals, and
 * fetches no more while its client is slow. Thread-safe; all work is done on the thread of the
 * watches.
 */
public final class HostedWatches {
  /** The time after which an answer comes even if nothing has changed. */
  static final Duration SILENCE = Duration.ofSeconds(5);

  /** The time after which a watch ends whose signals nobody fetches. */
  private static final Duration ABANDONED = Duration.ofSeconds(30);

  /** The number of signals to keep until they are fetched. More of them wait in the history. */
  private static final int SIGNALS_MAX = 500;

  private final ShardGroups groups;
  private final ScheduledExecutorService watching;
  private final Map<Long, Hosted> watches = new HashMap<>(); // used by the thread of the watches

  /**
   * Creates an object without watches.
   *
   * @param watching the executor whose one thread tells all watchers of all groups
   */
  public HostedWatches(ShardGroups groups, ScheduledExecutorService watching) {
    this.groups = groups;
    this.watching = watching;
  }

  CompletableFuture<VisitReply> answer(long shard, WatchVisit question) {
    CompletableFuture<VisitReply> reply = new CompletableFuture<>();
    watching.execute(() -> answer(question, reply));
    return reply;
  }

  private void answer(WatchVisit question, CompletableFuture<VisitReply> reply) {
    switch (question) {
      case WatchVisit.Watch open -> {
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        Hosted hosted = new Hosted(id);
        watches.put(id, hosted);
        hosted.begin(open);
        hosted.listen(0, reply);
      }
      case WatchVisit.Listen(long id, long received) -> {
        Hosted hosted = watches.get(id);
        if (hosted == null) {
          reply.complete(new VisitReply.Absent());
        } else {
          hosted.listen(received, reply);
        }
      }
      case WatchVisit.AskProgress(long id) -> {
        Hosted hosted = watches.get(id);
        if (hosted != null) {
          hosted.watch().askProgress();
        }
        reply.complete(new WatchReply.Signals(id, List.of()));
      }
      case WatchVisit.Unwatch(long id) -> {
        Hosted hosted = watches.remove(id);
        if (hosted != null) {
          hosted.watch().cancel();
        }
        reply.complete(new WatchReply.Signals(id, List.of()));
      }
    }
  }

  /** A watch, and the signals that the other node has not confirmed yet. */
  private final class Hosted implements Watcher {
    private final long id;
    private final Deque<Signal> signals = new ArrayDeque<>();
    private @Nullable CompletableFuture<VisitReply> listener;
    private @Nullable ShardedWatch watch;
    private long received;
    private long fetches;

    Hosted(long id) {
      this.id = id;
    }

    void begin(WatchVisit.Watch open) {
      ShardedWatch begun = new ShardedWatch(groups, watching, open.query(), WatchPermit.FULL, this);
      watch = begun;
      if (open.arrival() == null) {
        begun.begin();
      } else {
        begun.follow(open.query().range(), open.arrival());
      }
    }

    ShardedWatch watch() {
      if (watch == null) {
        throw new IllegalStateException("the watch has not begun");
      }
      return watch;
    }

    void listen(long confirmed, CompletableFuture<VisitReply> reply) {
      answer(); // the other node has given up its former question
      listener = reply;
      long fetch = ++fetches;
      for (; received < confirmed && !signals.isEmpty(); received++) {
        signals.remove();
      }
      watch().ready();
      if (signals.isEmpty()) {
        after(SILENCE, fetch, this::answer);
      } else {
        answer();
      }
    }

    /** Runs the task after the time if nobody has fetched signals meanwhile. */
    private void after(Duration time, long fetch, Runnable task) {
      var _ =
          watching.schedule(
              () -> {
                if (fetches == fetch) {
                  task.run();
                }
              },
              time.toMillis(),
              TimeUnit.MILLISECONDS);
    }

    private void answer() {
      CompletableFuture<VisitReply> waiting = listener;
      if (waiting == null) {
        return;
      }
      listener = null;
      waiting.complete(new WatchReply.Signals(id, List.copyOf(signals)));
      after(ABANDONED, fetches, this::abandon);
    }

    private void abandon() {
      if (watches.remove(id) != null) {
        watch().cancel();
      }
    }

    @Override
    public boolean isReady() {
      return signals.size() < SIGNALS_MAX;
    }

    @Override
    public void next(WatchSignal signal) {
      signals.add(Signal.of(signal));
      if (signal instanceof WatchSignal.Ended) {
        pause();
      }
    }

    @Override
    public void pause() {
      if (!signals.isEmpty()) {
        answer();
      }
    }
  }

  /** Ends all watches, so that their clients go to another node. */
  public void stop() {
    watching.execute(
        () -> {
          for (Hosted hosted : List.copyOf(watches.values())) {
            hosted.next(new WatchSignal.Refused(Refusal.SHUTTING_DOWN));
          }
          watches.clear();
        });
  }
}
