package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.budget.MemoryPool;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.FeedResponse;
import io.raftkv.application.shard.rpc.FeedResponse.FeedEvent;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RangeFeed} from a replica of another node. It fetches events only while the reader has
 * room, and large ones only with memory from the node's {@link MemoryPool}.
 */
final class RemoteFeed extends MemoryPool.Holder implements RangeFeed, MemoryPool.Waiter {
  private final long id;
  private final ShardedWatch watch;
  private final Function<FeedRequest, CompletableFuture<ShardResponse>> host;
  private final Reader reader;
  private final List<KeyChange> shown = new ArrayList<>();
  private final List<Integer> positions = new ArrayList<>();
  private int position; // in the revision, after the last fragment; 0 between parts
  private long backlogBytes; // of the events that the host has announced
  private boolean isListing;
  private boolean hasMemory;
  private boolean fetching; // or waiting for memory
  private boolean ended;

  RemoteFeed(
      ShardedWatch watch,
      Function<FeedRequest, CompletableFuture<ShardResponse>> host,
      Reader reader) {
    this.id = watch.groups.environment().random().nextLong();
    this.watch = watch;
    this.host = host;
    this.reader = reader;
  }

  void open(WatchQuery query, boolean needsAll) {
    isListing = query.initial();
    fetch(new FeedRequest.Open(id, query, needsAll, true));
  }

  private void fetch(FeedRequest request) {
    fetching = true;
    var _ = host.apply(request).whenComplete((reply, _) -> watch.execute(() -> take(reply)));
  }

  private void take(@Nullable ShardResponse reply) {
    if (reply instanceof FeedResponse.Events(List<FeedEvent> events)) {
      events.forEach(this::pass);
      fetching = false;
      ready();
    } else {
      lose();
    }
  }

  private void lose() {
    pass(new FeedEvent.Signal(new WatchSignal.Refused(Refusal.NO_LEADER)));
  }

  private void pass(FeedEvent event) {
    if (ended) {
      return;
    }
    switch (event) {
      case FeedEvent.Backlog(long bytes) -> backlogBytes = bytes;
      case FeedEvent.Fragment(KeyChange change, boolean isShown, int skipped) -> {
        position += skipped + 1;
        if (isShown) {
          shown.add(change);
          positions.add(position - 1);
        }
      }
      case FeedEvent.EndOfRevision(
              long revision,
              long index,
              long term,
              long atMillis,
              boolean hasMore) -> {
        Changes of = new Changes(revision, index, term, atMillis, List.of());
        var part = new WatchSignal.Changed(of, List.copyOf(shown), List.copyOf(positions), hasMore);
        shown.clear();
        positions.clear();
        position = 0;
        reader.take(new FeedEvent.Signal(part));
      }
      case FeedEvent.Signal(WatchSignal.Initial part) -> {
        isListing = !part.last();
        reader.take(event);
      }
      default -> reader.take(event);
    }
  }

  @Override
  public void ready() {
    if (ended || fetching || !reader.hasRoom()) {
      return;
    }
    if (hasMemory && position > 0) {
      fetch(new FeedRequest.Poll(id, watch.bytesPerGroup())); // the rest of the part
      return;
    }
    if ((hasMemory || backlogBytes > 0) && !watch.isReady()) {
      return; // the watcher may still hold the last change, and needs no further one
    }
    hasMemory = false;
    releaseMemory();
    if (backlogBytes == 0) {
      fetch(new FeedRequest.Poll(id, FeedRequest.Poll.SMALL_BYTES));
    } else if (watch.unfinishedBy() != null) {
      if (reader.equals(watch.unfinishedBy())) { // the groups that wait for it may have all memory
        fetching = true;
        granted(watch.bytesPerGroup());
      }
    } else if (isListing || !watch.isListing()) { // changes wait for the initial keys of all groups
      fetching = true;
      watch.fetches.await(this, backlogBytes + watch.bytesPerGroup(), false);
      watch.fetches.grant();
    }
  }

  private void releaseMemory() {
    watch.fetches.stopWaiting(this);
    watch.fetches.release(this);
    watch.fetches.grant();
  }

  @Override
  public void granted(long bytes) {
    watch.fetches.add(this, bytes);
    watch.fetches.startSending(this);
    hasMemory = true;
    backlogBytes = 0;
    watch.execute(
        () -> {
          if (!ended) {
            fetch(new FeedRequest.Poll(id, watch.bytesPerGroup()));
          }
        });
  }

  @Override
  protected Runnable evict() {
    releaseMemory();
    return () -> watch.execute(() -> watch.end(new WatchSignal.Refused(Refusal.OVERLOADED)));
  }

  @Override
  public void askProgress(long request) {
    var _ =
        host.apply(new FeedRequest.RequestProgress(id, request))
            .whenComplete(
                (reply, _) -> {
                  if (!(reply instanceof FeedResponse.Events)) {
                    watch.execute(this::lose);
                  }
                });
  }

  @Override
  public void cancel() {
    if (!ended) {
      ended = true;
      releaseMemory();
      var _ = host.apply(new FeedRequest.Unwatch(id));
    }
  }
}
