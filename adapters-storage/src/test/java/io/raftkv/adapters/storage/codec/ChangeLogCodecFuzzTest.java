package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any bytes are read as a batch of changes, or refused. */
final class ChangeLogCodecFuzzTest implements FuzzTarget<ChangeBatch> {
  private final ChangeLogCodec codec = new ChangeLogCodec();

  @Test
  void anyChangesAreReadOrRefused() throws Exception {
    Fuzzer.run(this, 3_000);
  }

  @Override
  public List<byte[]> samples() {
    return List.of(
        codec.encode(StandbyFormatsTest.laterChanges()),
        codec.encode(StandbyFormatsTest.pieceChanges()));
  }

  @Override
  public @Nullable ChangeBatch parse(byte[] input) {
    try {
      return codec.decodeBatch(ByteBuffer.wrap(input));
    } catch (MalformedBytesException refused) {
      return null;
    }
  }

  @Override
  public void check(ChangeBatch batch) throws MalformedBytesException {
    assertEquals(batch, codec.decodeBatch(ByteBuffer.wrap(codec.encode(batch))));
  }
}
