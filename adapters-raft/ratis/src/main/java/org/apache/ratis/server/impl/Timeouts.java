package org.apache.ratis.server.impl;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.TimeoutTimer;

/**
 * The hooks that run Ratis's timeouts on the JDK's timer. Ratis's own timers have threads that
 * never end, and would outlive a member in its program.
 */
public final class Timeouts {
  private Timeouts() {}

  /** Returns no timer, since {@link #schedule} needs none. */
  public static Timer getTimer(TimeoutTimer all, int id) {
    return null;
  }

  public static void schedule(Timer none, TimerTask task, long millis, TimeoutTimer all) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, GroupThreads::execute)
        .execute(task);
  }
}
