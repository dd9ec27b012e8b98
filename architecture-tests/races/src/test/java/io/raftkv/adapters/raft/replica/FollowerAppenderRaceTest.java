package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.raftkv.races.Race;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Races between the appender's thread, the threads that add entries and the network's thread. No
 * heartbeat ever becomes due, because it would hide a lost wake-up.
 */
final class FollowerAppenderRaceTest {
  @Test
  void theFollowerLearnsOfACommitWhileTheThreadFallsAsleep() {
    Race.explore(
        40,
        () -> {
          AppenderThread thread = new AppenderThread();
          thread.raceWith(thread.follower::respond);
          thread.assertCommitted(2);
        });
  }

  @Test
  void eachEntryIsSentOnceAndInOrder() {
    Race.explore(
        30,
        () -> {
          AppenderThread thread = new AppenderThread();
          FakeLeader leader = thread.leader;
          thread.runUntilIdle(() -> Race.run(leader::addEntry, leader::addEntry));
          thread.assertCommitted(3);
          assertEquals(List.of(1L, 2L, 3L), thread.follower.sent);
        });
  }

  @Test
  void aLostEntryIsSentAgain() {
    Race.explore(
        20,
        () -> {
          AppenderThread thread = new AppenderThread();
          thread.raceWith(thread.follower::loseRequest, thread.leader::addEntry);
          thread.assertCommitted(3);
        });
  }

  @Test
  void aLateResponseLeavesNoEntryOrCommitUnsent() {
    Race.explore(
        20,
        () -> {
          AppenderThread thread = new AppenderThread();
          thread.leader.addEntry();
          thread.runOneTurn();
          thread.leader.addEntry();
          thread.leader.deadline = Duration.ofMillis(-1);
          Race.run(thread.follower::respond, thread::runOneTurn);
          thread.leader.deadline = Duration.ofHours(1);
          thread.run();
          thread.assertCommitted(2);
        });
  }

  /** The follower would take this node for the leader of term 2, and refuse the real one. */
  @Test
  void aDeposedLeaderSendsNoNoticeWithTheTermOfItsSuccessor() {
    AppenderThread undisturbed = new AppenderThread();
    undisturbed.leader.purgeLog();
    undisturbed.runOneTurn();
    assertEquals(1, undisturbed.follower.noticeTerm);
    Race.explore(
        30,
        () -> {
          AppenderThread thread = new AppenderThread();
          thread.leader.purgeLog();
          Race.run(thread::runOneTurn, thread.leader::followSuccessor);
          assertNotEquals(2, thread.follower.noticeTerm);
        });
  }

  /** The appender's own thread. The test acts, and the follower responds, while it sleeps. */
  private static final class AppenderThread {
    /** The longest sleep that ends by itself. Only the wait for the next heartbeat is longer. */
    private static final long SHORT_SLEEP_MILLIS = 1_000;

    private final Semaphore wakeUps =
        new Semaphore(0) {
          @Override
          public boolean tryAcquire(long timeout, TimeUnit unit) {
            sleep(unit.toMillis(timeout));
            return tryAcquire();
          }
        };

    final FakeLeader leader = new FakeLeader(wakeUps);
    final FakeFollower follower = leader.follower;
    private final Race race = new Race();
    private boolean endsAtSleep;
    private @Nullable Runnable whenIdle;

    /** Sends entry 2 to a follower that keeps up. The tasks race with the turn that follows. */
    void raceWith(Runnable... tasks) {
      runUntilIdle(
          () -> {
            leader.addEntry();
            wakeUps.release(); // an entry that is sent at once wakes no thread
            race.start(tasks);
          });
    }

    /** Replicates entry 1, runs the action, and goes on until only a heartbeat could follow. */
    void runUntilIdle(Runnable action) {
      whenIdle = action;
      leader.addEntry();
      run();
    }

    void runOneTurn() {
      endsAtSleep = true;
      run();
      endsAtSleep = false;
    }

    void run() {
      leader.leads = true;
      try {
        leader.appender.run();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    private void sleep(long millis) {
      leader.leads = !endsAtSleep;
      while (leader.leads && wakeUps.availablePermits() == 0) {
        race.join();
        if (wakeUps.availablePermits() > 0 || follower.respond()) {
          continue;
        }
        if (millis <= SHORT_SLEEP_MILLIS) {
          return;
        }
        Runnable action = whenIdle;
        whenIdle = null;
        if (action == null) {
          leader.leads = false;
        } else {
          action.run();
        }
      }
    }

    void assertCommitted(long index) {
      assertEquals(index, follower.lastIndex, "the follower's last entry");
      assertEquals(index, follower.commitIndex, "the follower's commit index");
    }
  }
}
