package org.apache.ratis.server.impl;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The election timer of a follower. Thread-safe.
 *
 * <p>This class replaces Ratis's class of the same name, and has its rules. In addition, only a few
 * shards of a process begin an election at a time. Hundreds of elections at once delay each other
 * until all time out and begin again.
 */
final class FollowerState extends Daemon {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerState.class);
  private static final Semaphore ELECTIONS = new Semaphore(4, true);

  /** The longest time that an election holds its permit. Without a majority, it may never end. */
  private static final Duration PERMIT_TIME = Duration.ofMillis(500);

  private static final Duration PERMIT_CHECK = Duration.ofMillis(10);

  private final RaftServerImpl server;
  private final boolean hasLostMajority;
  private final Timestamp created = Timestamp.currentTime();
  private final AtomicInteger messagesUnderWay = new AtomicInteger();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile Timestamp lastMessage = created;
  private volatile boolean mustStop;

  /** The events that reset the timer. */
  enum UpdateType {
    APPEND_START(1),
    APPEND_COMPLETE(-1),
    INSTALL_SNAPSHOT_START(1),
    INSTALL_SNAPSHOT_COMPLETE(-1),
    INSTALL_SNAPSHOT_NOTIFICATION(0),
    REQUEST_VOTE(0);

    private final int messagesBegun;

    UpdateType(int messagesBegun) {
      this.messagesBegun = messagesBegun;
    }
  }

  FollowerState(RaftServerImpl server, Object reason) {
    super(
        newBuilder()
            .setName(server.getMemberId() + "-FollowerState")
            .setThreadGroup(server.getThreadGroup()));
    this.server = server;
    hasLostMajority = LeaderState.StepDownReason.LOST_MAJORITY_HEARTBEATS.equals(reason);
  }

  void updateLastRpcTime(UpdateType type) {
    lastMessage = Timestamp.currentTime();
    messagesUnderWay.addAndGet(type.messagesBegun);
  }

  Timestamp getLastRpcTime() {
    return lastMessage;
  }

  int getOutstandingOp() {
    return messagesUnderWay.get();
  }

  boolean isCurrentLeaderValid() {
    return !hasPassed(server.properties().minRpcTimeout(), lastMessage);
  }

  CompletableFuture<Void> stopRunning() {
    mustStop = true;
    interrupt();
    return stopped;
  }

  @Override
  public void run() {
    try {
      while (!mustStop && (server.getInfo().isFollower() || server.getInfo().isListener())) {
        TimeDuration timeout = server.getRandomElectionTimeout();
        TimeDuration overslept = timeout.sleep();
        Timestamp last = lastMessage;
        if (overslept.compareTo(server.getSleepDeviationThreshold()) > 0) {
          LOG.warn("{}: the election timer was {} late, and starts again", getName(), overslept);
        } else if (isDue(timeout)) {
          // The first timeout is shorter than the time between two heartbeats.
          BooleanSupplier isStillDue = () -> lastMessage.compareTo(last) == 0 && isDue(timeout);
          if (Elections.takesTurns(server)) {
            standInTurn(isStillDue);
          } else {
            stand(isStillDue);
          }
        }
      }
    } catch (InterruptedException e) {
      interrupt();
    } finally {
      stopped.complete(null);
    }
  }

  private boolean isDue(TimeDuration timeout) {
    return !mustStop
        && server.isRunning()
        && server.getInfo().isFollower()
        && server.getRaftConf().containsInConf(server.getId()) // else Ratis would close it
        && messagesUnderWay.get() == 0
        && hasPassed(timeout, lastMessage)
        && !Elections.abstains(server)
        && (!hasLostMajority || hasPassed(server.getLeaderStepDownWaitTime(), created));
  }

  private static boolean hasPassed(TimeDuration time, Timestamp since) {
    return since.elapsedTime().compareTo(time) >= 0;
  }

  private void stand(BooleanSupplier isStillDue) {
    try {
      synchronized (server) {
        if (isStillDue.getAsBoolean()) {
          server.getLeaderElectionMetrics().onLeaderElectionTimeout();
          server.changeToCandidate(false);
        }
      }
    } catch (RuntimeException e) {
      LOG.warn("{}: an election could not begin", getName(), e);
    }
  }

  private void standInTurn(BooleanSupplier isStillDue) throws InterruptedException {
    ELECTIONS.acquire();
    try {
      stand(isStillDue);
      if (!mustStop) {
        return;
      }
      stopped.complete(null);
      var _ = Thread.interrupted(); // the change of the role has stopped this timer
      Timestamp began = Timestamp.currentTime();
      while (server.isRunning()
          && server.getInfo().isCandidate()
          && began.elapsedTimeMs() < PERMIT_TIME.toMillis()) {
        Thread.sleep(PERMIT_CHECK);
      }
    } finally {
      ELECTIONS.release();
    }
  }
}
