package io.raftkv.adapters.raft.peer.legacy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.link.LegacyPeerException;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;

final class NegotiatingChannelTest {
  @Test
  void aNodeThatRefusesGrpcIsSoonCalledWithFramesAgain() {
    byte[] request = {};
    Duration soon = Duration.ofSeconds(4);
    PeerChannel frames = mock();
    PeerChannel grpc = mock();
    LegacyPeerException stopping = mock();
    when(frames.sendRequest("", request, soon))
        .thenReturn(failedFuture(stopping))
        .thenReturn(completedFuture(request));
    when(grpc.sendRequest("", request, soon)).thenReturn(failedFuture(new IOException("refused")));
    PeerChannel channel = new NegotiatingChannel(frames, grpc);
    assertTrue(channel.sendRequest("", request, soon).isCompletedExceptionally());
    assertTimeout(
        soon,
        () -> {
          while (channel.sendRequest("", request, soon).isCompletedExceptionally()) {
            Thread.onSpinWait();
          }
        });
  }

  @Test
  void appendsUseGrpcUntilAnotherCallSucceedsWithFrames() {
    byte[] request = {};
    Duration deadline = Duration.ofMinutes(1);
    PeerChannel frames = mock();
    PeerChannel grpc = mock();
    LegacyPeerException older = mock();
    CompletableFuture<byte[]> attempt = new CompletableFuture<>();
    when(frames.sendRequest("", request, deadline))
        .thenReturn(failedFuture(older))
        .thenReturn(attempt);
    when(grpc.sendRequest("", request, deadline))
        .thenReturn(failedFuture(new IOException("refused")));
    PeerChannel channel = new NegotiatingChannel(frames, grpc);
    assertTimeoutPreemptively(
        deadline,
        () -> {
          while (channel.sendRequest("", request, deadline).isDone()) {
            Thread.onSpinWait();
          }
        });

    channel.append(AppendEntriesRequestProto.getDefaultInstance(), (_, _) -> {});
    verify(grpc).append(any(), any());
    attempt.complete(request);
    channel.append(AppendEntriesRequestProto.getDefaultInstance(), (_, _) -> {});
    verify(frames).append(any(), any());
  }
}
