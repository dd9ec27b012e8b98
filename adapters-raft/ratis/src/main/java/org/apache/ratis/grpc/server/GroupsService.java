package org.apache.ratis.grpc.server;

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
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;

/**
 * The service by which nodes send each other Raft's messages. It passes each message on to the
 * server of its group. Ratis's own service knows one server, which holds all groups.
 */
public final class GroupsService extends RaftServerProtocolServiceImplBase {
  private final Groups groups;

  /** The groups of this node. Safe for use by several threads. */
  public interface Groups {
    /** Returns the server of the group; null if this node has none. */
    RaftServer server(RaftGroupId group);

    /**
     * Returns why a candidate of the group whose log ends there gets no vote of this node; null if
     * it may get one.
     */
    String objectionToVote(RaftGroupId group, TermIndex end);

    /** Returns the request with its entries as this node stores them; null without the group. */
    AppendEntriesRequestProto toStore(RaftGroupId group, AppendEntriesRequestProto request);

    /** Passes on a message that may change the group's log, while no other such message is. */
    void inOrder(RaftGroupId group, Runnable message);
  }

  /** Creates the service for these groups. */
  public GroupsService(Groups groups) {
    this.groups = groups;
  }

  /** Returns the server of the request's group; null after the request was refused. */
  private RaftServer find(RaftRpcRequestProto request, StreamObserver<?> answers) {
    RaftGroupId group = ProtoUtils.toRaftGroupId(request.getRaftGroupId());
    RaftServer server = groups.server(group);
    if (server == null) {
      answers.onError(
          Status.UNAVAILABLE
              .withDescription("this node takes no part in " + group + " now")
              .asRuntimeException());
    }
    return server;
  }

  private static GrpcServerProtocolService serviceOf(RaftServer server) {
    return new GrpcServerProtocolService(server::getId, server);
  }

  /** Refuses the request if its candidate must not get this node's vote, and returns whether. */
  private boolean isRefused(
      RaftRpcRequestProto request, TermIndexProto end, StreamObserver<?> answers) {
    String objection =
        groups.objectionToVote(
            ProtoUtils.toRaftGroupId(request.getRaftGroupId()), TermIndex.valueOf(end));
    if (objection != null) {
      // The candidate treats the error like a node that does not answer.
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
    RaftServer server = find(header, answers);
    if (server != null) {
      serviceOf(server).requestVote(request, answers);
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
    RaftServer server = find(header, answers);
    if (server != null) {
      groups.inOrder(
          ProtoUtils.toRaftGroupId(header.getRaftGroupId()),
          () -> serviceOf(server).startLeaderElection(request, answers));
    }
  }

  @Override
  public StreamObserver<AppendEntriesRequestProto> appendEntries(
      StreamObserver<AppendEntriesReplyProto> answers) {
    return new Requests<>(
        AppendEntriesRequestProto::getServerRequest,
        GrpcServerProtocolService::appendEntries,
        groups::toStore,
        answers);
  }

  @Override
  public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
      StreamObserver<InstallSnapshotReplyProto> answers) {
    return new Requests<>(
        InstallSnapshotRequestProto::getServerRequest,
        GrpcServerProtocolService::installSnapshot,
        (group, request) -> request,
        answers);
  }

  /**
   * A stream of requests for the group of the first one. The stream ends with the server that it
   * was opened for, since Ratis gives no answer to a heartbeat that a closed server gets. For one
   * thread.
   */
  private final class Requests<Q, A> implements StreamObserver<Q> {
    private final Function<Q, RaftRpcRequestProto> header;
    private final BiFunction<GrpcServerProtocolService, StreamObserver<A>, StreamObserver<Q>> open;
    private final BiFunction<RaftGroupId, Q, Q> toStore;
    private final StreamObserver<A> answers;
    private RaftServer server;
    private StreamObserver<Q> requests;
    private boolean ended;

    Requests(
        Function<Q, RaftRpcRequestProto> header,
        BiFunction<GrpcServerProtocolService, StreamObserver<A>, StreamObserver<Q>> open,
        BiFunction<RaftGroupId, Q, Q> toStore,
        StreamObserver<A> answers) {
      this.toStore = toStore;
      this.header = header;
      this.open = open;
      this.answers = answers;
    }

    @Override
    public void onNext(Q request) {
      if (ended) {
        return;
      }
      RaftServer present = find(header.apply(request), answers);
      if (present != null && server == null) {
        server = present;
        requests = open.apply(serviceOf(server), answers);
      } else if (present != null && present != server) {
        answers.onError(
            Status.UNAVAILABLE.withDescription("the group was restarted").asRuntimeException());
      }
      ended = present == null || present != server;
      if (!ended) {
        RaftGroupId group = ProtoUtils.toRaftGroupId(header.apply(request).getRaftGroupId());
        Q stored = toStore.apply(group, request);
        if (stored
            != null) { // else the group has just closed, and the next request ends the stream
          groups.inOrder(group, () -> requests.onNext(stored));
        }
      } else if (requests != null) {
        requests.onError(Status.CANCELLED.asRuntimeException()); // so that no more answers come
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
