package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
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
 * room, and large ones only with memory from the {@link FetchBudget}.
 */
final class RemoteFeed implements RangeFeed, FetchBudget.Holder {
  private final long id;
  private final ShardedWatch whole;
  private final Function<FeedRequest, CompletableFuture<ShardResponse>> host;
  private final Reader reader;
  private final List<FeedEvent.Fragment> pieces = new ArrayList<>();
  private long backlogBytes; // of the events that the host has announced
  private boolean isListing;
  private boolean hasMemory;
  private boolean fetching; // or waiting for memory
  private boolean ended;

  RemoteFeed(
      ShardedWatch whole,
      Function<FeedRequest, CompletableFuture<ShardResponse>> host,
      Reader reader) {
    this.id = whole.groups.environment().random().nextLong();
    this.whole = whole;
    this.host = host;
    this.reader = reader;
  }

  void open(WatchQuery query, boolean needsAll) {
    isListing = query.initial();
    fetch(new FeedRequest.Open(id, query, needsAll));
  }

  private void fetch(FeedRequest question) {
    fetching = true;
    var _ = host.apply(question).whenComplete((reply, _) -> whole.execute(() -> take(reply)));
  }

  private void take(@Nullable ShardResponse reply) {
    if (reply instanceof FeedResponse.Events(List<FeedEvent> notes)) {
      notes.forEach(this::pass);
      fetching = false;
      ready();
    } else {
      lose();
    }
  }

  private void lose() {
    pass(new FeedEvent.Signal(new WatchSignal.Refused(Refusal.NO_LEADER)));
  }

  private void pass(FeedEvent note) {
    if (ended) {
      return;
    }
    switch (note) {
      case FeedEvent.Backlog(long bytes) -> backlogBytes = bytes;
      case FeedEvent.Fragment piece -> pieces.add(piece);
      case FeedEvent.EndOfRevision(long revision, long index, long term, long atMillis) -> {
        List<KeyChange> all = pieces.stream().map(FeedEvent.Fragment::change).toList();
        List<KeyChange> shown =
            pieces.stream()
                .filter(FeedEvent.Fragment::shown)
                .map(FeedEvent.Fragment::change)
                .toList();
        pieces.clear();
        reader.take(
            new FeedEvent.Signal(
                new WatchSignal.Changed(new Changes(revision, index, term, atMillis, all), shown)));
      }
      case FeedEvent.Signal(WatchSignal.Initial part) -> {
        isListing = !part.last();
        reader.take(note);
      }
      default -> reader.take(note);
    }
  }

  @Override
  public void ready() {
    if (ended || fetching || !reader.hasRoom()) {
      return;
    }
    if (hasMemory && !pieces.isEmpty()) {
      fetch(new FeedRequest.Poll(id, whole.bytesPerGroup())); // the rest of the revision
      return;
    }
    if ((hasMemory || backlogBytes > 0) && !whole.isReady()) {
      return; // the watcher may still hold the last change, and needs no further one
    }
    hasMemory = false;
    whole.fetches.release(this);
    if (backlogBytes == 0) {
      fetch(new FeedRequest.Poll(id, FeedRequest.Poll.SMALL_BYTES));
    } else if (isListing || !whole.isListing()) { // changes wait for the initial keys of all groups
      fetching = true;
      whole.fetches.ask(this, backlogBytes + whole.bytesPerGroup());
    }
  }

  @Override
  public void granted() {
    hasMemory = true;
    backlogBytes = 0;
    whole.execute(
        () -> {
          if (!ended) {
            fetch(new FeedRequest.Poll(id, whole.bytesPerGroup()));
          }
        });
  }

  @Override
  public void evicted() {
    whole.execute(() -> whole.end(new WatchSignal.Refused(Refusal.OVERLOADED)));
  }

  @Override
  public void askProgress(long request) {
    var _ =
        host.apply(new FeedRequest.RequestProgress(id, request))
            .whenComplete(
                (reply, _) -> {
                  if (!(reply instanceof FeedResponse.Events)) {
                    whole.execute(this::lose);
                  }
                });
  }

  @Override
  public void cancel() {
    if (!ended) {
      ended = true;
      whole.fetches.release(this);
      var _ = host.apply(new FeedRequest.Unwatch(id));
    }
  }
}
