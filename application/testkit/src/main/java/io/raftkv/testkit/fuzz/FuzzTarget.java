package io.raftkv.testkit.fuzz;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parser under test, with what the {@link Fuzzer} must know about its format.
 *
 * @param <T> the type of the parser's values
 */
public interface FuzzTarget<T> {
  /** Returns the inputs from which all others are made. */
  List<byte[]> samples() throws Exception;

  /** Returns the value, or null for the parser's declared refusal. Any exception is a failure. */
  @Nullable T parse(byte[] input) throws Exception;

  /** Checks a value, as a rule by encoding and decoding it again. Its memory is not counted. */
  default void check(T value) throws Exception {}

  /** Returns the input with correct checksums, so that it reaches the parser behind them. */
  default byte[] repair(byte[] input) {
    return input;
  }

  /** Returns pieces of a text format that random bytes would hardly ever spell. */
  default List<String> words() {
    return List.of();
  }

  /** Returns the bytes that the parser may allocate for an input of this size, garbage included. */
  default long allocationMax(int inputBytes) {
    return (64 << 10) + 200L * inputBytes;
  }

  /** Returns the processor time for one input. It is thousands of times what a parser needs. */
  default Duration processorTimeMax() {
    return Duration.ofSeconds(10);
  }
}
