package io.raftkv.adapters.raft.group;

import io.raftkv.application.api.Refusal;
import java.util.Locale;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** Records why this node cannot serve a group, if it cannot. Thread-safe. */
public final class ServingState {
  private static final Logger LOG = LogManager.getLogger(ServingState.class);

  private final String group;
  private volatile @Nullable UnavailableReason unavailableReason;
  private volatile @Nullable String awaited;
  private volatile @Nullable String withheldVote;
  private volatile boolean installing;
  private volatile boolean diskStalled;
  private volatile boolean closed;
  private volatile Runnable onStop = () -> {};

  /**
   * The reason why the node does not serve. It stays until somebody removes the cause.
   *
   * @param restart whether only a restart of the process helps
   */
  public record UnavailableReason(Refusal refusal, String reason, boolean restart) {}

  /** Creates the state of the group with this name, which is empty for the first group. */
  public ServingState(String group) {
    this.group = group;
  }

  /** Sets what runs when the node is taken out of service. It must not block. */
  public void onStop(Runnable action) {
    onStop = action;
  }

  /** Takes the node out of service. If it already is, the first reason stays. */
  public void stop(Refusal refusal, String reason) {
    stop(new UnavailableReason(refusal, reason, false));
  }

  /**
   * Takes the node out of service until a restart, because its log has failed. That also ends a
   * wait for a stalled log.
   */
  public void logFailed(String reason) {
    stopUntilRestart(reason + ", then restart it");
  }

  /** Works as {@link #logFailed}, for a reason that advises the restart itself. */
  public void stopUntilRestart(String reason) {
    stop(new UnavailableReason(Refusal.LOG_FAILED, reason, true));
  }

  private synchronized void stop(UnavailableReason reason) {
    UnavailableReason known = unavailableReason;
    boolean isWorse = known != null && known.refusal() == Refusal.LOG_STALLED && reason.restart();
    if ((known == null || isWorse) && !closed) { // a stop interrupts threads that use the disk
      unavailableReason = reason;
      onStop.run();
      if (group.isEmpty()) {
        LOG.error("this node stops serving ({}): {}", code(reason.refusal()), reason.reason());
      } else if (reason.refusal() == Refusal.REMOVED) {
        LOG.info("{} goes on without this node", group);
      } else {
        LOG.error(
            "this node stops serving {} ({}): {}", group, code(reason.refusal()), reason.reason());
      }
    }
  }

  /** Puts the node back into service if this refusal kept it out. */
  public synchronized void resume(Refusal refusal) {
    UnavailableReason known = unavailableReason;
    if (known != null && known.refusal() == refusal) {
      unavailableReason = null;
      LOG.info("this node serves again");
    }
  }

  /** Notes what the start waits for, in words for people; null once it goes on. */
  public void awaits(@Nullable String what) {
    awaited = what;
  }

  /** Returns what the start waits for; null if it does not wait for other nodes. */
  public @Nullable String awaited() {
    return awaited;
  }

  /** Notes why the node gives no vote, in words for people; null if it does. */
  public void withholdsVote(@Nullable String why) {
    withheldVote = why;
  }

  /** Returns why the node gives no vote; null if it does. */
  public @Nullable String withheldVote() {
    return withheldVote;
  }

  /** Notes whether a snapshot of another node is about to replace the state. */
  public void installing(boolean now) {
    installing = now;
  }

  public void diskStalled(boolean now) {
    diskStalled = now;
  }

  /** Returns whether the log's disk has stalled. The node serves what it can without the disk. */
  public boolean isDiskStalled() {
    return diskStalled;
  }

  public void close() {
    closed = true;
  }

  public boolean isClosed() {
    return closed;
  }

  /** Returns what keeps this node from serving, whoever leads; null if nothing does. */
  public @Nullable Refusal refusal() {
    if (closed) {
      return Refusal.SHUTTING_DOWN;
    }
    UnavailableReason known = unavailableReason;
    if (known != null) {
      return known.refusal();
    }
    return installing ? Refusal.RECOVERING : null;
  }

  /** Returns the reason with an explanation for people; null if there is none. */
  public @Nullable UnavailableReason unavailableReason() {
    return unavailableReason;
  }

  public static String code(Refusal refusal) {
    return refusal.name().toLowerCase(Locale.ROOT);
  }
}
