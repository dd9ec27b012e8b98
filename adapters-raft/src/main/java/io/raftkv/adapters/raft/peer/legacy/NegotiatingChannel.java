package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.link.LegacyPeerException;
import io.raftkv.adapters.raft.rpc.PeerChannel;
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

/**
 * A channel to a node of any version, which falls back from the framed protocol to gRPC. A node of
 * an earlier version speaks gRPC, during an upgrade. From time to time the framed protocol is tried
 * again, since the node may have been upgraded.
 */
final class NegotiatingChannel implements PeerChannel {
  private static final long TRIED_AGAIN_NANOS = Duration.ofSeconds(5).toNanos();

  private final PeerChannel frames;
  private final PeerChannel grpc;
  private volatile boolean speaksGrpc;
  private volatile long since;

  NegotiatingChannel(PeerChannel frames, PeerChannel grpc) {
    this.frames = frames;
    this.grpc = grpc;
  }

  private boolean speaksGrpc() {
    return speaksGrpc && System.nanoTime() - since < TRIED_AGAIN_NANOS;
  }

  private <T> CompletableFuture<T> call(Function<PeerChannel, CompletableFuture<T>> call) {
    return speaksGrpc()
        ? call.apply(grpc)
        : call.apply(frames)
            .exceptionallyCompose(
                fault ->
                    isOfOlderNode(fault)
                        ? call.apply(grpc)
                        : CompletableFuture.failedFuture(fault));
  }

  private boolean isOfOlderNode(Throwable fault) {
    for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
      if (cause instanceof LegacyPeerException) {
        speaksGrpc = true;
        since = System.nanoTime();
        return true;
      }
    }
    return false;
  }

  @Override
  public CompletableFuture<byte[]> ask(String group, byte[] question, Duration deadline) {
    return call(line -> line.ask(group, question, deadline));
  }

  @Override
  public InputStream snapshot(String group, byte[] question, Duration silence) throws IOException {
    try {
      return (speaksGrpc() ? grpc : frames).snapshot(group, question, silence);
    } catch (LegacyPeerException e) {
      return grpc.snapshot(group, question, silence);
    }
  }

  @Override
  public CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline) {
    return call(line -> line.requestVote(request, deadline));
  }

  @Override
  public CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline) {
    return call(line -> line.startElection(request, deadline));
  }

  @Override
  public void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> answered) {
    if (speaksGrpc()) {
      grpc.append(request, answered);
      return;
    }
    frames.append(
        request,
        (reply, fault) -> {
          if (fault != null && isOfOlderNode(fault)) {
            grpc.append(request, answered);
          } else {
            answered.accept(reply, fault);
          }
        });
  }

  @Override
  public CompletableFuture<InstallSnapshotReplyProto> askToInstall(
      InstallSnapshotRequestProto request, Duration deadline) {
    return call(line -> line.askToInstall(request, deadline));
  }

  @Override
  public boolean isFlowing() {
    return (speaksGrpc() ? grpc : frames).isFlowing();
  }
}
