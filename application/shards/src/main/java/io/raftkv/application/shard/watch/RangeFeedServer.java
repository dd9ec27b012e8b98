package io.raftkv.application.shard.watch;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.budget.RevisionParts;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.FeedResponse;
import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves range feeds to nodes that lack the keys which their clients watch. The other node fetches
 * the events, and fetches no more while its client is slow. Further changes wait in the history
 * then. Thread-safe; all work is done on the thread of the watches.
 */
public final class RangeFeedServer {
  /** The interval of checks. A poll that has waited for a whole one gets an empty response. */
  static final Duration CHECKS = Duration.ofSeconds(2);

  /** The number of checks without a poll after which a watch ends. */
  private static final int CHECKS_ABANDONED = 30;

  /** The approximate memory of an event or a key besides the bytes of keys and values. */
  private static final int OVERHEAD_BYTES = 128;

  private static final ShardResponse ABSENT = new ShardResponse.NoReplica();
  private static final ShardResponse NOTHING = new FeedResponse.Events(List.of());

  private final LocalReplicas groups;
  private final ScheduledExecutorService watching;
  private final Map<Long, Hosted> watches = new HashMap<>();
  private boolean checking;

  /**
   * Creates a server without watches.
   *
   * @param watching the executor whose one thread notifies all watchers of all groups
   */
  public RangeFeedServer(LocalReplicas groups, ScheduledExecutorService watching) {
    this.groups = groups;
    this.watching = watching;
  }

  public CompletableFuture<ShardResponse> respond(long shard, FeedRequest request) {
    Group group = groups.of(shard);
    return group == null || watching.isShutdown()
        ? CompletableFuture.completedFuture(ABSENT)
        : CompletableFuture.completedFuture(new LocalShard(groups, shard, group))
            .thenComposeAsync(replica -> respond(replica, request), watching);
  }

  private CompletableFuture<ShardResponse> respond(LocalShard replica, FeedRequest request) {
    return switch (request) {
      case FeedRequest.CheckAcquired asked -> WatchHandoff.respond(replica, asked);
      case FeedRequest.Open open -> {
        Hosted hosted = new Hosted(replica, open);
        watches.put(open.watch(), hosted);
        hosted.feed.open();
        checkLater();
        yield hosted.listen(OVERHEAD_BYTES);
      }
      case FeedRequest.Poll(long id, int bytes) -> {
        Hosted hosted = watches.get(id);
        yield hosted == null ? CompletableFuture.completedFuture(ABSENT) : hosted.listen(bytes);
      }
      case FeedRequest.RequestProgress(long id, long progressRequest) ->
          with(watches.get(id), hosted -> hosted.feed.askLatestProgress(progressRequest));
      case FeedRequest.Unwatch(long id) -> with(watches.remove(id), Hosted::end);
    };
  }

  private static CompletableFuture<ShardResponse> with(
      @Nullable Hosted hosted, Consumer<Hosted> step) {
    if (hosted != null) {
      step.accept(hosted);
    }
    return CompletableFuture.completedFuture(hosted == null ? ABSENT : NOTHING);
  }

