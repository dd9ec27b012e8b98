package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.link.LegacyPeerException;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.application.budget.SharedLimit;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * A channel to a node of any version, which falls back from the framed protocol to gRPC. A node of
 * an earlier version speaks gRPC, during an upgrade. From time to time the framed protocol is tried
 * again, since the node may have been upgraded. Appends do not try it while gRPC works for them,
 * because they cannot fall back.
 */
final class NegotiatingChannel implements PeerChannel {
  private static final long TRIED_AGAIN_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * The shorter time if gRPC fails too. The node was probably just stopping, and may refuse gRPC.
   */
  private static final long AFTER_FAILURE_NANOS = Duration.ofMillis(250).toNanos();

  private final PeerChannel frames;
  private final PeerChannel grpc;
  private volatile boolean speaksGrpc;
  private volatile boolean grpcFails;
  private volatile long since;

  NegotiatingChannel(PeerChannel frames, PeerChannel grpc) {
    this.frames = frames;
    this.grpc = grpc;
  }

  private boolean skipsFrames() {
    return speaksGrpc
        && System.nanoTime() - since < (grpcFails ? AFTER_FAILURE_NANOS : TRIED_AGAIN_NANOS);
  }

  private <T> CompletableFuture<T> callGrpc(Function<PeerChannel, CompletableFuture<T>> call) {
    CompletableFuture<T> response = call.apply(grpc);
    var _ = response.whenComplete((_, error) -> grpcFails = error != null);
    return response;
  }

  private <T> CompletableFuture<T> call(Function<PeerChannel, CompletableFuture<T>> call) {
    return skipsFrames()
        ? callGrpc(call)
        : call.apply(frames)
            .thenApply(this::noteFramesWork)
            .exceptionallyCompose(
                error ->
                    isOfOlderNode(error) ? callGrpc(call) : CompletableFuture.failedFuture(error));
  }

  private <T> T noteFramesWork(T response) {
    speaksGrpc = false;
    return response;
  }

  private boolean isOfOlderNode(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof LegacyPeerException) {
        speaksGrpc = true;
        since = System.nanoTime();
        return true;
      }
    }
    return false;
  }

  @Override
  public CompletableFuture<byte[]> sendRequest(String group, byte[] request, Duration deadline) {
    return call(channel -> channel.sendRequest(group, request, deadline));
  }

  @Override
  public InputStream snapshot(String group, byte[] request, Duration silence) throws IOException {
    try {
      return (skipsFrames() ? grpc : frames).snapshot(group, request, silence);
    } catch (LegacyPeerException e) {
      return grpc.snapshot(group, request, silence);
    }
  }

  @Override
  public CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline) {
    return call(channel -> channel.requestVote(request, deadline));
  }

  @Override
  public CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline) {
    return call(channel -> channel.startElection(request, deadline));
  }

  @Override
  public void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> callback) {
    if (speaksGrpc) {
      grpc.append(
          request,
          (reply, error) -> {
            if (error != null) {
              speaksGrpc = false;
            }
            callback.accept(reply, error);
          });
      return;
    }
    frames.append(
        request,
        (reply, error) -> {
          if (error != null) {
            // The leader sends the entries again. Keeping them for that would fill the heap.
            var _ = isOfOlderNode(error);
          }
          callback.accept(reply, error);
        });
  }

  @Override
  public CompletableFuture<InstallSnapshotReplyProto> notifyInstallSnapshot(
      InstallSnapshotRequestProto request, Duration deadline) {
    return call(channel -> channel.notifyInstallSnapshot(request, deadline));
  }

  @Override
  public boolean isFlowing() {
    return (speaksGrpc ? grpc : frames).isFlowing();
  }

  @Override
  public long progressReports() {
    return frames.progressReports();
  }

  @Override
  public SharedLimit.@Nullable Share unsent() {
    return frames.unsent();
  }

  @Override
  public boolean announce(AppendEntriesRequestProto heartbeat) {
    return !speaksGrpc && frames.announce(heartbeat);
  }
}
