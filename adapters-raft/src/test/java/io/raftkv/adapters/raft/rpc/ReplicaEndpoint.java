package io.raftkv.adapters.raft.rpc;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;

/** A group's {@link GuardedReplica}, for the tests of other packages. */
public final class ReplicaEndpoint {
  private final GuardedReplica replica;

  public ReplicaEndpoint(PeerGroups groups, RaftGroupId group) {
    replica = Objects.requireNonNull(groups.guarded(group));
  }

  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    return replica.requestVote(request);
  }

  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return replica.startLeaderElection(request);
  }

  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return replica.installSnapshot(request);
  }

  public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
      AppendEntriesRequestProto request) {
    return replica.appendEntriesAsync(request);
  }
}
