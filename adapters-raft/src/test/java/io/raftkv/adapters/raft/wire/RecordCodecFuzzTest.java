package io.raftkv.adapters.raft.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any bytes are read as a message about a shard, or refused. */
final class RecordCodecFuzzTest {
  @Test
  void anyRequestIsReadOrRefused() throws Exception {
    Fuzzer.run(new Messages<>("request ", new RecordCodec<>(ShardRequest.class)), 5_000);
  }

  @Test
  void anyResponseIsReadOrRefused() throws Exception {
    Fuzzer.run(new Messages<>("response ", new RecordCodec<>(ShardResponse.class)), 5_000);
  }

  /** The messages of one direction. The kept ones contain each record that can travel. */
  private record Messages<T>(String direction, RecordCodec<T> codec) implements FuzzTarget<T> {
    @Override
    public List<byte[]> samples() throws IOException {
      return Files.readAllLines(Path.of("src/test/resources/wire/messages.hex")).stream()
          .filter(line -> line.startsWith(direction))
          .map(line -> HexFormat.of().parseHex(line.substring(direction.length())))
          .toList();
    }

    @Override
    public @Nullable T parse(byte[] input) {
      try {
        return codec.decode(ByteBuffer.wrap(input));
      } catch (MalformedBytesException refused) {
        return null;
      }
    }

    @Override
    public void check(T message) throws MalformedBytesException {
      byte[] bytes = codec.encode(message);
      T again = codec.decode(ByteBuffer.wrap(bytes));
      if (!again.equals(message)) { // a VersionedValue equals only itself
        assertArrayEquals(bytes, codec.encode(again));
      }
    }
  }
}
