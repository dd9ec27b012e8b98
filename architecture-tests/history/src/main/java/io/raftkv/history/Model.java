package io.raftkv.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sequential model of one key: its behaviour if operations came one at a time.
 *
 * @param <S> the key's state: immutable, and equal to a state with the same contents
 * @param <C> the type of calls
 * @param <R> the type of results
 */
public interface Model<S, C, R> {
  /** Returns a model that may use its knowledge of all operations on the key to rule out states. */
  default Model<S, C, R> specializedFor(List<Operation<C, R>> operations) {
    return this;
  }

  /** Returns the state before any operation. */
  S initial();

  /**
   * Returns the state after the call, or null if the call cannot have this result in this state.
   */
  @Nullable S apply(S state, C call, R result);

  /**
   * Returns the state after a call with an unknown result, which need not take effect at all. If
   * the call changes nothing, the same state may be returned.
   */
  S applyOpen(S state, C call);

  /**
   * Returns whether a call with this result changes nothing in any state. Everything that can
   * follow the state before the call must also be able to follow the state after it.
   */
  default boolean onlyObserves(S before, C call, R result, S after) {
    return false;
  }

  /**
   * Returns the kind of an open call. Calls of equal kinds are interchangeable: no result tells
   * which of them took effect.
   */
  default Object kind(C call) {
    return call;
  }

  /**
   * Returns whether the call can have this result in this state or after other calls. A wrong
   * {@code true} costs time; a wrong {@code false} makes the verdict wrong.
   *
   * @param callsAtMost the largest number of other calls that can come before the call
   */
  default boolean reachable(S state, C call, R result, int callsAtMost) {
    return true;
  }
}
