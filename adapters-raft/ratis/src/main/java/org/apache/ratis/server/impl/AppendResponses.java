package org.apache.ratis.server.impl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.TimeDuration;

/**
 * The hooks with which a follower responds on the thread that has finished the append: the log's
 * for entries, and the caller's for a heartbeat. Ratis wakes a further thread for each response.
 */
final class AppendResponses {
  private AppendResponses() {}

  static <T> CompletableFuture<T> whenCompleteAsync(
      CompletableFuture<T> flushed,
      BiConsumer<T, Throwable> action,
      Executor unused,
      RaftServerImpl server) {
    return flushed.whenComplete(action);
  }

  /**
   * Commits, or leaves that to another thread if the log is locked. The lock's holder may wait for
   * room in the queue of the very thread that calls this.
   */
  static boolean updateCommitIndex(
      ServerState state, long index, long term, boolean isLeader, RaftServerImpl server) {
    RaftLogBase log = (RaftLogBase) state.getLog();
    if (index <= log.getLastCommittedIndex()) {
      return false;
    }
    boolean isNew = false;
    try (var lock = log.tryWriteLock(TimeDuration.ONE_MILLISECOND)) {
      if (lock == null) {
        server.serverExecutor.execute(() -> state.updateCommitIndex(index, term, isLeader));
      } else {
        isNew = log.updateCommitIndex(index, term, isLeader);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the leader repeats its commit index
    }
    if (isNew) {
      state.notifyStateMachineUpdater();
    }
    return isNew;
  }
}