  private void checkLater() {
    if (!checking && !watches.isEmpty()) {
      checking = true;
      var _ = watching.schedule(this::check, CHECKS.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    checking = false;
    checkLater();
    for (Hosted hosted : watches.values()) {
      hosted.checks++;
      if (hosted.checks >= CHECKS_ABANDONED) {
        hosted.end();
      } else if (hosted.checks > 1) {
        hosted.send();
      }
    }
    watches.values().removeIf(hosted -> hosted.checks >= CHECKS_ABANDONED);
  }

  private static long bytes(FeedEvent event) {
    return switch (event) {
      case FeedEvent.Fragment(KeyChange change, _, _) ->
          bytes(change.key(), change.now()) + bytes(change.key(), change.before());
      case FeedEvent.Signal(WatchSignal.Initial part) ->
          OVERHEAD_BYTES
              + part.entries().stream().mapToLong(one -> bytes(one.key(), one.versioned())).sum();
      default -> OVERHEAD_BYTES;
    };
  }

  private static long bytes(Key key, @Nullable VersionedValue version) {
    return version == null
        ? 0
        : (long) OVERHEAD_BYTES + key.size() + (version.isTombstone() ? 0 : version.value().size());
  }

  /** A watch, and the events that the other node has not fetched yet. */
  private final class Hosted implements RangeFeed.Reader {
    private final LocalRangeFeed feed;
    private final Deque<FeedEvent> events = new ArrayDeque<>();
    private @Nullable CompletableFuture<ShardResponse> listener;
    private int position; // in the revision, after the last fragment

    private long waitingBytes;
    private int roomBytes;
    private int checks; // since the last poll

    Hosted(LocalShard replica, FeedRequest.Open open) {

      feed =
          new LocalRangeFeed(
              replica, watching, open.query(), open.needsAll(), WatchPermit.FULL, this);
    }

    CompletableFuture<ShardResponse> listen(int bytes) {
      CompletableFuture<ShardResponse> reply = new CompletableFuture<>();
      listener = reply;
      roomBytes = bytes;
      checks = 0;
      pause();
      feed.ready();
      return reply;
    }

    void send() {
      CompletableFuture<ShardResponse> waiting = listener;
      if (waiting == null) {
        return;
      }
      listener = null;
      boolean isBacklog =
          roomBytes == FeedRequest.Poll.SMALL_BYTES
              && waitingBytes > roomBytes
              && !(events.peek() instanceof FeedEvent.RangeAcquired);
      waiting.complete(
          new FeedResponse.Events(
              isBacklog ? List.of(new FeedEvent.Backlog(waitingBytes)) : takeEvents()));
    }

    /**
     * Removes the events that fit. Only a revision that is too large by itself is divided. An
     * arrival of keys, and what follows the initial keys, is left for the next response: it waits
     * for other groups, and must not keep the memory that they need.
     */
    private List<FeedEvent> takeEvents() {
      int fitting = 0;
      int whole = 0; // the events up to the last end of a revision
      long sum = 0;
      for (FeedEvent event : events) {
        sum += bytes(event);
        boolean isTooLarge = sum > roomBytes && !(event instanceof FeedEvent.EndOfRevision);
        if (fitting > 0 && (isTooLarge || event instanceof FeedEvent.RangeAcquired)) {
          break;
        }
        fitting++;
        whole = event instanceof FeedEvent.Fragment ? whole : fitting;
        if (event instanceof FeedEvent.Signal(WatchSignal.Initial part) && part.last()) {
          break;
        }
      }
      List<FeedEvent> sent = new ArrayList<>();
      while (sent.size() < (whole > 0 ? whole : fitting)) {
        sent.add(events.remove());
        waitingBytes -= bytes(sent.getLast());
      }
      return sent;
    }

    void end() {
      feed.cancel();
      events.clear();
      send();
    }

    @Override
    public boolean hasRoom() {
      return waitingBytes < roomBytes;
    }

    @Override
    public void take(FeedEvent event) {

      switch (event) {
        case FeedEvent.Signal(WatchSignal.Changed changed) ->
            RevisionParts.divide(changed, Long.MAX_VALUE).forEach(this::addFragments);

        case FeedEvent.Signal(WatchSignal.Ended _) -> {
          add(event);
          send();
        }
        case FeedEvent.Progress _ when events.peekLast() instanceof FeedEvent.Progress -> {
          events.removeLast();
          events.add(event);
        }
        default -> add(event);
      }
    }

    private void addFragments(WatchSignal.Changed part) {
      for (int i = 0; i < part.shown().size(); i++) {
        int at = part.positions().get(i);

        add(new FeedEvent.Fragment(part.shown().get(i), true, at - position));
        position = at + 1;
      }

      Changes of = part.of();
      add(
          new FeedEvent.EndOfRevision(
              of.revision(), of.index(), of.term(), of.atMillis(), part.hasMore()));
      position = 0;
    }

    private void add(FeedEvent event) {
      events.add(event);
      waitingBytes += bytes(event);
    }

    @Override
    public void pause() {
      if (!events.isEmpty()) {
        send();
      }
    }
  }
}
