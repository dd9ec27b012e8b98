package io.raftkv.application.shard;

import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.application.visit.WatchReply;
import io.raftkv.application.visit.WatchReply.Note;
import io.raftkv.application.visit.WatchVisit;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.domain.state.VersionedValue;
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
 * Watches for the clients of nodes that lack the keys. The other node fetches the notes, and
 * fetches no more while its client is slow. Further changes wait in the history then. Thread-safe;
 * all work is done on the thread of the watches.
 */
public final class HostedWatches {
  /** The interval of checks. A question that has waited for a whole one gets an empty answer. */
  static final Duration CHECKS = Duration.ofSeconds(2);

  /** The number of checks without a question after which a watch ends. */
  private static final int CHECKS_ABANDONED = 30;

  /** The approximate memory of a note or a key besides the bytes of keys and values. */
  private static final int OVERHEAD_BYTES = 128;

  private static final VisitReply ABSENT = new VisitReply.Absent();
  private static final VisitReply NOTHING = new WatchReply.Notes(List.of());

  private final ShardGroups groups;
  private final ScheduledExecutorService watching;
  private final Map<Long, Hosted> watches = new HashMap<>();
  private boolean checking;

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
    Group group = groups.of(shard);
    return group == null || watching.isShutdown()
        ? CompletableFuture.completedFuture(ABSENT)
        : CompletableFuture.completedFuture(new LocalPlace(groups, shard, group))
            .thenComposeAsync(place -> answer(place, question), watching);
  }

  private CompletableFuture<VisitReply> answer(LocalPlace place, WatchVisit question) {
    return switch (question) {
      case WatchVisit.AskArrival asked -> Pursuit.answer(place, asked);
      case WatchVisit.Open open -> {
        Hosted hosted = new Hosted(place, open);
        watches.put(open.watch(), hosted);
        hosted.feed.open();
        checkLater();
        yield hosted.listen(OVERHEAD_BYTES);
      }
      case WatchVisit.Listen(long id, int bytes) -> {
        Hosted hosted = watches.get(id);
        yield hosted == null ? CompletableFuture.completedFuture(ABSENT) : hosted.listen(bytes);
      }
      case WatchVisit.AskProgress(long id, long request) ->
          with(watches.get(id), hosted -> hosted.feed.askLatestProgress(request));
      case WatchVisit.Unwatch(long id) -> with(watches.remove(id), Hosted::end);
    };
  }

  private static CompletableFuture<VisitReply> with(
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

  private static long bytes(Note note) {
    return switch (note) {
      case Note.Piece(KeyChange change, _) ->
          bytes(change.key(), change.now()) + bytes(change.key(), change.before());
      case Note.Told(WatchSignal.Initial part) ->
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

  /** A watch, and the notes that the other node has not fetched yet. */
  private final class Hosted implements Feed.Reader {
    private final LocalFeed feed;
    private final Deque<Note> notes = new ArrayDeque<>();
    private @Nullable CompletableFuture<VisitReply> listener;
    private long waitingBytes;
    private int roomBytes;
    private int checks; // since the last question

    Hosted(LocalPlace place, WatchVisit.Open open) {
      feed = new LocalFeed(place, watching, open.query(), open.needsAll(), WatchPermit.FULL, this);
    }

    CompletableFuture<VisitReply> listen(int bytes) {
      CompletableFuture<VisitReply> reply = new CompletableFuture<>();
      listener = reply;
      roomBytes = bytes;
      checks = 0;
      pause();
      feed.ready();
      return reply;
    }

    void send() {
      CompletableFuture<VisitReply> waiting = listener;
      if (waiting == null) {
        return;
      }
      listener = null;
      boolean isBacklog =
          roomBytes == WatchVisit.Listen.SMALL_BYTES
              && waitingBytes > roomBytes
              && !(notes.peek() instanceof Note.Came);
      waiting.complete(
          new WatchReply.Notes(isBacklog ? List.of(new Note.Backlog(waitingBytes)) : takeNotes()));
    }

    /**
     * Removes the notes that fit. Only a revision that is too large by itself is divided. An
     * arrival of keys, and what follows the initial keys, is left for the next answer: it waits for
     * other groups, and must not keep the memory that they need.
     */
    private List<Note> takeNotes() {
      int fitting = 0;
      int whole = 0; // the notes up to the last end of a revision
      long sum = 0;
      for (Note note : notes) {
        sum += bytes(note);
        boolean isTooLarge = sum > roomBytes && !(note instanceof Note.Whole);
        if (fitting > 0 && (isTooLarge || note instanceof Note.Came)) {
          break;
        }
        fitting++;
        whole = note instanceof Note.Piece ? whole : fitting;
        if (note instanceof Note.Told(WatchSignal.Initial part) && part.last()) {
          break;
        }
      }
      List<Note> sent = new ArrayList<>();
      while (sent.size() < (whole > 0 ? whole : fitting)) {
        sent.add(notes.remove());
        waitingBytes -= bytes(sent.getLast());
      }
      return sent;
    }

    void end() {
      feed.cancel();
      notes.clear();
      send();
    }

    @Override
    public boolean hasRoom() {
      return waitingBytes < roomBytes;
    }

    @Override
    public void take(Note note) {
      switch (note) {
        case Note.Told(WatchSignal.Changed(Changes of, List<KeyChange> shown)) ->
            addPieces(of, shown);
        case Note.Told(WatchSignal.Ended _) -> {
          add(note);
          send();
        }
        case Note.Reached _ when notes.peekLast() instanceof Note.Reached -> {
          notes.removeLast();
          notes.add(note);
        }
        default -> add(note);
      }
    }

    /** Adds all changes, since positions within a revision count those that are not shown, too. */
    private void addPieces(Changes of, List<KeyChange> shown) {
      int next = 0;
      for (KeyChange change : of.changes()) {
        if (next < shown.size() && shown.get(next).equals(change)) {
          next++;
          add(new Note.Piece(change, true));
        } else {
          add(
              new Note.Piece(
                  new KeyChange(change.kind(), change.key(), change.now(), false, null), false));
        }
      }
      add(new Note.Whole(of.revision(), of.index(), of.term(), of.atMillis()));
    }

    private void add(Note note) {
      notes.add(note);
      waitingBytes += bytes(note);
    }

    @Override
    public void pause() {
      if (!notes.isEmpty()) {
        send();
      }
    }
  }
}
