package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.Frame;
import io.raftkv.adapters.raft.link.ResponseSink;
import io.raftkv.adapters.raft.message.MessageKinds;
import java.io.IOException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.grpc.server.GroupsService;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Passes Raft's messages of other nodes on to the replica of their group. Thread-safe. */
public final class RaftRpcHandler {
  private static final Logger LOG = LogManager.getLogger(RaftRpcHandler.class);

  private final PeerGroups groups;

  public RaftRpcHandler(PeerGroups groups) {
    this.groups = groups;
  }

  /** Handles the request, if it is one of Raft's. Returns whether it is. */
  public boolean answer(Frame question, ResponseSink answers) throws IOException {
    switch (question.kind()) {
      case MessageKinds.APPEND ->
          append(
              MessageKinds.parse(AppendEntriesRequestProto.parser(), question.payload()), answers);
      case MessageKinds.VOTE -> {
        var request = MessageKinds.parse(RequestVoteRequestProto.parser(), question.payload());
        RaftRpcRequestProto header = request.getServerRequest();
        if (!isRefused(header, request.getCandidateLastEntry(), answers)) {
          answer(header, answers, replica -> replica.requestVote(request));
        }
      }
      case MessageKinds.ELECTION -> {
        var request =
            MessageKinds.parse(StartLeaderElectionRequestProto.parser(), question.payload());
        RaftRpcRequestProto header = request.getServerRequest();
        if (!isRefused(header, request.getLeaderLastEntry(), answers)) {
          answer(header, answers, replica -> replica.startLeaderElection(request));
        }
      }
      case MessageKinds.INSTALL -> {
        var request = MessageKinds.parse(InstallSnapshotRequestProto.parser(), question.payload());
        answer(request.getServerRequest(), answers, replica -> replica.installSnapshot(request));
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** A request to the replica that blocks until the response. */
  private interface Call {
    MessageLite to(GroupsService.Replica replica) throws IOException;
  }

  private void answer(RaftRpcRequestProto header, ResponseSink answers, Call call) {
    GroupsService.Replica replica = find(header, answers);
    if (replica != null) {
      try {
        answers.answer(MessageKinds.of(call.to(replica)));
      } catch (IOException | RuntimeException e) {
        LOG.debug("the replica refused a message of another node", e);
        answers.refuse(String.valueOf(e.getMessage()));
      }
    }
  }

  private void append(AppendEntriesRequestProto request, ResponseSink answers) {
    GroupsService.Replica replica = find(request.getServerRequest(), answers);
    if (replica == null) {
      return;
    }
    var _ =
        replica
            .appendEntriesAsync(request)
            .whenComplete(
                (answer, fault) -> {
                  if (answer == null) {
                    answers.refuse(
                        fault == null ? "no answer" : String.valueOf(fault.getMessage()));
                  } else {
                    answers.answer(MessageKinds.of(answer));
                  }
                });
  }

  /** Returns the replica of the request's group; null after the request was refused. */
  private GroupsService.@Nullable Replica find(RaftRpcRequestProto header, ResponseSink answers) {
    RaftGroupId group = ProtoUtils.toRaftGroupId(header.getRaftGroupId());
    GroupsService.Replica replica = groups.replica(group);
    if (replica == null) {
      answers.refuse("this node takes no part in " + group + " now");
    }
    return replica;
  }

  /** Refuses the request if its candidate must not get this node's vote. Returns whether it did. */
  private boolean isRefused(RaftRpcRequestProto header, TermIndexProto end, ResponseSink answers) {
    String objection =
        groups.objectionToVote(
            ProtoUtils.toRaftGroupId(header.getRaftGroupId()), TermIndex.valueOf(end));
    if (objection != null) {
      answers.refuse(objection); // the candidate treats this like a node that does not respond
    }
    return objection != null;
  }
}
