package io.raftkv.benchmarks.interfaces;

import java.io.IOException;

/** One interface of the store, used as its manual recommends. */
interface Api extends AutoCloseable {
  /** The result for a feature that the interface lacks. */
  long LACKS = -1;

  /** The number of keys that a page of a list is asked to have. */
  int PAGE = 1_000;

  String name();

  /**
   * Uses a feature once.
   *
   * @return the number of items that the store reported, such as keys or bytes; the input's size if
   *     a success reports no number; or {@link #LACKS}
   */
  long use(Feature feature, Input input) throws IOException, InterruptedException;

  @Override
  void close();
}
