package io.raftkv.adapters.raft.peer.legacy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.junit.jupiter.api.Test;

/** No connection outlives the node. None is opened here, since a channel connects for a call. */
final class LegacyGrpcChannelsTest {
  @Test
  void aChannelThatIsAskedForAfterTheClosingIsClosedToo() {
    LegacyGrpcChannels channels = new LegacyGrpcChannels(null);
    ManagedChannel earlier = channels.to("127.0.0.1:1");
    assertFalse(earlier.isShutdown());

    channels.close();

    assertTrue(earlier.isShutdown());
    assertTrue(channels.to("127.0.0.1:2").isShutdown());
  }
}
