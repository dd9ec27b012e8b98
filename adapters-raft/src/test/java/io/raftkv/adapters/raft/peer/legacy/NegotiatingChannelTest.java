package io.raftkv.adapters.raft.peer.legacy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.link.LegacyPeerException;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import java.io.IOException;
import java.time.Duration;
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
}
