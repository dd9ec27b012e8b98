package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Tells a replica without a leader which entries are committed. This class is in Ratis's package
 * because only that package can access a replica's state.
 */
public final class Commits {
  private Commits() {}

  /**
   * Commits the log up to an entry that is known to be committed. Returns false, and changes
   * nothing, if the log does not have that entry.
   */
  public static boolean commit(RaftServer.Division division, TermIndex entry) {
    ServerState state = ((RaftServerImpl) division).getState();
    synchronized (division) {
      if (!entry.equals(state.getLog().getTermIndex(entry.getIndex()))) {
        return false;
      }
      var _ = state.updateCommitIndex(entry.getIndex(), state.getCurrentTerm(), false);
      return true;
    }
  }
}
