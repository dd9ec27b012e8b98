package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.PeerConnections;
import io.raftkv.adapters.raft.peer.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerUnreachableException;
import io.raftkv.adapters.raft.visit.RecordCodec;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.visit.Neighbours;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The questions about shards between this node and the others. Safe for any thread. */
public final class Visits implements Neighbours {
  private static final RecordCodec<Visit> QUESTIONS = new RecordCodec<>(Visit.class);
  private static final RecordCodec<VisitReply> ANSWERS = new RecordCodec<>(VisitReply.class);

  private final PeerCalls peers;
  private volatile Function<Visit, CompletableFuture<VisitReply>> reception =
      _ -> CompletableFuture.completedFuture(new VisitReply.Absent());

  Visits(PeerConnections connections) {
    this.peers = new PeerCalls(connections, ""); // every node takes part in the first group
  }

  /** Sets what answers the questions of other nodes from now on. */
  public void receive(Function<Visit, CompletableFuture<VisitReply>> answers) {
    reception = answers;
  }

  @Override
  public CompletableFuture<VisitReply> ask(String address, Visit visit, Duration deadline) {
    PeerMessage question = new PeerMessage.Visit(bytes(QUESTIONS.encode(visit)));
    return peers.call(address, question, deadline).handle(Visits::reply);
  }

  private static PeerMessage.Bytes bytes(byte[] encoded) {
    return new PeerMessage.Bytes(ByteBuffer.wrap(encoded));
  }

  private static VisitReply reply(@Nullable PeerMessage answer, @Nullable Throwable fault) {
    if (answer instanceof PeerMessage.Visited(PeerMessage.Bytes encoded)) {
      try {
        return ANSWERS.decode(encoded.buffer());
      } catch (MalformedBytesException e) {
        return new VisitReply.Lost(true, String.valueOf(e.getMessage()));
      }
    }
    boolean wasSent = !(fault instanceof PeerUnreachableException why) || why.wasSent();
    return new VisitReply.Lost(
        wasSent, fault == null ? "another node gave an unexpected answer" : fault.toString());
  }

  /** Answers the question of another node. */
  CompletableFuture<PeerMessage> answer(PeerMessage.Bytes question) {
    Visit visit;
    try {
      visit = QUESTIONS.decode(question.buffer());
    } catch (MalformedBytesException e) {
      return CompletableFuture.failedFuture(e);
    }
    return reception
        .apply(visit)
        .thenApply(reply -> new PeerMessage.Visited(bytes(ANSWERS.encode(reply))));
  }
}
