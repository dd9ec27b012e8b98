package io.raftkv.testkit.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.Seeds;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A check that a parser answers any input with a value or a refusal, in bounded memory and
 * processor time. A failure names its seed and shows the shortened input.
 *
 * @param <T> the type of the parser's values
 */
public final class Fuzzer<T> {
  private static final int INPUTS_OF_A_SEED = 100;
  private static final int SHORTENING_TRIES = 2_000;
  private static final int SHOWN_BYTES = 2_048;

  /** The least share of values, and of refusals. With fewer the inputs prove little. */
  private static final int PERCENT_MIN = 5;

  private final FuzzTarget<T> target;
  private final List<byte[]> samples;
  private volatile byte[] current = new byte[0];
  private long values;
  private long refusals;

  private Fuzzer(FuzzTarget<T> target) throws Exception {
    this.target = target;
    this.samples = target.samples();
  }

  /** Tries so many inputs with the fixed seeds, or else those of the chosen {@link Seeds}. */
  public static <T> void run(FuzzTarget<T> target, int inputs) throws Exception {
    Fuzzer<T> fuzzer = new Fuzzer<>(target);
    Seeds.forEach(LongStream.range(0, inputs / INPUTS_OF_A_SEED), fuzzer::runWatched);
    long rarer = Math.min(fuzzer.values, fuzzer.refusals);
    assertTrue(
        !Seeds.areFixed() || 100 * rarer >= (long) PERCENT_MIN * inputs,
        fuzzer.values + " values and " + fuzzer.refusals + " refusals");
  }

  /** Runs the seed on another thread, so that a parser that never returns is reported too. */
  @SuppressWarnings("ReferenceEquality") // an equal input may be the next one
  private void runWatched(long seed) throws InterruptedException, ExecutionException {
    FutureTask<Boolean> task = new FutureTask<>(() -> tryInputs(seed), true);
    Thread thread = Thread.ofPlatform().name("fuzzer").daemon().start(task);
    byte[] watched = null;
    long since = 0;
    while (!thread.join(Duration.ofMillis(100))) {
      long nanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
      byte[] input = current;
      if (input != watched) {
        watched = input;
        since = nanos;
      } else if (nanos - since > target.processorTimeMax().toNanos()) {
        AssertionError endless = new AssertionError("too much work for " + describe(input));
        endless.setStackTrace(thread.getStackTrace());
        thread.interrupt();
        throw endless;
      }
    }
    var _ = task.get();
  }

  private void tryInputs(long seed) {
    Mutator mutator = new Mutator(samples, target.words(), seed);
    for (int i = 0; i < INPUTS_OF_A_SEED && !Thread.currentThread().isInterrupted(); i++) {
      byte[] input = mutator.next();
      Throwable failure = failure(input);
      if (failure != null) {
        byte[] shortened = target.repair(shorten(input, failure));
        throw new AssertionError(failure + " for " + describe(shortened), failure);
      }
    }
  }

  /** Returns how the parser fails with the input; null if it does not. */
  private @Nullable Throwable failure(byte[] mutated) {
    byte[] input = target.repair(mutated.clone());
    current = input;
    try {
      Allocations first = new Allocations();
      T value = target.parse(input);
      if (first.bytes() > target.allocationMax(input.length)) {
        checkAllocation(input); // the first run may have loaded classes
      }
      if (value == null) {
        refusals++;
      } else {
        values++;
        target.check(value);
      }
      return null;
    } catch (Exception | Error failure) {
      return failure;
    }
  }

  private void checkAllocation(byte[] input) throws Exception {
    Allocations allocations = new Allocations();
    var _ = target.parse(input);
    long bytes = allocations.bytes();
    assertTrue(bytes <= target.allocationMax(input.length), bytes + " bytes were allocated");
  }

  /** Removes ever smaller parts of the input, as long as the same kind of failure remains. */
  private byte[] shorten(byte[] failing, Throwable failure) {
    byte[] input = failing;
    int tries = 0;
    for (int size = input.length / 2; size > 0; size /= 2) {
      for (int end = input.length; end >= size && tries < SHORTENING_TRIES; end -= size, tries++) {
        byte[] shorter = Mutator.replace(input, end - size, end);
        if (failure.getClass().isInstance(failure(shorter))) {
          input = shorter;
        }
      }
    }
    return input;
  }

  private static String describe(byte[] input) {
    String hex = HexFormat.of().formatHex(input, 0, Math.min(input.length, SHOWN_BYTES));
    return input.length + " bytes: " + hex + (input.length > SHOWN_BYTES ? "..." : "");
  }
}
