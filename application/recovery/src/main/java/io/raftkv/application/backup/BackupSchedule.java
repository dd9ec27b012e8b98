package io.raftkv.application.backup;

import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.backup.port.BackupObserver;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.health.Readiness;
import io.raftkv.application.port.Environment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a backup when the newest one in the backup store gets too old, whichever node took that.
 * Every node of a cluster checks. The leader acts as soon as a backup is due. Each of the others
 * waits longer, for a random time between a tenth and a fifth of the interval.
 *
 * <p>So a shared backup store gets one backup at a time, and another node steps in if the leader
 * cannot reach that store. If each node has a folder of its own, each folder gets its own backups.
 *
 * <p>A node without a quorum takes no backup, and reports the failure once one is overdue. One
 * thread runs the schedule; any thread may call the methods of {@link Backups}.
 */
public final class BackupSchedule implements Backups {
  private static final String NO_QUORUM =
      "the node has no quorum, so a backup might lack acknowledged writes; start the other nodes, or save what this node has by kvcli backup --stale";
  private static final int SHARE = 10;
  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);

  /**
   * The wait after a failure. It is short, so that the alarm ends with its cause. After a long
   * attempt, the schedule waits twice as long as that has taken.
   */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final StoreBackups backups;
  private final Duration every;
  private final InstantSource clock;
  private final BooleanSupplier leads;
  private final BackupObserver observer;
  private final Function<IOException, String> reasons;
  private final Queue<CompletableFuture<State>> requests = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Stored newest;
  private volatile @Nullable String failure;
  private volatile @Nullable String fork;
  private final Duration pause;
  private final Duration followerDelay;
  private @Nullable Instant began;
  private Instant next = Instant.MIN;
  private @Nullable BackupName uncleared; // the newest backup, while older ones await their removal
  private boolean hadQuorum;
  private boolean wasLeader;

  /**
   * Creates the schedule.
   *
   * @param every the greatest age of the newest backup
   * @param leads whether this node leads, and therefore acts first
   * @param reasons describes an error of the backup store for people
   */
  public BackupSchedule(
      StoreBackups backups,
      Duration every,
      Environment environment,
      BooleanSupplier leads,
      BackupObserver observer,
      Function<IOException, String> reasons) {
    this.reasons = reasons;
    this.backups = backups;
    this.every = every;
    this.clock = environment.clock();
    this.leads = leads;
    this.observer = observer;
    Duration share = every.dividedBy(SHARE);
    this.pause = shorter(share, PAUSE_MAX);
    this.followerDelay =
        share.plusMillis((long) (environment.random().nextDouble() * share.toMillis()));
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  @Override
  public State state() {
    String own = failure;
    return new State(backups.target(), newest, own == null ? fork : own);
  }

  @Override
  public CompletableFuture<State> takeNow() {
    CompletableFuture<State> request = new CompletableFuture<>();
    requests.add(request);
    return request;
  }

  /** Completes all waiting calls of {@link #takeNow} with this failure. */
  private void refuseRequests(String why) {
    waiting().forEach(request -> request.complete(new State(backups.target(), newest, why)));
  }

  private List<CompletableFuture<State>> waiting() {
    return Stream.generate(requests::poll).takeWhile(Objects::nonNull).toList();
  }

  private void takeRequested() {
    List<CompletableFuture<State>> waiting = waiting();
    if (waiting.isEmpty()) {
      return;
    }
    try {
      take();
    } catch (IOException e) {
      failed(e);
    } catch (RuntimeException error) {
      waiting.forEach(request -> request.completeExceptionally(error));
      throw error;
    }
    waiting.forEach(request -> request.complete(new State(backups.target(), newest, failure)));
  }

  private void failed(IOException error) {
    failure = reasons.apply(error);
    observer.failed(error);
  }

  private static Stored stored(BackupName name) {
    return new Stored(name.text(), name.takenAt().toEpochMilli());
  }

  /**
   * Takes a backup if one is due or requested, while the node is ready and knows all acknowledged
   * writes, or has lost its leader. Call this method at regular intervals. Blocks for as long as a
   * backup takes.
   *
   * @param why why the node is not ready; null if it is
   */
  public void tick(NodeStatus.@Nullable NotReady why) {
    if (why == null || why.code().equals(Readiness.NO_LEADER)) {
      takeIfDue(why == null);
    } else {
      refuseRequests("the node is not ready (" + why.code() + ")");
    }
  }

  /**
   * Takes a backup if one is due or requested. Blocks for as long as a backup takes.
   *
   * @param hasQuorum whether the node is ready, and so can confirm that its state is current
   */
  public void takeIfDue(boolean hasQuorum) {
    if (hasQuorum && clock instanceof StoreClock store && !store.settle()) {
      return; // the backup must not get the date of this machine's clock, which may be wrong
    }
    if (hasQuorum) {
      takeRequested();
    } else {
      refuseRequests(NO_QUORUM);
    }
    Instant now = clock.instant();
    if (began == null || began.isAfter(now)) {
      began = now;
    }
    boolean isLeader = leads.getAsBoolean();
    boolean isNews = hasQuorum && (!hadQuorum || (isLeader && !wasLeader));
    hadQuorum = hasQuorum;
    wasLeader = isLeader;
    // A wait that is longer than any pause means that the clock has been set back.
    if (!isNews && now.isBefore(next) && !next.isAfter(now.plus(pause))) {
      return;
    }
    next = now.plus(pause);
    try {
      Instant due = due(list(), now, began, hasQuorum);
      if (now.isBefore(due)) {
        removeObsolete();
        failure = null;
        next = due.isBefore(next) ? due : next;
      } else if (hasQuorum) {
        take();
      } else {
        refused(NO_QUORUM);
      }
    } catch (IOException e) {
      failed(e);
    }
    if (failure != null) {
      Instant end = clock.instant();
      Duration twice = Duration.between(now, end).multipliedBy(2);
      next = end.plus(shorter(twice.compareTo(RETRY) > 0 ? twice : RETRY, pause));
    }
  }

  private List<BackupName> list() throws IOException {
    List<BackupName> names = backups.list();
    String message = backups.fork();
    fork = message;
    if (message != null) {
      observer.forked(message);
    }
    return names;
  }

  private Instant due(List<BackupName> names, Instant now, Instant since, boolean hasQuorum) {
    Duration grace =
        !hasQuorum
            ? followerDelay.multipliedBy(2)
            : leads.getAsBoolean() ? Duration.ZERO : followerDelay;
    // Backups that a wrong clock has dated ahead are ignored: they would suspend the schedule.
    Instant end = now.plus(shorter(every, BackupName.CLOCKS_APART));
    Optional<BackupName> latest =
        names.stream()
            .filter(name -> name.takenAt().isBefore(end))
            .max(Comparator.comparing(BackupName::takenAt).thenComparing(BackupName.BY_AGE));
    newest = latest.map(BackupSchedule::stored).orElse(null);
    observer.found(latest.map(BackupName::takenAt), names.size());
    return latest
        .map(BackupName::takenAt)
        .map(taken -> taken.plus(every))
        .orElse(since)
        .plus(grace);
  }

  private void refused(String why) {
    failure = why;
    observer.refused(why);
  }

  private void take() throws IOException {
    Instant start = clock.instant();
    switch (backups.take(observer::advanced)) {
      case StoreBackups.Result.Refused(String why) -> refused(why);
      case StoreBackups.Result.Kept(BackupName name, long bytes) -> {
        newest = stored(name);
        observer.kept(name.text(), bytes, Duration.between(start, clock.instant()));

        // Older backups go only after the new one has been verified.
        uncleared = name;
        removeObsolete();
        failure = null;
      }
    }
  }

  private void removeObsolete() throws IOException {
    BackupName name = uncleared;
    if (name == null || !list().contains(name)) { // a backup that has gone replaces no older one
      uncleared = null;
      return;
    }
    StoreBackups.Cleared cleared = backups.removeObsolete(name);
    uncleared = null;
    observer.removed(cleared.removed());
    if (cleared.spared() > 0) {
      observer.spared(cleared.spared());
    }
    observer.found(Optional.of(name.takenAt()), list().size());
  }
}
