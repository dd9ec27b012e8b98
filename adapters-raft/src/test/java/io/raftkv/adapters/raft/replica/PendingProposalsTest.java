package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;

/** The log reveals the outcome of batches that Ratis no longer answers. */
final class PendingProposalsTest {
  private static final Command ANY = new Command.Delete(Key.of("k"), Precondition.NONE);

  private final PendingProposals proposals = new PendingProposals();

  /** Returns a proposal that was appended to this node's log. */
  private Proposal appended(long term, long index) {
    Proposal proposal = new Proposal(new CommandBatch(1, List.of(ANY)), ByteBuffer.allocate(0));
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(RaftPeerId.valueOf("n1"))
            .setGroupId(RaftGroupId.randomId())
            .setCallId(1)
            .setMessage(proposal)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    TransactionContext transaction =
        TransactionContext.newBuilder()
            .setStateMachine(new BaseStateMachine())
            .setClientRequest(request)
            .build();
    proposal.noteAppending(transaction);
    proposals.add(proposal);
    var _ = transaction.initLogEntry(term, index);
    return proposal;
  }

  private void apply(long term, long index) {
    proposals.applied(term, index, new AppliedReply(index, List.of()));
  }

  @Test
  void proposalCompletesWhenItsEntryIsApplied() {
    Proposal first = appended(1, 5);
    Proposal second = appended(1, 6);
    apply(1, 4);
    assertFalse(first.outcome().isDone());
    apply(1, 5);
    assertEquals(new Submitted.Applied(5, List.of()), first.outcome().join());
    assertFalse(second.outcome().isDone());
    proposals.abandon("the end");
    assertEquals(new Submitted.Unknown("the end"), second.outcome().join());
  }

  @Test
  void settledWaitsForAllOpenProposals() {
    assertTrue(proposals.allCompleted().isDone());
    var _ = appended(1, 5);
    var _ = appended(1, 6);
    CompletableFuture<Void> settled = proposals.allCompleted();
    apply(1, 5);
    assertFalse(settled.isDone());
    proposals.applied(2, 6, null);
    assertTrue(settled.isDone());
  }

  @Test
  void proposalReplacedByAnotherEntryWasNeverApplied() {
    Proposal kept = appended(1, 5);
    Proposal lost = appended(1, 6);
    Proposal behind = appended(1, 7);
    apply(1, 5);
    proposals.applied(2, 6, null); // the first entry of the next leader
    assertInstanceOf(Submitted.Applied.class, kept.outcome().join());
    assertEquals(new Submitted.NotLeader(), lost.outcome().join());
    assertEquals(new Submitted.NotLeader(), behind.outcome().join());
  }

  /** A node may lead again with a shorter log than it once had. */
  @Test
  void proposalThatWasCutOffDoesNotHideLaterOnes() {
    Proposal cutOff = appended(1, 9);
    Proposal later = appended(3, 6);
    apply(3, 6);
    assertEquals(new Submitted.NotLeader(), cutOff.outcome().join());
    assertInstanceOf(Submitted.Applied.class, later.outcome().join());
  }

  @Test
  void lostOutcomeIsUnknown() {
    Proposal proposal = appended(1, 5);
    proposals.applied(1, 5, null);
    assertInstanceOf(Submitted.Unknown.class, proposal.outcome().join());
  }
}
