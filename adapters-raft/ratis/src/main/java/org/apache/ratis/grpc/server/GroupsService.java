package org.apache.ratis.grpc.server;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;

/**
 * The gRPC service through which nodes of version 0.1.0 send Raft's messages. It passes each
 * message on to the replica of its group. Ratis's own service knows one server, which holds all
 * groups.
 */
public final class GroupsService extends RaftServerProtocolServiceImplBase {
  private final Groups groups;

  /** The groups of this node. Thread-safe. */
  public interface Groups {
    /** Returns the replica of the group; null if this node has none. */
    Replica replica(RaftGroupId group);

    /**
     * Returns why a candidate of the group whose log ends there gets no vote of this node; null if
     * it may get one.
     */
    String objectionToVote(RaftGroupId group, TermIndex end);
  }

  /** The replica of one group, with those methods of Ratis's server that other nodes may call. */
  public interface Replica {
    /** Returns the name of this node. */
    RaftPeerId getId();

    /** Answers a candidate. Blocks. */
    RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException;

    /** Stands for election, since the leader asks for that. Blocks. */
    StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
        throws IOException;

    /** Takes the leader's notice that this replica needs a snapshot. Blocks. */
    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
        throws IOException;

    /** Takes entries or a heartbeat. Does not wait for the disk. */
    CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
        AppendEntriesRequestProto request);
  }

  public GroupsService(Groups groups) {
    this.groups = groups;
  }

  /** Returns the replica of the request's group; null after the request was refused. */
  private Replica find(RaftRpcRequestProto request, StreamObserver<?> answers) {
    RaftGroupId group = ProtoUtils.toRaftGroupId(request.getRaftGroupId());
    Replica replica = groups.replica(group);
    if (replica == null) {
      answers.onError(
          Status.UNAVAILABLE
              .withDescription("this node takes no part in " + group + " now")
              .asRuntimeException());
    }
    return replica;
  }

  /** Returns Ratis's service for the replica. That service accepts only a whole server. */
  private static GrpcServerProtocolService serviceOf(Replica replica) {
    InvocationHandler calls =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "requestVote" -> replica.requestVote((RequestVoteRequestProto) arguments[0]);
              case "startLeaderElection" ->
                  replica.startLeaderElection((StartLeaderElectionRequestProto) arguments[0]);
              case "installSnapshot" ->
                  replica.installSnapshot((InstallSnapshotRequestProto) arguments[0]);
              case "appendEntriesAsync" ->
                  replica.appendEntriesAsync((AppendEntriesRequestProto) arguments[0]);
              default -> throw new UnsupportedOperationException(method.getName());
            };
    Object server =
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, calls);
    return new GrpcServerProtocolService(replica::getId, (RaftServer) server);
  }

  /** Refuses the request if its candidate must not get this node's vote. Returns whether it did. */
  private boolean isRefused(
      RaftRpcRequestProto request, TermIndexProto end, StreamObserver<?> answers) {
    String objection =
        groups.objectionToVote(
            ProtoUtils.toRaftGroupId(request.getRaftGroupId()), TermIndex.valueOf(end));
    if (objection != null) {
      // The candidate treats the error like a node that does not respond.
      answers.onError(Status.FAILED_PRECONDITION.withDescription(objection).asRuntimeException());
    }
    return objection != null;
  }

  @Override
  public void requestVote(
      RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> answers) {
    RaftRpcRequestProto header = request.getServerRequest();
    if (isRefused(header, request.getCandidateLastEntry(), answers)) {
      return;
    }
    Replica replica = find(header, answers);
    if (replica != null) {
      serviceOf(replica).requestVote(request, answers);
    }
  }

  /** Passes on a request of a leader that wants to transfer its leadership to this node. */
  @Override
  public void startLeaderElection(
      StartLeaderElectionRequestProto request,
      StreamObserver<StartLeaderElectionReplyProto> answers) {
    RaftRpcRequestProto header = request.getServerRequest();
    if (isRefused(header, request.getLeaderLastEntry(), answers)) {
      return;
    }
    Replica replica = find(header, answers);
    if (replica != null) {
      serviceOf(replica).startLeaderElection(request, answers);
    }
  }

  @Override
  public StreamObserver<AppendEntriesRequestProto> appendEntries(
      StreamObserver<AppendEntriesReplyProto> answers) {
    return new Requests<>(
        AppendEntriesRequestProto::getServerRequest,
        GrpcServerProtocolService::appendEntries,
        answers);
  }

  @Override
  public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
      StreamObserver<InstallSnapshotReplyProto> answers) {
    return new Requests<>(
        InstallSnapshotRequestProto::getServerRequest,
        GrpcServerProtocolService::installSnapshot,
        answers);
  }

  /**
   * A stream of requests for the group of the first one. The stream ends with the replica that it
   * was opened for, since Ratis gives no response to a heartbeat that a closed server gets. For one
   * thread.
   */
  private final class Requests<Q, A> implements StreamObserver<Q> {
    private final Function<Q, RaftRpcRequestProto> header;
    private final BiFunction<GrpcServerProtocolService, StreamObserver<A>, StreamObserver<Q>> open;
    private final StreamObserver<A> answers;
    private Replica replica;
    private StreamObserver<Q> requests;
    private boolean ended;

    Requests(
        Function<Q, RaftRpcRequestProto> header,
        BiFunction<GrpcServerProtocolService, StreamObserver<A>, StreamObserver<Q>> open,
        StreamObserver<A> answers) {
      this.header = header;
      this.open = open;
      this.answers = answers;
    }

    @Override
    public void onNext(Q request) {
      if (ended) {
        return;
      }
      Replica present = find(header.apply(request), answers);
      if (present != null && replica == null) {
        replica = present;
        requests = open.apply(serviceOf(replica), answers);
      } else if (present != null && present != replica) {
        answers.onError(
            Status.UNAVAILABLE.withDescription("the group was restarted").asRuntimeException());
      }
      ended = present == null || present != replica;
      if (!ended) {
        requests.onNext(request);
      } else if (requests != null) {
        requests.onError(Status.CANCELLED.asRuntimeException()); // so that no more responses come
      }
    }

    @Override
    public void onError(Throwable fault) {
      if (requests != null && !ended) {
        requests.onError(fault);
      }
    }

    @Override
    public void onCompleted() {
      if (requests != null && !ended) {
        requests.onCompleted();
      } else if (!ended) {
        answers.onCompleted();
      }
    }
  }
}
