package io.raftkv.client;

import java.util.Optional;

/**
 * A listener to the values of a {@link LocalCopy}. Its calls do not overlap. A listener that is
 * slower than the changes of a key skips values, but always gets the last one.
 */
@FunctionalInterface
public interface CopyListener<T> {
  /**
   * Called when a value has appeared, changed or gone. If this throws, the client logs that.
   *
   * @param name the key without the prefix
   * @param before the value of the last call for this name; empty if there was none
   * @param after the new value; empty if the key is gone
   */
  void changed(String name, Optional<T> before, Optional<T> after);
}
