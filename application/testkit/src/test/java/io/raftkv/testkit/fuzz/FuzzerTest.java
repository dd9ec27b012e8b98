package io.raftkv.testkit.fuzz;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.testkit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The fuzzer finds each kind of fault in a parser that has it. */
final class FuzzerTest {
  /** A parser that refuses inputs of an odd length, and has a fault where it meets a byte -1. */
  private record Faulty(Runnable fault, Duration processorTimeMax) implements FuzzTarget<Integer> {
    Faulty(Runnable fault) {
      this(fault, Duration.ofSeconds(10));
    }

    @Override
    public List<byte[]> samples() {
      return List.of(new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
    }

    @Override
    public @Nullable Integer parse(byte[] input) {
      for (byte next : input) {
        if (next == -1) {
          fault.run();
        }
      }
      return input.length % 2 == 0 ? input.length : null;
    }
  }

  private static void assertFound(String text, FuzzTarget<?> target) {
    assumeTrue(Seeds.areFixed(), "other seeds may not reach the fault");
    Throwable failure = assertThrows(AssertionError.class, () -> Fuzzer.run(target, 500));
    String report = failure + " " + failure.getCause();
    assertTrue(Pattern.compile(text).matcher(report).find(), report);
  }

  @Test
  void anErrorIsShownWithItsSeedAndTheShortenedInput() {
    Runnable overflow =
        () -> {
          throw new StackOverflowError();
        };
    assertFound("-Draftkv.seed=0 .*StackOverflowError for 1 bytes: ff$", new Faulty(overflow));
  }

  @Test
  void tooMuchMemoryIsFound() {
    AtomicReference<byte[]> kept = new AtomicReference<>();
    assertFound("bytes were allocated", new Faulty(() -> kept.set(new byte[1 << 20])));
  }

  @Test
  void aParserThatNeverReturnsIsFound() {
    Runnable endless =
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
          }
        };
    assertFound("too much work", new Faulty(endless, Duration.ofMillis(10)));
  }

  @Test
  void inputsThatAreAllRefusedProveNothing() {
    assertFound(
        "0 values and 500 refusals",
        new FuzzTarget<Integer>() {
          @Override
          public List<byte[]> samples() {
            return List.of(new byte[1]);
          }

          @Override
          public @Nullable Integer parse(byte[] input) {
            return null;
          }
        });
  }
}
