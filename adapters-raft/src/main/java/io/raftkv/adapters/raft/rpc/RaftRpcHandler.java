package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.Frame;
import io.raftkv.adapters.raft.link.ResponseSink;
import io.raftkv.adapters.raft.message.MessageKinds;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import java.io.IOException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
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
  public boolean handle(Frame frame, Caller caller, ResponseSink sink) throws IOException {
    switch (frame.kind()) {
      case MessageKinds.APPEND ->
          append(
              MessageKinds.parse(AppendEntriesRequestProto.parser(), frame.payload()),
              caller,
              sink);
      case MessageKinds.VOTE -> {
        var request = MessageKinds.parse(RequestVoteRequestProto.parser(), frame.payload());
        RaftRpcRequestProto header = request.getServerRequest();
        if (!caller.mayGetVote()) {
          sink.refuse("the candidate has not heard from this node yet");
        } else if (!isRefused(header, request.getCandidateLastEntry(), sink)) {
          handle(
              header,
              caller,
              sink,
              replica ->
                  caller.timeline() == null
                      ? replica.requestVote(request)
                      : replica.requestVoteInTimeline(request));
        }
      }
      case MessageKinds.ELECTION -> {
        var request = MessageKinds.parse(StartLeaderElectionRequestProto.parser(), frame.payload());
        RaftRpcRequestProto header = request.getServerRequest();
        // The leader gets no vote here, so it need not have heard from this node. It asks only
        // once.
        if (!isRefused(header, request.getLeaderLastEntry(), sink)) {
          handle(header, caller, sink, replica -> replica.startLeaderElection(request));
        }
      }
      case MessageKinds.INSTALL -> {
        var request = MessageKinds.parse(InstallSnapshotRequestProto.parser(), frame.payload());
        handle(
            request.getServerRequest(), caller, sink, replica -> replica.installSnapshot(request));
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** A request to the replica that blocks until the response. */
  private interface Call {
    MessageLite to(GuardedReplica replica) throws IOException;
  }

  private void handle(RaftRpcRequestProto header, Caller caller, ResponseSink sink, Call call) {
    GuardedReplica replica = find(header, caller, sink);
    if (replica != null) {
      try {
        sink.respond(MessageKinds.of(call.to(replica)));
      } catch (IOException | RuntimeException e) {
        LOG.debug("the replica refused a message of another node", e);
        sink.refuse(String.valueOf(e.getMessage()));
      }
    }
  }

  private void append(AppendEntriesRequestProto request, Caller caller, ResponseSink sink) {
    GuardedReplica replica = find(request.getServerRequest(), caller, sink);
    if (replica == null) {
      return;
    }
    var _ =
        replica
            .appendEntriesAsync(request)
            .whenComplete(
                (response, error) -> {
                  if (response == null) {
                    sink.refuse(error == null ? "no answer" : String.valueOf(error.getMessage()));
                  } else {
                    sink.respond(MessageKinds.of(response));
                  }
                });
  }

  /** Returns the replica of the request's group; null after the request was refused. */
  private @Nullable GuardedReplica find(
      RaftRpcRequestProto header, Caller caller, ResponseSink sink) {
    String tooOld = groups.releases().refusalOf(header.getRequestorId().toStringUtf8());
    if (tooOld != null) {
      sink.refuse(tooOld);
      return null;
    }
    RaftGroupId group = ProtoUtils.toRaftGroupId(header.getRaftGroupId());
    GuardedReplica replica = caller.isForeign() ? null : groups.guarded(group);
    if (replica == null) {
      sink.refuse("this node takes no part in " + group + " now");
    } else if (!replica.server().getId().toByteString().equals(header.getReplyId())) {
      // This node has another member's address. Ratis would answer, and be counted for that member.
      sink.refuse(
          "this is " + replica.server().getId() + ", not " + header.getReplyId().toStringUtf8());
      return null;
    }
    return replica;
  }

  /** Refuses the request if its candidate must not get this node's vote. Returns whether it did. */
  private boolean isRefused(RaftRpcRequestProto header, TermIndexProto end, ResponseSink sink) {
    String rejectionReason =
        groups.objectionToVote(
            ProtoUtils.toRaftGroupId(header.getRaftGroupId()), TermIndex.valueOf(end));
    if (rejectionReason != null) {
      sink.refuse(rejectionReason); // the candidate treats this like a node that does not respond
    }
    return rejectionReason != null;
  }
}
