package io.raftkv.adapters.raft.replica;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer.Division;
import org.jspecify.annotations.Nullable;

/** Submits batches to Ratis within the process, and returns their outcome. Thread-safe. */
final class Proposer {
  private static final Logger LOG = LogManager.getLogger(Proposer.class);

  /** The time after which a node in contact with the others knows what is in the log. */
  private static final long OUTCOME_KNOWN_SECONDS = 5;

  private final ClientId clientId;

  Proposer(ClientId clientId) {
    this.clientId = clientId;
  }

  /**
   * Appends the proposal.
   *
   * @param replica the replica of this node, which leads as far as it knows
   * @param callId a number that is unique to the request
   */
  CompletableFuture<Submitted> submit(Division replica, Proposal proposal, long callId) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(replica.getId())
            .setGroupId(replica.getMemberId().getGroupId())
            .setCallId(callId)
            .setMessage(proposal)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    CompletableFuture<RaftClientReply> reply;
    try {
      // Call the division itself: the server's own method would block another thread meanwhile.
      reply = ((RaftClientAsynchronousProtocol) replica).submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Submitted> result = new CompletableFuture<>();
    var _ = reply.whenComplete((response, error) -> answered(proposal, response, error, result));
    return result;
  }

  private static void answered(
      Proposal proposal,
      @Nullable RaftClientReply response,
      @Nullable Throwable error,
      CompletableFuture<Submitted> result) {
    Throwable why = response == null ? error : response.getException();
    if (response != null
        && response.isSuccess()
        && response.getMessage() instanceof AppliedReply(long index, var outcomes)) {
      result.complete(new Submitted.Applied(index, outcomes));
    } else if (!proposal.mayBeInLog()) {
      result.complete(
          why instanceof ResourceUnavailableException
              ? new Submitted.Overloaded()
              : new Submitted.NotLeader());
    } else if (why instanceof NotLeaderException) {
      awaitOutcome(proposal, result);
    } else {
      LOG.debug("a batch has no outcome", why);
      result.complete(new Submitted.Unknown("the log failed while the write was under way"));
    }
  }

  /** Waits until the log reveals the outcome of the batch, since another node leads now. */
  private static void awaitOutcome(Proposal proposal, CompletableFuture<Submitted> result) {
    var _ =
        proposal
            .outcome()
            .completeOnTimeout(
                new Submitted.Unknown("leadership was lost while the write was under way"),
                OUTCOME_KNOWN_SECONDS,
                TimeUnit.SECONDS)
            .thenAccept(result::complete);
  }
}
