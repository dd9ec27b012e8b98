package org.apache.ratis.server.impl;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.LeaderStateImpl.StateUpdateEvent;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.Timestamp;

/**
 * Handles a leader's events, and checks its majority after an election timeout without any. It runs
 * in place of the thread of {@link LeaderStateImpl}. Thread-safe.
 */
final class LeaderEvents {
  private final LeaderStateImpl leader;
  private final Alarm alarm = new Alarm();

  /** Events of one kind are equal, so only a few threads wait for the replica's lock. */
  private final Set<StateUpdateEvent> waiting = ConcurrentHashMap.newKeySet();

  private volatile Timestamp lastEvent = Timestamp.currentTime();

  LeaderEvents(LeaderStateImpl leader) {
    this.leader = leader;
  }

  static void start(Object unusedThread, LeaderStateImpl leader) {
    GroupThreads.execute(leader::prepare);
    leader.hooks.awaitSilence();
  }

  static CompletableFuture<Void> stopAll(
      LeaderStateImpl.SenderList senders, LeaderStateImpl leader) {
    leader.hooks.alarm.stop();
    return senders.stopAll();
  }

  static void submit(Object unusedQueue, StateUpdateEvent event, LeaderStateImpl leader) {
    LeaderEvents events = leader.hooks;
    events.lastEvent = Timestamp.currentTime();
    if (events.waiting.add(event)) {
      GroupThreads.execute(() -> events.handle(event));
    }
  }

  private void handle(StateUpdateEvent event) {
    leader
        .server
        .getState()
        .getStateMachineUpdater()
        .hooks
        .runAndApply(
            () -> {
              waiting.remove(event);
              if (leader.isRunning()) {
                event.execute();
              }
            });
  }

  private void awaitSilence() {
    long timeout = leader.server.getMaxTimeoutMs();
    long left = timeout - lastEvent.elapsedTimeMs();
    if (left > 0) {
      alarm.set(left, this::awaitSilence);
    } else if (timeout > 2 * Alarm.SLOT_MILLIS && isSettled(timeout)) {
      alarm.setEarly(timeout, this::awaitSilence);
    } else {
      GroupThreads.execute(this::check);
    }
  }

  /** Returns whether a check would find nothing to do. */
  private boolean isSettled(long silenceMillisMax) {
    List<RaftPeerId> heard =
        leader
            .getLogAppenders()
            .map(LogAppender::getFollower)
            .filter(
                follower -> follower.getLastRpcResponseTime().elapsedTimeMs() < silenceMillisMax)
            .map(FollowerInfo::getId)
            .toList();
    return !leader.inStagingState()
        && leader.server.getRaftConf().hasMajority(heard, leader.server.getId());
  }

  /** A leader without a majority steps down, even while a new member catches up. */
  private void check() {
    synchronized (leader.server) {
      if (leader.isRunning()) {
        alarm.set(leader.server.getMaxTimeoutMs(), this::awaitSilence);
        if (leader.checkLeadership() && leader.inStagingState()) {
          leader.checkStaging();
        }
      }
    }
  }
}
