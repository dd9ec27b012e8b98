package io.raftkv.simulation.clients;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.budget.Reservation;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.SimulatedUser;
import io.raftkv.simulation.model.WatchRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches a range. It reads slowly at times, and resumes the watch at another node whenever the
 * connection ends, by a revision or by a token.
 */
final class WatchClient implements Client {
  /** The signals that fit into a connection whose client does not read. */
  private static final int UNREAD_SIGNALS_MAX = 2;

  private final Workload workload;
  private final SeededRandom random;
  private final SimulatedUser user;
  private final String name;
  private @Nullable Position position;

  /** One watch over all its connections, and how far it has come. */
  private static final class Position {
    final KeyRange range;
    final WatchRules rules;
    final List<KeyEntry> initial = new ArrayList<>();
    boolean isListing;
    long nextRevision;
    @Nullable ResumeToken token;

    Position(KeyRange range, WatchRules rules, boolean isListing) {
      this.range = range;
      this.rules = rules;
      this.isListing = isListing;
    }
  }

  WatchClient(Workload workload, SimulatedUser user) {
    this.workload = workload;
    this.random = workload.random;
    this.user = user;
    this.name = "watch " + workload.nextNumber();
  }

  @Override
  public boolean isPassive() {
    return true;
  }

  @Override
  public Optional<String> missing() {
    return position == null ? Optional.empty() : position.rules.missing();
  }

  @Override
  public void step() {
    workload.think(10, 2_000);
    if (position == null || position.isListing || (workload.isActive() && random.chance(0.1))) {
      KeyRange range = range();
      position =
          new Position(
              range,
              workload.judge.watch(name, user, range, 0),
              user != SimulatedUser.GUEST && random.chance(0.3));
    }
    Connection connection = new Connection(position, workload.anyServer());
    connection.open();
    for (int turns = random.between(1, 20); turns > 0 && connection.isAlive(); turns--) {
      workload.think(50, 1_500);
      connection.changePace();
    }
    connection.close();
  }

  private KeyRange range() {
    int from = random.nextInt(workload.settings.keys());
    return user != SimulatedUser.GUEST && random.chance(0.4)
        ? new KeyRange(Key.of("a"), true, Key.of("z"), false)
        : new KeyRange(user.key(from), true, user.key(from + random.oneOf(1, 3, 40)), false);
  }

  /** The part of a watch that one node serves. */
  private final class Connection implements Watcher {
    private final Position at;
    private final Server server;
    private final CompletableFuture<Watch> watch = new CompletableFuture<>();
    private final Reservation reservation;
    private final List<Long> unread = new ArrayList<>(); // the bytes of each signal
    private boolean reads = true;
    private boolean isClosed;
    private WatchSignal.@Nullable Changed unfinished;
    private @Nullable RareEvent resumption; // counts once a change has come

    Connection(Position at, Server server) {
      this.at = at;
      this.server = server;
      this.reservation = server.connections().open(this::disconnect);
    }

    void open() {
      ResumeToken token = at.token;
      WatchQuery query =
          new WatchQuery(
              at.range,
              Set.of(),
              token == null ? at.nextRevision : 0,
              0,
              at.isListing,
              Duration.ofSeconds(random.oneOf(1, 10)),
              token);
      if (token != null || query.startRevision() > 0) {
        resumption =
            token != null ? RareEvent.WATCH_RESUMED_BY_TOKEN : RareEvent.WATCH_RESUMED_BY_REVISION;
      }
      note(() -> "opens " + Descriptions.of(query));
      var _ =
          server
              .serve(
                  user,
                  Action.READ_KEYS,
                  () -> name,
                  caller ->
                      CompletableFuture.completedFuture(
                          reservation
                              .forWatches(unread::isEmpty)
                              .open(caller.watches(), query, false, this)))
              .thenAccept(opened -> opened.ifPresentOrElse(watch::complete, () -> isClosed = true));
    }

    private void note(Supplier<String> text) {
      workload
          .simulator
          .trace()
          .keys(
              () ->
                  name
                      + " of "
                      + Descriptions.of(at.range)
                      + " at "
                      + server.name()
                      + " "
                      + text.get());
    }

