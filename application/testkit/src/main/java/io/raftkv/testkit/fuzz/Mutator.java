package io.raftkv.testkit.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** A source of malformed inputs: samples with a few random changes. For one thread. */
final class Mutator {
  private static final int INPUT_BYTES_MAX = 128 << 10;

  private final List<byte[]> samples;
  private final List<String> words;
  private final SplittableRandom random;

  Mutator(List<byte[]> samples, List<String> words, long seed) {
    this.samples = samples;
    this.words = words;
    this.random = new SplittableRandom(seed);
  }

  byte[] next() {
    byte[] input = oneOf(samples);
    do {
      input = mutate(input);
      input = Arrays.copyOf(input, Math.min(input.length, INPUT_BYTES_MAX));
    } while (random.nextInt(5) < 2);
    return input;
  }

  /** Makes one change. Half of the changes keep the length, which a format may state. */
  private byte[] mutate(byte[] input) {
    if (input.length == 0) {
      return part(oneOf(samples));
    }
    int at = position(input);
    int end = end(input, at);
    if (!words.isEmpty() && random.nextInt(3) == 0) {
      byte[] word = oneOf(words).getBytes(StandardCharsets.ISO_8859_1);
      return replace(input, at, random.nextBoolean() ? at : end, word);
    }
    return switch (random.nextInt(14)) {
      case 0, 1 -> overwrite(input, at, (byte) (input[at] ^ (1 << random.nextInt(8))));
      case 2 -> overwrite(input, at, (byte) random.nextInt(40)); // a tag or a small count
      case 3 -> overwrite(input, at, (byte) (input[at] + random.nextInt(-4, 5)));
      case 4, 5 -> overwrite(input, at, extremeNumber());
      case 6 -> overwrite(input, at, part(oneOf(samples)));
      case 7 -> replace(input, at, at + 1, extremeVarint());
      case 8 -> Arrays.copyOf(input, at);
      case 9 -> replace(input, at, end);
      case 10, 11 -> replace(input, at, random.nextBoolean() ? at : end, part(oneOf(samples)));
      case 12 -> repeat(input, at, end, times());
      default -> nest(input, at, end);
    };
  }

  /** Repeats a part and a later part equally often, as the brackets of deep nesting are. */
  private byte[] nest(byte[] input, int from, int to) {
    int times = times();
    int later = random.nextInt(to, input.length + 1);
    return repeat(repeat(input, later, end(input, later), times), from, to, times);
  }

  private int times() {
    return 1 << random.nextInt(random.nextInt(8) == 0 ? 15 : 3);
  }

  private static byte[] repeat(byte[] input, int from, int to, int times) {
    byte[] copies = new byte[(to - from) * Math.min(times, INPUT_BYTES_MAX / (to - from + 1))];
    for (int at = 0; at < copies.length; at += to - from) {
      System.arraycopy(input, from, copies, at, to - from);
    }
    return replace(input, from, from, copies);
  }

  /** Returns a number of 1, 2, 4 or 8 bytes in either byte order. */
  private byte[] extremeNumber() {
    byte[] bytes = new byte[1 << random.nextInt(4)];
    long number = extreme(8 * bytes.length);
    boolean bigEndian = random.nextBoolean();
    for (int i = 0; i < bytes.length; i++) {
      bytes[bigEndian ? bytes.length - 1 - i : i] = (byte) (number >> (8 * i));
    }
    return bytes;
  }

  private byte[] extremeVarint() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long number = extreme(random.nextBoolean() ? 32 : 64);
    for (; (number >>> 7) != 0; number >>>= 7) {
      bytes.write((int) number | 0x80);
    }
    bytes.write((int) number);
    return bytes.toByteArray();
  }

  /** Returns a number next to zero, to the overflow of so many bits, or to another power of two. */
  private long extreme(int bits) {
    long middle = oneOf(List.of(0L, 1L << (bits - 1), 1L << random.nextInt(bits)));
    return middle + random.nextInt(-1, 2);
  }

  private byte[] part(byte[] input) {
    int from = input.length == 0 ? 0 : position(input);
    return Arrays.copyOfRange(input, from, end(input, from));
  }

  /** Returns a position, as a rule near a byte other than zero, because files have empty room. */
  private int position(byte[] input) {
    int at = random.nextInt(input.length);
    for (int tries = 0; tries < 20 && input[at] == 0; tries++) {
      at = random.nextInt(input.length);
    }
    return Math.max(0, at - random.nextInt(8));
  }

  private int end(byte[] input, int from) {
    return Math.min(input.length, from + 1 + random.nextInt(1 << random.nextInt(9)));
  }

  private <E> E oneOf(List<E> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static byte[] overwrite(byte[] input, int at, byte... bytes) {
    byte[] changed = input.clone();
    System.arraycopy(bytes, 0, changed, at, Math.min(bytes.length, input.length - at));
    return changed;
  }

  static byte[] replace(byte[] input, int from, int to, byte... bytes) {
    return ByteBuffer.allocate(input.length - (to - from) + bytes.length)
        .put(input, 0, from)
        .put(bytes)
        .put(input, to, input.length - to)
        .array();
  }
}
