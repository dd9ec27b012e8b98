package io.raftkv.system.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The few keys that all clients of a chaos run use at the same time. New keys replace them after
 * some hundred picks, because checking a key's history takes longer the longer the history is.
 * Thread-safe.
 */
final class ChaosKeys {
  static final String PREFIX = "w";

  private static final int KEYS = 4;
  private static final int PICKS = 400;

  private final AtomicLong picks = new AtomicLong();

  /** Returns one of the current keys. */
  String pick(SplittableRandom random) {
    return name(picks.getAndIncrement() / PICKS, random.nextInt(KEYS));
  }

  /** Returns the prefix that this key shares with the keys of the same time, and with no others. */
  static String prefixOf(String key) {
    return key.substring(0, key.indexOf('-') + 1);
  }

  /** Returns all keys with a prefix that {@link #prefixOf} has returned. */
  static List<String> below(String prefix) {
    return IntStream.range(0, KEYS).mapToObj(number -> prefix + number).toList();
  }

  private static String name(long window, int number) {
    return PREFIX + window + "-" + number;
  }

  /** Returns all keys that were ever in use. */
  List<String> all() {
    List<String> all = new ArrayList<>();
    for (long window = 0; window <= picks.get() / PICKS; window++) {
      for (int number = 0; number < KEYS; number++) {
        all.add(name(window, number));
      }
    }
    return all;
  }
}
