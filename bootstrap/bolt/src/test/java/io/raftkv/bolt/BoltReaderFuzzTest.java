package io.raftkv.bolt;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any file is read as one of bbolt, or refused. No file yields more than it contains. */
final class BoltReaderFuzzTest implements FuzzTarget<Long> {
  private final Path file;

  BoltReaderFuzzTest(@TempDir Path folder) {
    file = folder.resolve("bolt.db");
  }

  @Test
  void anyFileIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 1_000);
  }

  @Override
  public List<byte[]> samples() {
    return List.of(
        new BoltBytes(7)
            .branch(BoltBytes.ROOT, 0, 3, 4)
            .branch(3, 0, 5)
            .leaf(4, 0, 3, 300, 301)
            .leaf(5, 1, 2, 900, 901)
            .bytes());
  }

  @Override
  public byte[] repair(byte[] input) {
    return BoltBytes.withChecksum(input);
  }

  @Override
  public @Nullable Long parse(byte[] input) throws IOException {
    try {
      long size = BoltBytes.read(input, file);
      assertTrue(size <= input.length, size + " bytes were read");
      return size;
    } catch (DamagedFileException refused) {
      return null;
    }
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (16 << 10) + 8L * inputBytes;
  }
}
