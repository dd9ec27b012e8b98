package io.raftkv.application.plan;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state that some keys are to get, at one page of its plan. Undo, revert, import, copy and
 * rename differ only in this. For one request: it is created from a {@link Cursor}.
 */
public interface Target {
  /** The way in which a plan deals with a key that it cannot write. */
  enum Mode {
    /** The key is skipped, and the others are written. */
    EACH_KEY,
    /**
     * The key is skipped if the plan knows why. Otherwise its step fails, and no later one runs.
     */
    ATOMIC_STEPS,
    /** The plan is refused if it knows why. Otherwise as {@link #ATOMIC_STEPS}. */
    ALL_KEYS
  }

  /**
   * Compares the next keys with the present. Call this once, and before the other methods.
   *
   * @return the keys in the order of their writes. Those of an inner list stay in one step
   */
  CompletableFuture<List<List<Difference>>> compare(Reads reads, KeyRules rules);

  Mode mode();

  /** Returns whether a step must fail if one of the unchanged keys before it has changed. */
  default boolean reliesOnUnchanged() {
    return true;
  }

  /** Returns whether the job may have keys that the caller cannot see. */
  default boolean isPartlyReadable() {
    return false;
  }

  /** Returns whether further pages follow. */
  boolean hasMore();

  /** Adds the place of the next page. */
  void save(Cursor next);

  /** Returns why the plan must not be written; null if nothing is known against it. */
  default @Nullable PlanRefusal refusal() {
    return null;
  }
}
