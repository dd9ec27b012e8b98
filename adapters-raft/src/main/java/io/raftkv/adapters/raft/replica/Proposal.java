package io.raftkv.adapters.raft.replica;

import io.raftkv.domain.command.CommandBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** A batch that this node, as the leader, proposes for its log. */
final class Proposal implements Message {
  private final CommandBatch batch;
  private final ByteString content;
  private final CompletableFuture<Submitted> outcome = new CompletableFuture<>();
  private volatile @Nullable TransactionContext transaction; // Ratis's word for an entry

  /**
   * Creates a proposal.
   *
   * @param encoded the encoded batch, which nobody may change
   */
  Proposal(CommandBatch batch, ByteBuffer encoded) {
    this.batch = batch;
    this.content = UnsafeByteOperations.unsafeWrap(encoded);
  }

  CommandBatch batch() {
    return batch;
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  /**
   * Notes that the batch is about to be added to this node's log. It may be applied from now on,
   * whatever happens.
   */
  void noteAppending(TransactionContext appended) {
    transaction = appended;
  }

  /** Returns whether the batch may be in the log, and so may be applied. */
  boolean mayBeInLog() {
    return transaction != null;
  }

  /** Returns the batch's entry in the log, which may still be cut off; null before that. */
  @Nullable LogEntryProto entry() {
    TransactionContext appended = transaction;
    return appended == null ? null : appended.getLogEntry();
  }

  /** Returns the outcome of the batch, as the log reveals it. See {@link PendingProposals}. */
  CompletableFuture<Submitted> outcome() {
    return outcome;
  }
}
