package io.raftkv.application.standby;

import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node requires credentials. The primary's {@code auth.enabled} is a setting, and
 * no part of what a standby copies. So a node of a standby enforces the copied users, unless it has
 * seen the primary admit anybody. One thread calls {@link #run} regularly.
 */
public final class StandbyAuth {
  private static final Duration ASK_PERIOD = Duration.ofSeconds(10);

  private final Group group;
  private final boolean isConfigured;
  private final @Nullable ChangeSource source;
  private final ServerLog log;
  private volatile long openStore = Command.NO_STORE_ID;
  private volatile boolean enforces; // outlasts a promotion
  private boolean hasWarned;
  private long askNanos;

  /**
   * Creates the rule of a node.
   *
   * @param isConfigured whether the node's own settings require credentials
   */
  public StandbyAuth(
      Group group, boolean isConfigured, @Nullable ChangeSource source, ServerLog log) {
    this.group = group;
    this.isConfigured = isConfigured;
    this.source = source;
    this.log = log;
    askNanos = group.environment().scheduler().nanoTime();
  }

  /** Returns whether callers need credentials even if the auth state needs none. Thread-safe. */
  public boolean requiresCredentials() {
    if (isConfigured) {
      return true;
    }
    boolean isCurrent = group.readGate().hasCaughtUp(); // a replayed role may be one of the past
    StandbyState state = group.stateMachine().role().state();
    if (state == null || !state.isStandby()) {
      return enforces;
    }
    AuthState users = group.stateMachine().authState();
    boolean isProtected = state.peer() != openStore && users.hasAdmin() && !users.isAuthEnabled();
    if (isCurrent && enforces != isProtected) {
      enforces = isProtected;
    }
    return isProtected;
  }

  /** Asks the primary if that is due. Blocks. */
  public void run() {
    if (isConfigured || !group.readGate().hasCaughtUp()) {
      return;
    }
    StandbyState state = group.stateMachine().role().state();
    if (state == null || !state.isStandby()) {
      return;
    }

    AuthState users = group.stateMachine().authState();
    if (!users.isAuthEnabled() && (users.hasAdmin() || state.role() == StandbyState.Role.COPYING)) {
      ask(state.peer());
    }
    if (requiresCredentials() && !hasWarned) {
      hasWarned = true;
      log.warn(
          StandbyAuth.class,
          "This node lacks auth.enabled, but requires credentials because its primary has users; give it the auth settings of the primary");
    }
  }

  private void ask(long primary) {
    long now = group.environment().scheduler().nanoTime();
    if (source != null && now - askNanos >= 0) {
      askNanos = now + ASK_PERIOD.toNanos();
      try {
        openStore = source.admitsAnybody(primary) ? primary : Command.NO_STORE_ID;
      } catch (IOException _) {
        // The last answer holds while the primary is lost.
      }
    }
  }
}
