package io.raftkv.benchmarks.store;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The keys and values of the JMH benchmarks. The n-th key and the n-th value are the same in every
 * run. Keys are not in order, and values hardly compress.
 */
public final class Dataset {
  /** The length of each value, in bytes. */
  private static final int VALUE_BYTES = 100;

  private Dataset() {}

  /**
   * Returns a key of 20 bytes. The first numbers of different seeds differ, so no two are equal.
   */
  public static Key key(long n) {
    return Key.of("key/" + HexFormat.of().toHexDigits(new SplittableRandom(n).nextLong()));
  }

  private static Value value(long n) {
    byte[] bytes = new byte[VALUE_BYTES];
    new SplittableRandom(n).nextBytes(bytes);
    return Value.wrap(bytes);
  }

  /** Returns puts of the keys {@code from} (inclusive) to {@code to} (exclusive). */
  public static List<Command.Change> puts(long from, long to) {
    List<Command.Change> puts = new ArrayList<>(Math.toIntExact(to - from));
    for (long n = from; n < to; n++) {
      puts.add(new Command.Put(key(n), value(n), Command.NO_DEADLINE, Precondition.NONE));
    }
    return puts;
  }
}
