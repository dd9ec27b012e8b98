package io.raftkv.history;

import org.jspecify.annotations.Nullable;

/**
 * One operation of a history: the call of a process on a key, and its result.
 *
 * <p>An operation without a known result is open. It may have taken effect at any time after its
 * invocation, even after the end of the history, or never. A history must not contain refused
 * operations, which never took effect.
 *
 * @param process the number of the process, which makes one call at a time
 * @param key the key, which operations on other keys do not affect
 * @param invokedNanos a time before the call was sent, by one clock for the whole history
 * @param returnedNanos a time after the result arrived; {@link #NEVER} for an open operation
 * @param result the result, or null for an open operation
 * @param <C> the type of calls
 * @param <R> the type of results
 */
public record Operation<C, R>(
    int process, String key, C call, long invokedNanos, long returnedNanos, @Nullable R result) {
  /** The return time of an open operation. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Refuses combinations of times and result that cannot occur. */
  public Operation {
    if (returnedNanos < invokedNanos) {
      throw new IllegalArgumentException("an operation returns after its invocation");
    }
    if ((result == null) != (returnedNanos == NEVER)) {
      throw new IllegalArgumentException("an operation has a result if, and only if, it returned");
    }
  }

  /** Creates an operation with a known result. */
  public static <C, R> Operation<C, R> returned(
      int process, String key, C call, long invokedNanos, long returnedNanos, R result) {
    return new Operation<>(process, key, call, invokedNanos, returnedNanos, result);
  }

  /** Creates an operation without a known result. */
  public static <C, R> Operation<C, R> open(int process, String key, C call, long invokedNanos) {
    return new Operation<>(process, key, call, invokedNanos, NEVER, null);
  }

  /** Returns whether the result is unknown. */
  public boolean isOpen() {
    return result == null;
  }

  /** Returns the operation's line in {@link HistoryText}. */
  @Override
  public String toString() {
    return process
        + " "
        + invokedNanos
        + "-"
        + (isOpen() ? "?" : returnedNanos)
        + " "
        + TokenEscaper.encode(key)
        + " "
        + call
        + " = "
        + (result == null ? "?" : result);
  }
}
