package io.raftkv.application.port.log;

import java.util.concurrent.CompletableFuture;

/** The term in which this node leads its log, for decisions that only a leader may make. */
public interface LeaderTerm {
  /** The term of a node that does not lead. */
  long NONE = -1;

  /** The only term of a server without peers, which leads itself. */
  LeaderTerm ALONE =
      new LeaderTerm() {
        @Override
        public long current() {
          return 0;
        }

        @Override
        public CompletableFuture<Long> confirmed() {
          return CompletableFuture.completedFuture(0L);
        }
      };

  /**
   * Returns the term in which this node leads, if it has applied every entry of earlier terms;
   * otherwise {@link #NONE}. Another node may have taken over already. Terms never go back, and a
   * term that this node has lost never returns to it. Does not block.
   */
  long current();

  /**
   * Completes with the current term if no other node led when this method was called; otherwise
   * with {@link #NONE}.
   */
  CompletableFuture<Long> confirmed();
}
