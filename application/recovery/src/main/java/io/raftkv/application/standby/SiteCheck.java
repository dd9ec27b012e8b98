package io.raftkv.application.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.cluster.WriteHold;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the writes of a node that starts as a primary, until it has asked the other site. Its
 * folders may be empty, restored or old. One thread at a time calls {@link #run}, regularly.
 */
public final class SiteCheck {
  private static final WriteHold STARTING =
      new WriteHold(true, "the node is asking the other site for its role; wait");

  /** The longest time for which the other site keeps this node from being ready. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration RETRY_WHILE_SERVING = Duration.ofSeconds(5);

  private static final String AWAITS_PRIMARY =
      "this site is empty, and becomes the standby once the other site runs as a primary; start that site, or promote it";
  private static final String CANNOT_FOLLOW = "this site is empty, but cannot become the standby: ";

  private final ClusterGroups groups;
  private final Group first;
  private final StateMachine machine;
  private final OwnSite site;
  private final ChangeLog changes;
  private final ChangeSource source;
  private final @Nullable Standby standby;
  private final boolean needsAdmin;
  private final ServerLog log;
  private final Executor threads;
  private volatile @Nullable WriteHold hold = STARTING;
  private volatile long promotionsAtStart = Long.MAX_VALUE;
  private boolean isDone;
  private boolean hasSeenConflict;
  private long archivedMillis = Long.MAX_VALUE;
  private long startNanos;
  private long dueNanos;

  /** The behaviour of a site that has never had a key. */
  public enum WhenEmpty {
    /** The site takes writes unless the other one has keys, and follows only by a command. */
    ASK,
    /** The site takes no writes, and follows as soon as the other one is a primary. */
    FOLLOW
  }

  /**
   * Creates the check.
   *
   * @param standby lets an empty site follow; null with {@link WhenEmpty#ASK}
   * @param needsAdmin whether the node's settings require credentials
   * @param threads runs tasks that may wait long for the other site
   */
  public SiteCheck(
      Group first,
      ClusterGroups groups,
      ChangeLog changes,
      ChangeSource source,
      @Nullable Standby standby,
      boolean needsAdmin,
      ServerLog log,
      Executor threads) {
    this.groups = groups;
    this.first = first;
    this.machine = first.stateMachine();
    this.standby = standby;
    this.site = new OwnSite(groups);
    this.changes = changes;
    this.source = source;
    this.needsAdmin = needsAdmin;
    this.log = log;
    this.threads = threads;
    dueNanos = groups.nanoTime();
  }

  /** Returns why this node takes no writes yet; null if it does. Thread-safe. */
  public @Nullable WriteHold hold() {
    return hasRole() ? null : hold;
  }

  /** Returns whether a command has decided the cluster's role. */
  private boolean hasRole() {
    return machine.role().state() != null || machine.role().promotions() > promotionsAtStart;
  }

  /** Asks the other site if that is due. Blocks. */
  public void run() {
    if (isDone || groups.nanoTime() - dueNanos < 0 || machine.view().restored()) {
      return;
    }
    try {
      if (promotionsAtStart == Long.MAX_VALUE) {
        site.awaitCurrent();
        promotionsAtStart = machine.role().promotions();
        startNanos = groups.nanoTime();
      }
      if (hasRole()) {
        serve(true);
      } else {
        check();
      }
    } catch (IOException _) {
      pause(RETRY); // this cluster has no quorum, which its readiness shows
    }
  }

  private void check() throws IOException {
    SiteReport other;
    try {
      other = ask(changes.storeId());
    } catch (IOException e) {
      unanswered("the other site may be the primary, but cannot be asked: " + e.getMessage());
      return;
    }
    if (other == null) {
      unanswered(null);
      return;
    }
    SiteReport own = site.report(); // afterwards, so that it has all that a standby has reported
    if (hasRole()) {
      return;
    }
    if (standby != null
        && own.isEmpty()
        && (other.writes() != SiteReport.Writes.REFUSED || !other.isEmpty())) {
      follow(standby, other);
      return;
    }
    switch (judge(own, other)) {
      case SiteVerdict.Serve(boolean isFinal) ->
          serve(isFinal && !(other.isArchived() && source.cluster() != null));
      case SiteVerdict.Wait(String why) -> {
        if (hold != null) {
          hasSeenConflict = true;
          holdBack(why);
        }
      }
      case SiteVerdict.StepDown(String why) -> {
        hasSeenConflict = true;
        holdBack(why + SiteVerdict.CHOOSE);
        if (!mayNeedFirstAdmin(own, other) && !hasRole()) {
          site.stepDown(other.storeId(), why, log);
        }
      }
    }
    // Of two new sites, the second must notice the first one's first write soon.
    if (!own.isEmpty() || !other.isEmpty() || other.isArchived()) {
      pause(RETRY);
    }
  }

  /** Only the leader begins to follow, since each attempt costs the primary a backup. */
  private void follow(Standby role, SiteReport other) {
    String why = AWAITS_PRIMARY;
    if (other.writes() == SiteReport.Writes.TAKEN && first.replication().cluster().leads()) {
      switch (role.follow(false)) {
        case Standby.Reply.Done _ -> {
          return;
        }
        case Standby.Reply.Rejected(String reason) -> why = CANNOT_FOLLOW + reason;
        case Standby.Reply.Failed(String reason) -> why = CANNOT_FOLLOW + reason;
      }
    }
    holdBack(why);
    pause(RETRY);
  }

  private @Nullable SiteReport ask(long ownId) throws IOException {
    if (!STARTING.equals(hold)) {
      return source.report(ownId);
    }
    CompletableFuture<Optional<SiteReport>> answer = new CompletableFuture<>();
    threads.execute(
        () -> {
          try {
            answer.complete(Optional.ofNullable(source.report(ownId)));
          } catch (IOException | RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    if (!groups
        .environment()
        .scheduler()
        .completeOnTimeout(answer.handle((_, _) -> true), false, START_TIMEOUT)
        .join()) {
      throw new IOException("it does not respond");
    }
    if (answer.isCompletedExceptionally()) {
      throw new IOException(answer.exceptionNow().getMessage(), answer.exceptionNow());
    }
    return answer.join().orElse(null);
  }

  private SiteVerdict judge(SiteReport own, SiteReport other) {
    if (!other.isArchived()) {
      return SiteVerdict.of(own, other);
    }
    boolean hasAdvanced = other.archivedMillis() > archivedMillis;
    archivedMillis = other.archivedMillis();
    return SiteVerdict.ofArchive(
        own,
        other,
        machine.role().isRestored(),
        hasAdvanced,
        groups.environment().clock().millis());
  }

  /** A demoted cluster cannot create its first admin, so nobody could manage it. */
  private boolean mayNeedFirstAdmin(SiteReport own, SiteReport other) throws IOException {
    return !machine.authState().hasAdmin()
        && (needsAdmin || (own.isEmpty() && !source.admitsAnybody(other.storeId())));
  }

  /**
   * A primary that has taken writes never depends on its standby, and the first site starts before
   * the second.
   *
   * @param failure null if no other site runs
   */
  private void unanswered(@Nullable String failure) {
    if (hold != null
        && standby != null
        && machine.view().revision() == 0
        && groups.map().all().isEmpty()) {
      holdBack(failure == null ? AWAITS_PRIMARY : CANNOT_FOLLOW + failure);
    } else if (hold != null && !hasSeenConflict) {
      boolean isUnused = machine.isNew() || machine.role().isRestoredAt(machine.view().revision());
      if (failure == null || !isUnused) {
        serve(false);
      } else if (groups.nanoTime() - startNanos >= START_TIMEOUT.toNanos()) {
        holdBack(
            failure + "; repair that, or run kvcli standby promote --force if that site is lost");
      }
    }
    pause(hold == null && (failure != null || source.isArchive()) ? RETRY_WHILE_SERVING : RETRY);
  }

  private void serve(boolean isFinal) {
    hold = null;
    isDone = isFinal;
  }

  private void holdBack(String why) {
    WriteHold next = new WriteHold(false, why);
    if (hold == null || STARTING.equals(hold)) {
      log.warn(SiteCheck.class, "This node takes no writes: " + next.why());
    }
    hold = next;
  }

  private void pause(Duration time) {
    dueNanos = groups.nanoTime() + time.toNanos();
  }
}
