package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.command.Outcome;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any bytes are read as the outcomes of a batch, or refused. */
final class OutcomeCodecFuzzTest implements FuzzTarget<List<Outcome>> {
  private final StorageBatchCodec codec = new StorageBatchCodec();

  @Test
  void anyOutcomesAreReadOrRefused() throws Exception {
    Fuzzer.run(this, 3_000);
  }

  @Override
  public List<byte[]> samples() {
    return OutcomeCodecTest.outcomes().stream()
        .map(outcome -> codec.encodeOutcomes(List.of(outcome, outcome)).array())
        .toList();
  }

  @Override
  public @Nullable List<Outcome> parse(byte[] input) {
    try {
      return codec.decodeOutcomes(ByteBuffer.wrap(input));
    } catch (MalformedBytesException refused) {
      return null;
    }
  }

  @Override
  public void check(List<Outcome> outcomes) throws MalformedBytesException {
    assertEquals(outcomes, codec.decodeOutcomes(codec.encodeOutcomes(outcomes)));
  }
}
