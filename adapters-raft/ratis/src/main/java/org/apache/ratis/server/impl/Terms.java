package org.apache.ratis.server.impl;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.server.RaftServer;

/**
 * Keeps a replica from following a leader whose term is not on disk. Ratis raises its term in
 * memory first. If the write then fails, Ratis refuses one message, but never repeats the write.
 * This class is in Ratis's package because only that package can access a replica's state.
 */
public final class Terms {
  private Terms() {}

  /**
   * Stores the term and the vote, unless they are on disk already. Call this method when Ratis
   * reports a new leader: it then holds the replica's lock, and has not acted on the message yet.
   *
   * @throws UncheckedIOException if the write fails. The message fails too, and the replica forgets
   *     the leader, so that the next message reports the leader again
   */
  public static void storeBeforeFollowing(RaftServer.Division division) {
    ServerState state = ((RaftServerImpl) division).getState();
    try {
      state.persistMetadata();
    } catch (IOException e) {
      state.setLeader(null, "the term is not on disk");
      throw new UncheckedIOException(e);
    }
  }

  /** Forgets the leader before the term rises, so that no {@link TermState} has an earlier one. */
  static boolean updateCurrentTerm(ServerState state, long term, RaftServerImpl server) {
    if (term > state.getCurrentTerm()) {
      state.setLeader(null, "a later term begins");
    }
    return state.updateCurrentTerm(term);
  }
}
