package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.link.Answers;
import io.raftkv.adapters.raft.link.Frame;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/** Passes Raft's messages of other nodes on to the replica of their group. Safe for any thread. */
final class RaftAnswers {
  private static final Logger LOG = LogManager.getLogger(RaftAnswers.class);

  private final PeerGroups groups;

  RaftAnswers(PeerGroups groups) {
    this.groups = groups;
  }

  /** Answers the question, if it is one of Raft's. Returns whether it is. */
  boolean answer(Frame question, Answers answers) throws IOException {
    switch (question.kind()) {
      case MessageKinds.APPEND ->
          append(
              MessageKinds.parse(AppendEntriesRequestProto.parser(), question.payload()), answers);
      case MessageKinds.VOTE -> {
        var request = MessageKinds.parse(RequestVoteRequestProto.parser(), question.payload());
        RaftRpcRequestProto header = request.getServerRequest();
        if (!isRefused(header, request.getCandidateLastEntry(), answers)) {
          answer(header, answers, replica -> replica.server().requestVote(request));
        }
      }
      case MessageKinds.ELECTION -> {
        var request =
            MessageKinds.parse(StartLeaderElectionRequestProto.parser(), question.payload());
        RaftRpcRequestProto header = request.getServerRequest();
        if (!isRefused(header, request.getLeaderLastEntry(), answers)) {
          answer(
              header,
              answers,
              replica -> inOrder(replica, () -> replica.server().startLeaderElection(request)));
        }
      }
      case MessageKinds.INSTALL -> {
        var request = MessageKinds.parse(InstallSnapshotRequestProto.parser(), question.payload());
        answer(
            request.getServerRequest(),
            answers,
            replica -> inOrder(replica, () -> replica.server().installSnapshot(request)));
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** A question to the replica that blocks until the answer. */
  private interface Call {
    MessageLite to(PeerGroups.Replica replica) throws IOException;
  }

  private static <T> T inOrder(PeerGroups.Replica replica, CheckedSupplier<T, IOException> message)
      throws IOException {
    replica.order().lock();
    try {
      return message.get();
    } finally {
      replica.order().unlock();
    }
  }

  private void answer(RaftRpcRequestProto header, Answers answers, Call call) {
    PeerGroups.Replica replica = find(header, answers);
    if (replica != null) {
      try {
        answers.answer(MessageKinds.of(call.to(replica)));
      } catch (IOException | RuntimeException e) {
        LOG.debug("the replica refused a message of another node", e);
        answers.refuse(String.valueOf(e.getMessage()));
      }
    }
  }

  private void append(AppendEntriesRequestProto request, Answers answers) {
    PeerGroups.Replica replica = find(request.getServerRequest(), answers);
    if (replica == null) {
      return;
    }
    CompletableFuture<MessageLite> reply = new CompletableFuture<>();
    Runnable end =
        () -> reply.completeExceptionally(new IllegalStateException("the group restarts"));
    replica.waiting().add(end);
    var _ =
        reply.whenComplete(
            (answer, fault) -> {
              replica.waiting().remove(end);
              if (answer == null) {
                answers.refuse(fault == null ? "no answer" : String.valueOf(fault.getMessage()));
              } else {
                answers.answer(MessageKinds.of(answer));
              }
            });
    try {
      // Ask the division itself: the server's own method would block another thread meanwhile.
      var division = (RaftServerAsynchronousProtocol) replica.division();
      AppendEntriesRequestProto stored = replica.stored().toStore(request);
      var _ =
          inOrder(replica, () -> division.appendEntriesAsync(stored))
              .whenComplete(
                  (answer, fault) -> {
                    if (answer == null) {
                      reply.completeExceptionally(
                          fault == null ? new IllegalStateException("no answer") : fault);
                    } else {
                      reply.complete(answer);
                    }
                  });
    } catch (IOException | RuntimeException e) {
      reply.completeExceptionally(e);
    }
  }

  /** Returns the replica of the request's group; null after the request was refused. */
  private PeerGroups.@Nullable Replica find(RaftRpcRequestProto header, Answers answers) {
    RaftGroupId group = ProtoUtils.toRaftGroupId(header.getRaftGroupId());
    PeerGroups.Replica replica = groups.replica(group);
    if (replica == null) {
      answers.refuse("this node takes no part in " + group + " now");
    }
    return replica;
  }

  /** Refuses the request if its candidate must not get this node's vote, and returns whether. */
  private boolean isRefused(RaftRpcRequestProto header, TermIndexProto end, Answers answers) {
    String objection =
        groups.objectionToVote(
            ProtoUtils.toRaftGroupId(header.getRaftGroupId()), TermIndex.valueOf(end));
    if (objection != null) {
      answers.refuse(objection); // the candidate treats this like a node that does not answer
    }
    return objection != null;
  }
}
