package io.raftkv.adapters.raft.replica;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Closes Ratis's server. After its log is closed, Ratis still waits for threads, for two seconds at
 * least. Nobody needs to wait for that, so a thread of its own does it.
 */
final class ServerShutdown {
  private static final Logger LOG = LogManager.getLogger(ServerShutdown.class);
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private ServerShutdown() {}

  /**
   * Closes the replica, and blocks even if this thread is interrupted. An interrupt would make
   * Ratis close the log under its apply thread, which then fails.
   */
  static void closeReplica(RaftServer.Division replica) {
    CompletableFuture.runAsync(
            replica::close, Thread.ofPlatform().name("raft-close").daemon()::start)
        .join();
  }

  /**
   * Closes the server, whose replica is closing already. Blocks until neither the log nor the vote
   * file is written any more, even if this thread is interrupted.
   *
   * @param replica the replica, which may be closing since an earlier error; null if there was none
   */
  static void await(RaftServer server, RaftServer.@Nullable Division replica) {
    AtomicBoolean isIdle = new AtomicBoolean();
    Thread closing = new Thread(() -> close(server, replica, isIdle), "raft-end");
    closing.setDaemon(true);
    closing.start();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    boolean wasInterrupted = false;
    while (replica != null && !(isClosed(replica) && isIdle.get())) {
      if (System.nanoTime() - deadline > 0) {
        LOG.warn(
            "Ratis has not closed its log in time; restart this node if it does not serve again");
        break;
      }
      wasInterrupted |= Thread.interrupted();
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isClosed(RaftServer.Division replica) {
    return replica.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED;
  }

  private static void close(
      RaftServer server, RaftServer.@Nullable Division replica, AtomicBoolean isIdle) {
    if (replica != null) {
      // Ratis writes the vote file under this lock. No write begins once the replica is closing:
      // Ratis checks that itself, except where GuardedReplica and our election class do.
      synchronized (replica) {
        isIdle.set(true);
      }
    }
    try {
      server.close();
    } catch (IOException e) {
      LOG.warn("Ratis could not be closed cleanly", e);
    }
  }
}
