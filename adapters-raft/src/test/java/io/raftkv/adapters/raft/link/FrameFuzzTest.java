package io.raftkv.adapters.raft.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any bytes on a connection between nodes are read as frames, or end the connection. */
final class FrameFuzzTest implements FuzzTarget<List<Frame>> {
  private static final long TIMEOUT_MILLIS = 60_000;

  // A long run would use up the ports of TCP.
  private final ServerSocketChannel listener =
      ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final UnixDomainSocketAddress address;
  private byte[] sent = new byte[0];

  FrameFuzzTest(@TempDir Path folder) throws IOException {
    address = UnixDomainSocketAddress.of(folder.resolve("s"));
    listener.bind(address);
  }

  @AfterEach
  void close() throws IOException {
    listener.close();
  }

  @Test
  void anyBytesAreReadOrRefused() throws Exception {
    Fuzzer.run(this, 500);
  }

  @Override
  public List<byte[]> samples() {
    Frame hello = new Frame(Frame.HELLO, 0, new byte[0]);
    Frame error = new Frame(Frame.ERROR, 7, "nobody knows".getBytes(StandardCharsets.UTF_8));
    Frame large = new Frame(Frame.PART, Frame.STREAMED_RESPONSE, new byte[70_000]);
    return List.of(encode(List.of(hello, error, error)), encode(List.of(error, large, hello)));
  }

  private static byte[] encode(List<Frame> frames) {
    ByteBuffer bytes = ByteBuffer.allocate(size(frames));
    for (Frame frame : frames) {
      bytes.putInt(Frame.HEAD_BYTES - Integer.BYTES + frame.payload().length);
      bytes.put(frame.kind()).putLong(frame.id()).put(frame.payload());
    }
    return bytes.array();
  }

  private static int size(List<Frame> frames) {
    return frames.stream().mapToInt(frame -> Frame.HEAD_BYTES + frame.payload().length).sum();
  }

  @Override
  public @Nullable List<Frame> parse(byte[] input) throws IOException {
    List<Frame> frames = new ArrayList<>();
    try (SocketChannel peer = SocketChannel.open(address);
        NonBlockingSocket socket = new NonBlockingSocket(listener.accept(), null)) {
      peer.configureBlocking(false);
      sent = Arrays.copyOf(input, peer.write(ByteBuffer.wrap(input))); // what the socket takes
      peer.shutdownOutput();
      try {
        while (true) {
          frames.add(Objects.requireNonNull(socket.read(TIMEOUT_MILLIS)));
        }
      } catch (IOException ended) {
        return size(frames) == sent.length ? frames : null;
      }
    }
  }

  @Override
  public void check(List<Frame> frames) {
    assertArrayEquals(sent, encode(frames));
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (128 << 10) + 20L * inputBytes;
  }
}
