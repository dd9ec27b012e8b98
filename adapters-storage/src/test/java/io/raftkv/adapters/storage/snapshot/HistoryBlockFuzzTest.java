package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.storage.codec.HistoryBlockCodec;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.IndexEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Any bytes are read as a block or an index page, plain or compressed, or are refused as damaged.
 */
final class HistoryBlockFuzzTest {
  private final HistoryCodec codec = new HistoryBlockCodec(null);

  @ParameterizedTest
  @CsvSource({"8,1", "80,2"})
  void anyBlockIsReadOrRefused(int commands, byte format) throws Exception {
    StateMachine state =
        HistorySnapshotFuzzTest.sample(new Retention(1_000, 1 << 30), commands).state;
    List<HistoryRecord> records = new ArrayList<>();
    HistoryCursor cursor = state.past().reader().cursorAfter(0);
    for (HistoryRecord next = cursor.next(); next != null; next = cursor.next()) {
      records.add(next);
    }
    Fuzzer.run(
        new Target<>(
            records,
            format,
            codec::encodeRecords,
            block -> codec.records(block, records.getFirst().from(), records.getLast().to())),
        2_000);
  }

  @ParameterizedTest
  @CsvSource({"8,1", "80,2"})
  void anyPageIsReadOrRefused(int keys, byte format) throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    List<IndexEntry> entries =
        IntStream.range(0, keys)
            .mapToObj(
                i ->
                    new IndexEntry(
                        Key.of(random.nextLong() + "/" + random.nextLong()), i, i % 2 == 0))
            .sorted()
            .toList();
    Fuzzer.run(
        new Target<>(entries, format, all -> codec.encodeEntries(all, true), codec::entries),
        2_000);
  }

  private record Target<T>(
      T sample, byte format, Function<T, Value> encoder, Function<Value, T> decoder)
      implements FuzzTarget<T> {
    @Override
    public List<byte[]> samples() {
      byte[] bytes = encoder.apply(sample).toByteArray();
      assertEquals(format, bytes[0]);
      return List.of(bytes);
    }

    @Override
    public byte[] repair(byte[] input) {
      return input.length > 4 && input[0] == 1
          ? ByteBuffer.wrap(input).putInt(1, input.length - 5).array()
          : input;
    }

    @Override
    public @Nullable T parse(byte[] input) {
      try {
        return decoder.apply(Value.wrap(input));
      } catch (UnreadableValueException refused) {
        return null;
      }
    }

    @Override
    public void check(T value) {
      Value encoded = encoder.apply(value);
      assertEquals(encoded, encoder.apply(decoder.apply(encoded)));
    }

    /** A few compressed bytes may stand for the largest block. */
    @Override
    public long allocationMax(int inputBytes) {
      return 33 << 20;
    }
  }
}