    boolean isAlive() {
      return !isClosed && server.process().isAlive();
    }

    void changePace() {
      reads = !workload.isActive() || random.chance(0.7);
      if (reads) {
        dropUnread();
        tell(random.nextBoolean() ? Watch::ready : Connection::resumeWithProgress);
      }
    }

    private static void resumeWithProgress(Watch open) {
      open.ready();
      open.requestProgress();
    }

    private void dropUnread() {
      unread.forEach(server.connections()::eventLeft);
      unread.clear();
    }

    private void disconnect() {
      workload.simulator.count(RareEvent.SLOW_WATCHER_DISCONNECTED);
      close();
    }

    void close() {
      isClosed = true;
      dropUnread();
      server.process().pool().execute(reservation::close);
      tell(Watch::cancel);
    }

    private void tell(Consumer<Watch> call) {
      var _ = watch.thenAcceptAsync(call, server.process().pool());
    }

    @Override
    public boolean isReady() {
      return unread.size() < UNREAD_SIGNALS_MAX;
    }

    @Override
    public void next(WatchSignal signal) {
      take(signal, null);
    }

    @Override
    public void next(WatchSignal signal, ResumeToken after) {
      take(signal, after);
    }

    private void take(WatchSignal next, @Nullable ResumeToken after) {
      WatchSignal signal = next;
      WatchSignal.Changed begun = unfinished;
      if (begun != null && !(next instanceof WatchSignal.Ended)) {
        workload.simulator.check(
            next instanceof WatchSignal.Changed part
                && part.of().revision() == begun.of().revision(),
            () -> name + " gets " + next + " within a revision");
        signal = begun.followedBy((WatchSignal.Changed) next);
      }
      unfinished = signal instanceof WatchSignal.Changed part && part.hasMore() ? part : null;
      if (unfinished == null) {
        takeWhole(signal, after);
      }
    }

    private void takeWhole(WatchSignal signal, @Nullable ResumeToken after) {
      if (isClosed) {
        return;
      }
      if (!reads) {
        unread.add(valueBytes(signal));
        server.connections().eventSent(unread.getLast());
      }
      switch (signal) {
        case WatchSignal.Opened(long revision) -> {
          at.rules.opened();
          reach(revision, after);
        }
        case WatchSignal.Initial(long revision, List<KeyEntry> entries, boolean last) -> {
          at.initial.addAll(entries);
          if (last) {
            at.isListing = false;
            at.rules.listed(at.initial);
            reach(revision, after);
          }
        }
        case WatchSignal.Changed(Changes of, List<KeyChange> shown, _, _) -> {
          if (resumption != null) {
            workload.simulator.count(resumption);
            resumption = null;
          }
          at.rules.changed(
              shown.stream()
                  .map(
                      change ->
                          new WatchRules.Seen(
                              change.key(),
                              of.revision(),
                              change.now().isTombstone() ? null : change.now().value()))
                  .toList());
          reach(of.revision(), after);
        }
        case WatchSignal.Progress(long revision) -> {
          at.rules.progressed(revision);
          reach(revision, after);
        }
        case WatchSignal.Ended why -> end(why);
      }
    }

    private static long valueBytes(WatchSignal signal) {
      Stream<VersionedValue> values =
          switch (signal) {
            case WatchSignal.Initial part -> part.entries().stream().map(KeyEntry::versioned);
            case WatchSignal.Changed changed -> changed.shown().stream().map(KeyChange::now);
            default -> Stream.empty();
          };
      return values.filter(one -> !one.isTombstone()).mapToLong(one -> one.value().size()).sum();
    }

    private void reach(long revision, @Nullable ResumeToken after) {
      at.nextRevision = revision + 1;
      at.token = after;
    }

    private void end(WatchSignal.Ended why) {
      note(() -> "ends: " + why);
      isClosed = true;
      workload.simulator.check(
          why instanceof WatchSignal.Refused
              || why instanceof WatchSignal.Compacted
              || (why instanceof WatchSignal.Denied && user == SimulatedUser.GUEST),
          () -> name + " ends with " + why);
      if (why instanceof WatchSignal.Compacted) {
        workload.simulator.count(RareEvent.WATCH_COMPACTED);
        position = null;
      }
    }
  }
}
