package io.raftkv.adapters.raft.replica;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * The batches that this node has proposed and not applied yet, in the order of its log.
 *
 * <p>Ratis does not answer them once another node leads. But their outcome is known as soon as the
 * node applies the entry at their index in the log. Either that entry is the batch, or it is
 * another one, and then the batch will never be applied on any node.
 *
 * <p>One thread at a time adds proposals. The other methods are for the apply thread, and for the
 * thread that closes the replica.
 */
final class PendingProposals {
  private final Queue<Proposal> open = new ConcurrentLinkedQueue<>();

  /** Adds a proposal that is about to become the last entry of the log. */
  void add(Proposal proposal) {
    open.add(proposal);
  }

  /**
   * Completes the proposals whose outcome is known now that the entry was applied.
   *
   * @param reply the outcomes of the entry; null if this node did not propose it, or if they are
   *     lost
   */
  void applied(long term, long index, @Nullable AppliedReply reply) {
    for (Proposal first = open.peek(); first != null; first = open.peek()) {
      LogEntryProto entry = first.entry();
      if (entry == null || (entry.getIndex() > index && entry.getTerm() >= term)) {
        return;
      }
      if (!open.remove(first)) {
        return; // abandoned meanwhile, with all others
      }
      // Terms never decrease along a log, so no entry of an earlier term can follow this one.
      boolean there = entry.getIndex() == index && entry.getTerm() == term;
      var _ = first.outcome().complete(there ? outcome(index, reply) : new Submitted.NotLeader());
    }
  }

  /** Returns a future that completes once the outcome of all present proposals is known. */
  CompletableFuture<Void> allCompleted() {
    return CompletableFuture.allOf(
        open.stream().map(Proposal::outcome).toArray(CompletableFuture<?>[]::new));
  }

  private static Submitted outcome(long index, @Nullable AppliedReply reply) {
    return reply == null
        ? new Submitted.Unknown("it was applied, and its outcome is lost")
        : new Submitted.Applied(index, reply.outcomes());
  }

  /** Completes all proposals as unknown, because the log will not reveal their outcome. */
  void abandon(String why) {
    for (Proposal first = open.poll(); first != null; first = open.poll()) {
      var _ = first.outcome().complete(new Submitted.Unknown(why));
    }
  }
}
