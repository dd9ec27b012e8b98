package io.raftkv.benchmarks.interfaces;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The keys on which a feature is used.
 *
 * @param name a prefix, which is also the key of the features that have only one
 * @param size the number of keys, bytes or other items
 * @param revision the revision after which all keys were overwritten once
 * @param lease the lease of the keys, or one for a lock
 */
record Input(String name, int size, long revision, long lease) {
  /** Returns a value with as many bytes as the size. */
  String value() {
    return "v".repeat(size);
  }

  /** Returns as many keys as the size, in no order. */
  List<String> keys() {
    return IntStream.range(0, size)
        .mapToObj(i -> "%sgroup%d/%x".formatted(name, i % 19, i * 2_654_435_761L))
        .toList();
  }

  /** Returns the first key after all keys with the prefix, which ends in a slash. */
  String end() {
    return name.substring(0, name.length() - 1) + "0";
  }

  String leaseInHex() {
    return Long.toHexString(lease);
  }
}
