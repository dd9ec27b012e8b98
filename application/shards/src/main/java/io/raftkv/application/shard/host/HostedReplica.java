package io.raftkv.application.shard.host;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.shard.Shard;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one shard, from its opening to the deletion of its files. One thread calls
 * {@link #reconcile}, which hands one slow step at a time to an executor. Any thread may call the
 * other methods.
 */
public final class HostedReplica {
  /** The pause after a failure, and between two checks of this node's membership. */
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(3);

  /** The time for which a node that has started waits for the shard to get a leader. */
  private static final Duration ELECTION = Duration.ofSeconds(5);

  private final long id;
  private final String nodeId;
  private final ReplicaFiles files;
  private final Function<Map<String, String>, Group> creation;
  private final Predicate<Collection<String>> removalCheck;
  private final Executor slow;
  private final LongSupplier nanoTime;
  private final ServerLog log;
  private volatile @Nullable Group group;
  private volatile boolean busy; // hands the plain fields from one thread to the next
  private volatile boolean starting;
  private volatile boolean gone;
  private boolean knowsInitialMembers;
  private boolean leaving;
  private boolean stopped; // guarded by this
  private long dueNanos;
  private long ledNanos;
  private @Nullable String lastError;
  private @Nullable CompletableFuture<?> catchingUp;

  /**
   * Creates a replica that is not open yet.
   *
   * @param creation creates the group with these initial members, or with none to join it
   * @param removalCheck asks the nodes at these addresses whether the group goes on without this
   *     node
   */
  public HostedReplica(
      long id,
      String nodeId,
      ReplicaFiles files,
      Function<Map<String, String>, Group> creation,
      Predicate<Collection<String>> removalCheck,
      Executor slow,
      LongSupplier nanoTime,
      ServerLog log) {
    this.id = id;
    this.nodeId = nodeId;
    this.files = files;
    this.creation = creation;
    this.removalCheck = removalCheck;
    this.slow = slow;
    this.nanoTime = nanoTime;
    this.log = log;
    this.dueNanos = nanoTime.getAsLong();
  }

  /** Returns the group; null while it is not open. */
  public @Nullable Group group() {
    return group;
  }

  /** Returns whether the replica was on disk at the node's start, and is still catching up. */
  public boolean isStarting() {
    return starting;
  }

  /** Returns whether the files are deleted. The object has no further use then. */
  public boolean isGone() {
    return gone;
  }

  /** Opens a replica that is on disk, without the shard map: the others may need its vote. */
  public void resume() {
    if (files.hasMember(id)) {
      starting = true;
      begin(() -> open(Map.of()));
    }
  }

  /**
   * Begins the step that is due.
   *
   * @param shard the entry in a shard map that has caught up since the start; null if the shard is
   *     no more
   * @param isUntouched whether this node is sure that it has lost no files of the shard
   */
  public void reconcile(@Nullable Shard shard, boolean isUntouched) {
    if (busy || gone) {
      return;
    }
    Group open = group;
    boolean isDue = nanoTime.getAsLong() - dueNanos >= 0;
    if (leaving
        || shard == null
        || (open != null && open.replication().log().unavailableReason() == Refusal.REMOVED)) {
      if (!leaving || isDue) {
        begin(this::leave);
      }
      return;
    }
    boolean isWanted = shard.replicas().containsKey(nodeId);
    boolean bootstraps =
        isWanted
            && shard.stage() == Shard.Stage.FILLING
            && shard.epoch() == 0
            && (isUntouched || files.hasMember(id));
    if (!isWanted || open == null || !shard.isLive() || bootstraps) {
      starting = false;
    }
    if (open != null) {
      catchUp(open);
    }
    if (open != null && bootstraps && !knowsInitialMembers) {
      begin(() -> open(shard.replicas())); // a log without entries does not name the members
    } else if (isDue && (open == null || !isWanted)) {
      begin(
          () -> {
            if ((!isWanted || lastError != null) && isRemoved(shard.replicas().values())) {
              leave();
            } else if (group == null) {
              open(bootstraps ? shard.replicas() : Map.of());
            }
          });
    }
  }

  /**
   * Returns whether the group goes on without this replica. While the answer is under way, the
   * group may admit an open replica again. So the last check is made after closing it.
   */
  private boolean isRemoved(Collection<String> addresses) {
    if (group != null) {
      if (!removalCheck.test(addresses)) {
        return false;
      }
      close();
    }
    return removalCheck.test(addresses);
  }

  private void catchUp(Group open) {
    if (open.readGate().hasCaughtUp()) {
      starting = false;
      return;
    }
    if (open.replication().cluster().leadership().leaderId() != null
        && !open.replication().participation().joining()) {
      ledNanos = nanoTime.getAsLong();
    }
    if (nanoTime.getAsLong() - ledNanos > ELECTION.toNanos()) {
      starting = false;
    }
    if (open.replication().log().unavailableReason() == null
        && (catchingUp == null || catchingUp.isDone())) {
      catchingUp = open.readGate().whenCaughtUp();
    }
  }

  private void begin(Runnable step) {
    busy = true;
    slow.execute(
        () -> {
          try {
            step.run();
          } catch (RuntimeException e) {
            log.error(HostedReplica.class, "a periodic task failed; it runs again", e);
          } finally {
            dueNanos = nanoTime.getAsLong() + RETRY_PAUSE.toNanos();
            busy = false;
          }
        });
  }

  private void open(Map<String, String> initialMembers) {
    close();
    knowsInitialMembers = !initialMembers.isEmpty();
    Group next = creation.apply(initialMembers);
    String why = null;
    try {
      if (next.start() instanceof LogStart.Refused(String reason)) {
        why = reason;
      }
    } catch (IOException | RuntimeException e) {
      why = e.toString();
    }
    synchronized (this) {
      if (why == null && !stopped) {
        next.open();
        lastError = null;
        ledNanos = nanoTime.getAsLong();
        group = next;
        log.info(HostedReplica.class, "opened shard " + id);
        return;
      }
      if (!stopped && !Objects.equals(why, lastError)) {
        log.error(
            HostedReplica.class,
            "shard "
                + id
                + " cannot be opened; this node asks the others for its keys, and keeps trying."
                + " Damaged files are replaced once the other replicas run. The cause: "
                + why,
            null);
      }
    }
    lastError = why;
    close(next, log);
  }

  private void leave() {
    leaving = true;
    starting = false;
    close();
    try {
      files.delete(id);
      gone = true;
      log.info(
          HostedReplica.class,
          "removed the files of shard " + id + ", which has ended or goes on without them");
    } catch (IOException e) {
      log.warn(
          HostedReplica.class,
          "the files of shard " + id + " could not be deleted; trying again: " + e);
    }
  }

  /** Closes the group for good, and keeps its files. Blocks. */
  public synchronized void stop() {
    stopped = true;
    close();
  }

  private synchronized void close() {
    Group open = group;
    group = null;
    if (open != null) {
      open.watches().stop();
      close(open, log);
    }
  }

  /** Closes the queue of writes and the log of a group. Blocks. */
  static void close(Group group, ServerLog log) {
    group.commit().close();
    try {
      group.replication().log().close();
    } catch (IOException e) {
      log.error(
          HostedReplica.class, "the log was not closed cleanly; the next start recovers it", e);
    }
  }
}
