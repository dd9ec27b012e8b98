package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WatchQuery;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.application.visit.WatchReply;
import io.raftkv.application.visit.WatchReply.Note;
import io.raftkv.application.visit.WatchVisit;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A feed from a replica of another node. It fetches notes only while the reader has room, and large
 * ones only with memory from the {@link FetchBudget}.
 */
final class DistantFeed implements Feed, FetchBudget.Holder {
  private final long id = ThreadLocalRandom.current().nextLong();
  private final ShardedWatch whole;
  private final Function<WatchVisit, CompletableFuture<VisitReply>> host;
  private final Reader reader;
  private final List<Note.Piece> pieces = new ArrayList<>();
  private long backlogBytes; // of the notes that the host has announced
  private boolean isListing;
  private boolean hasMemory;
  private boolean fetching; // or waiting for memory
  private boolean ended;

  DistantFeed(
      ShardedWatch whole, Function<WatchVisit, CompletableFuture<VisitReply>> host, Reader reader) {
    this.whole = whole;
    this.host = host;
    this.reader = reader;
  }

  void open(WatchQuery query, boolean needsAll) {
    isListing = query.initial();
    fetch(new WatchVisit.Open(id, query, needsAll));
  }

  private void fetch(WatchVisit question) {
    fetching = true;
    var _ = host.apply(question).whenComplete((reply, _) -> whole.execute(() -> take(reply)));
  }

  private void take(@Nullable VisitReply reply) {
    if (reply instanceof WatchReply.Notes(List<Note> notes)) {
      notes.forEach(this::pass);
      fetching = false;
      ready();
    } else {
      lose();
    }
  }

  private void lose() {
    pass(new Note.Told(new WatchSignal.Refused(Refusal.NO_LEADER)));
  }

  private void pass(Note note) {
    if (ended) {
      return;
    }
    switch (note) {
      case Note.Backlog(long bytes) -> backlogBytes = bytes;
      case Note.Piece piece -> pieces.add(piece);
      case Note.Whole(long revision, long index, long term, long atMillis) -> {
        List<KeyChange> all = pieces.stream().map(Note.Piece::change).toList();
        List<KeyChange> shown =
            pieces.stream().filter(Note.Piece::shown).map(Note.Piece::change).toList();
        pieces.clear();
        reader.take(
            new Note.Told(
                new WatchSignal.Changed(new Changes(revision, index, term, atMillis, all), shown)));
      }
      case Note.Told(WatchSignal.Initial part) -> {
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
      fetch(new WatchVisit.Listen(id, whole.bytesPerGroup())); // the rest of the revision
      return;
    }
    if ((hasMemory || backlogBytes > 0) && !whole.isReady()) {
      return; // the watcher may still hold the last change, and needs no further one
    }
    hasMemory = false;
    whole.fetches.release(this);
    if (backlogBytes == 0) {
      fetch(new WatchVisit.Listen(id, WatchVisit.Listen.SMALL_BYTES));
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
            fetch(new WatchVisit.Listen(id, whole.bytesPerGroup()));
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
        host.apply(new WatchVisit.AskProgress(id, request))
            .whenComplete(
                (reply, _) -> {
                  if (!(reply instanceof WatchReply.Notes)) {
                    whole.execute(this::lose);
                  }
                });
  }

  @Override
  public void cancel() {
    if (!ended) {
      ended = true;
      whole.fetches.release(this);
      var _ = host.apply(new WatchVisit.Unwatch(id));
    }
  }
}
