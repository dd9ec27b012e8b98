package org.apache.ratis.server.impl;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;

/**
 * Begins an election after a follower's timeout. It runs in place of the thread {@link
 * FollowerState}, and takes a thread only when the leader is silent.
 *
 * <p>Only a voter stands, and only a few shards of a process do so at a time. Hundreds of elections
 * at once delay each other until all time out and begin again.
 */
final class ElectionTimer {
  private static final Semaphore ELECTIONS = new Semaphore(4, true);

  /** The longest time that an election holds its permit. Without a majority, it may never end. */
  private static final Duration PERMIT_TIME = Duration.ofMillis(500);

  private static final Duration PERMIT_CHECK = Duration.ofMillis(10);

  private final FollowerState follower;
  private final RaftServerImpl server;
  private final Alarm alarm = new Alarm();

  private ElectionTimer(FollowerState follower) {
    this.follower = follower;
    server = follower.server;
  }

  static void start(FollowerState follower, RoleInfo unused) {
    ElectionTimer timer = new ElectionTimer(follower);
    follower.stopped.thenRun(timer.alarm::stop);
    timer.set();
  }

  /** Stops the timer. A check under way sees the stop once it has the replica's lock. */
  static void interrupt(FollowerState follower) {
    follower.stopped.complete(null);
  }

  private void set() {
    set(Timestamp.currentTime());
  }

  /** A message after the timeout's start shows before its end that no election is due. */
  private void set(Timestamp start) {
    TimeDuration timeout = server.getRandomElectionTimeout();
    Timestamp end = start.addTimeMs(timeout.toLong(TimeUnit.MILLISECONDS));
    alarm.setEarly(
        -end.elapsedTimeMs(),
        () -> {
          if (follower.getLastRpcTime().compareTo(start) > 0) {
            set(Timestamp.latest(end, Timestamp.currentTime()));
          } else {
            alarm.set(1 - end.elapsedTimeMs(), () -> ended(timeout, end));
          }
        });
  }

  private void ended(TimeDuration timeout, Timestamp end) {
    // After a pause of this process, the leader's messages may still be unread.
    boolean hasOverslept = end.elapsedTime().compareTo(server.getSleepDeviationThreshold()) > 0;
    Timestamp lastMessage = follower.getLastRpcTime();
    if (!hasOverslept && follower.roleChangeChecking(timeout)) {
      GroupThreads.execute(() -> timedOut(timeout, lastMessage));
    } else {
      set();
    }
  }

  private void timedOut(TimeDuration timeout, Timestamp lastMessage) {
    try {
      if (!GroupThreads.isShard(server)) { // all shards depend on the first group
        stand(timeout, lastMessage);
      } else if (isDue(follower, timeout)) {
        standInTurn(timeout, lastMessage);
      }
    } catch (RuntimeException e) {
      FollowerState.LOG.warn("{} could not begin an election", follower, e);
    } finally {
      set();
    }
  }

  private void standInTurn(TimeDuration timeout, Timestamp lastMessage) {
    ELECTIONS.acquireUninterruptibly();
    try {
      if (!follower.isRunning) {
        return;
      }
      stand(timeout, lastMessage);
      Timestamp began = Timestamp.currentTime();
      while (server.isRunning()
          && server.getInfo().isCandidate()
          && began.elapsedTimeMs() < PERMIT_TIME.toMillis()) {
        LockSupport.parkNanos(PERMIT_CHECK.toNanos());
      }
    } finally {
      ELECTIONS.release();
    }
  }

  /** Any later message prevents it, as the first timeout is shorter than a heartbeat's interval. */
  private void stand(TimeDuration timeout, Timestamp lastMessage) {
    synchronized (server) {
      if (lastMessage.compareTo(follower.getLastRpcTime()) == 0 && isDue(follower, timeout)) {
        server.changeToCandidate(false);
      }
    }
  }

  private static boolean isDue(FollowerState follower, TimeDuration timeout) {
    RaftServerImpl server = follower.server;
    return follower.roleChangeChecking(timeout)
        && server.getRaftConf().containsInConf(server.getId()) // else Ratis would close it
        && !Elections.abstains(server);
  }
}
