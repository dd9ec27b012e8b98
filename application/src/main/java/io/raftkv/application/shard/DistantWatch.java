package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.Watch;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.application.visit.WatchReply;
import io.raftkv.application.visit.WatchVisit;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.domain.state.KeyEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A watch that another node keeps. This node fetches its signals, and shows what the caller may
 * see. If the other node fails, the watch goes on at the next one. Only the thread of the watches
 * uses an object of this class.
 */
final class DistantWatch implements Watch {
  /** The time for an answer, which comes earlier if all is well. */
  private static final Duration ANSWER = HostedWatches.SILENCE.multipliedBy(2);

  /** The time after which callers are judged again if nothing has changed. */
  private static final Duration JUDGED = Duration.ofMillis(500);

  /** The longest time in which no node keeps the watch. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final WatchedStay stay;
  private final ScheduledExecutorService watching;
  private final DistantPlace place;
  private final WatchVisit.Watch question;
  private final Deque<WatchReply.Signal> signals = new ArrayDeque<>();
  private final long endNanos = System.nanoTime() + PATIENCE.toNanos();
  private String address = "";
  private int attempts;
  private long id;
  private long received;
  private long told; // the watcher knows everything up to this revision; 0 before the beginning
  private boolean fetching;
  private boolean listing; // whether the keys as they were at the beginning are still missing
  private boolean ended;
  private @Nullable KeyRanges visible;

  DistantWatch(
      WatchedStay stay,
      ScheduledExecutorService watching,
      DistantPlace place,
      WatchVisit.Watch question) {
    this.stay = stay;
    this.watching = watching;
    this.place = place;
    this.question = question;
    this.listing = question.query().initial();
  }

  void open() {
    List<String> nodes = place.groups().addresses(place.shard());
    if (nodes.isEmpty() || System.nanoTime() - endNanos > 0) {
      end(new WatchSignal.Refused(Refusal.NO_LEADER));
      return;
    }
    address = nodes.get(attempts++ % nodes.size());
    ask(question);
    var _ = watching.schedule(this::judgeAgain, JUDGED.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void ask(WatchVisit next) {
    fetching = true;
    var _ =
        place
            .groups()
            .askNode(address, place.shard(), next, ANSWER)
            .thenAccept(reply -> watching.execute(() -> take(reply)));
  }

  private void take(VisitReply reply) {
    fetching = false;
    if (ended) {
      return;
    }
    if (reply instanceof WatchReply.Signals(long watch, List<WatchReply.Signal> more)) {
      id = watch;
      received += more.size();
      signals.addAll(more);
      tell();
    } else {
      lose();
    }
  }

  /** Goes on at another node. */
  private void lose() {
    if (told > 0 && !listing) {
      ended = true;
      stay.resume(told);
    } else if (told == 0) {
      var _ = watching.schedule(this::reopen, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    } else {
      end(new WatchSignal.Refused(Refusal.NO_LEADER));
    }
  }

  private void reopen() {
    if (!ended) {
      received = 0;
      open();
    }
  }

  /** Passes on signals as long as the watcher takes them, and fetches more afterwards. */
  private void tell() {
    while (!ended && !signals.isEmpty() && (stay.isReady() || isUrgent())) {
      tell(signals.remove().get());
    }
    stay.pause();
    if (!ended && signals.isEmpty() && !fetching) {
      ask(new WatchVisit.Listen(id, received));
    }
  }

  private boolean isUrgent() {
    return signals.getFirst() instanceof WatchReply.Signal.Other(WatchSignal signal)
        && (signal instanceof WatchSignal.Ended || signal instanceof WatchSignal.Opened);
  }

  private void tell(WatchSignal signal) {
    KeyRanges seen = judged();
    if (seen == null) {
      return;
    }
    switch (signal) {
      case WatchSignal.Opened(long revision) -> {
        told = revision;
        stay.next(signal);
      }
      case WatchSignal.Initial(long revision, List<KeyEntry> entries, boolean last) -> {
        listing = !last;
        List<KeyEntry> shown = entries.stream().filter(e -> seen.contains(e.key())).toList();
        stay.next(new WatchSignal.Initial(revision, shown, last));
      }
      case WatchSignal.Changed(var of, List<KeyChange> changes) -> {
        told = of.revision();
        List<KeyChange> shown = changes.stream().filter(c -> seen.contains(c.key())).toList();
        if (!shown.isEmpty()) {
          stay.next(new WatchSignal.Changed(of, shown));
        }
      }
      case WatchSignal.Progress(long revision) -> {
        told = revision;
        stay.next(signal);
      }
      case WatchSignal.Refused _ -> lose(); // the other node stops, or lost its leader
      case WatchSignal.Ended why -> end(why);
    }
  }

  /** Returns what the caller may see now; null if that is nothing, which ends the watch. */
  private @Nullable KeyRanges judged() {
    KeyRanges known = visible;
    if (known != null && stay.isCurrent()) {
      return known;
    }
    switch (stay.judge(question.query().range())) {
      case WatchPermit.Verdict.Denied(var why) -> end(new WatchSignal.Denied(why));
      case WatchPermit.Verdict.Expired _ -> end(new WatchSignal.TokenExpired());
      case WatchPermit.Verdict.Visible(var ranges) -> {
        visible = KeyRanges.of(ranges);
        return visible;
      }
    }
    return null;
  }

  private void judgeAgain() {
    if (!ended && judged() != null) {
      var _ = watching.schedule(this::judgeAgain, JUDGED.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void end(WatchSignal.Ended why) {
    if (!ended) {
      cancel();
      stay.end(why);
    }
  }

  @Override
  public void ready() {
    if (!signals.isEmpty()) {
      tell();
    }
  }

  @Override
  public void askProgress() {
    if (id != 0) {
      send(new WatchVisit.AskProgress(id));
    }
  }

  private void send(WatchVisit question) {
    var _ = place.groups().askNode(address, place.shard(), question, ANSWER);
  }

  @Override
  public void cancel() {
    if (!ended) {
      ended = true;
      if (id != 0) {
        send(new WatchVisit.Unwatch(id));
      }
    }
  }
}
