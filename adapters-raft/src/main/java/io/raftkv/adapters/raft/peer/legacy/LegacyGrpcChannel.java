package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.rpc.PeerChannel;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptors;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** The channel to a node of an earlier version, over gRPC. */
public final class LegacyGrpcChannel implements PeerChannel {
  private final String address;
  private final LegacyGrpcChannels connections;
  private @Nullable Appends appends; // guarded by this

  public LegacyGrpcChannel(String address, LegacyGrpcChannels connections) {
    this.address = address;
    this.connections = connections;
  }

  private ManagedChannel channel() {
    ManagedChannel channel = connections.to(address);
    channel.resetConnectBackoff(); // a node that restarts must not wait for ever longer pauses
    return channel;
  }

  private Channel channel(String group) {
    Metadata headers = new Metadata();
    if (!group.isEmpty()) {
      headers.put(LegacyGrpcProtocol.GROUP, group);
    }
    return ClientInterceptors.intercept(
        channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub raft(Duration deadline) {
    return RaftServerProtocolServiceGrpc.newStub(channel())
        .withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Takes the single response of a call. */
  private static final class Response<T> implements StreamObserver<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();

    @Override
    public void onNext(T response) {
      future.complete(response);
    }

    @Override
    public void onError(Throwable error) {
      future.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      future.completeExceptionally(new IllegalStateException("no answer")); // unless it has come
    }
  }

  @Override
  public CompletableFuture<byte[]> sendRequest(String group, byte[] request, Duration deadline) {
    Response<byte[]> response = new Response<>();
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    ClientCalls.asyncUnaryCall(
        channel(group).newCall(LegacyGrpcProtocol.CALL, options), request, response);
    return response.future;
  }

  @Override
  public InputStream snapshot(String group, byte[] request, Duration silence) {
    return new SnapshotParts(
        address,
        ClientCalls.blockingV2ServerStreamingCall(
            channel(group), LegacyGrpcProtocol.SNAPSHOT, CallOptions.DEFAULT, request),
        silence);
  }

  @Override
  public CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline) {
    Response<RequestVoteReplyProto> response = new Response<>();
    raft(deadline).requestVote(request, response);
    return response.future;
  }

  @Override
  public CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline) {
    Response<StartLeaderElectionReplyProto> response = new Response<>();
    raft(deadline).startLeaderElection(request, response);
    return response.future;
  }

  @Override
  public CompletableFuture<InstallSnapshotReplyProto> notifyInstallSnapshot(
      InstallSnapshotRequestProto request, Duration deadline) {
    Response<InstallSnapshotReplyProto> response = new Response<>();
    StreamObserver<InstallSnapshotRequestProto> requests = raft(deadline).installSnapshot(response);
    requests.onNext(request);
    requests.onCompleted();
    return response.future;
  }

  @Override
  public synchronized void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> callback) {
    Appends open = appends;
    if (open == null || open.ended) {
      open = new Appends(channel());
      appends = open;
    }
    open.send(request, callback);
  }

  @Override
  public boolean isFlowing() {
    return true; // an upgrade is short
  }

  /** A stream of appends, whose responses name their requests. */
  private static final class Appends implements StreamObserver<AppendEntriesReplyProto> {
    private final Map<Long, CompletableFuture<AppendEntriesReplyProto>> open =
        new ConcurrentHashMap<>();
    private final StreamObserver<AppendEntriesRequestProto> requests;
    private volatile boolean ended;

    Appends(Channel channel) {
      requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
    }

    void send(
        AppendEntriesRequestProto request,
        BiConsumer<AppendEntriesReplyProto, Throwable> callback) {
      CompletableFuture<AppendEntriesReplyProto> response = new CompletableFuture<>();
      var _ = response.whenComplete(callback);
      open.put(request.getServerRequest().getCallId(), response);
      requests.onNext(request);
      if (ended) {
        response.completeExceptionally(new IllegalStateException("the stream has ended"));
      }
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      CompletableFuture<AppendEntriesReplyProto> response =
          open.remove(reply.getServerReply().getCallId());
      if (response != null) {
        response.complete(reply);
      }
    }

    @Override
    public void onError(Throwable error) {
      ended = true;
      open.values().forEach(response -> response.completeExceptionally(error));
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("the stream has ended"));
    }
  }
}
