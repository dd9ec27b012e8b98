package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any bytes are read as a batch, or refused. */
final class BatchCodecFuzzTest implements FuzzTarget<CommandBatch> {
  @Test
  void anyBatchIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 10_000);
  }

  @Override
  public List<byte[]> samples() {
    return Stream.concat(
            BatchCodecTest.randomBatches().limit(150),
            ShardCodecTest.commands().map(command -> new CommandBatch(1, List.of(command))))
        .map(BatchCodecTest::encode)
        .toList();
  }

  @Override
  public @Nullable CommandBatch parse(byte[] input) {
    try {
      return BatchDecoder.decode(ByteBuffer.wrap(input));
    } catch (MalformedBytesException refused) {
      return null;
    }
  }

  @Override
  public void check(CommandBatch batch) {
    assertEquals(batch, parse(BatchCodecTest.encode(batch)));
  }
}
