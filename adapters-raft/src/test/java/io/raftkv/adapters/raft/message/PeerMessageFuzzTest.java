package io.raftkv.adapters.raft.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any bytes are read as a peer's message, or refused. */
final class PeerMessageFuzzTest implements FuzzTarget<PeerMessage> {
  @Test
  void anyMessageIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 10_000);
  }

  @Override
  public List<byte[]> samples() {
    return PeerMessageTest.ALL.stream().map(PeerMessage::toBytes).toList();
  }

  @Override
  public @Nullable PeerMessage parse(byte[] input) {
    try {
      return PeerMessage.of(input);
    } catch (MalformedBytesException refused) {
      return null;
    }
  }

  @Override
  public void check(PeerMessage message) throws MalformedBytesException {
    assertEquals(message, PeerMessage.of(message.toBytes()));
  }
}
