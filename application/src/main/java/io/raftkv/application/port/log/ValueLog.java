package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The files that take a group's large values after the log has made them durable. They are written
 * in the background, and synced before a snapshot refers to them.
 */
public interface ValueLog extends ValueStore, BlockStore.Source {
  /** The value log of a node that leaves all values in the heap. */
  ValueLog NONE = () -> null;

  /**
   * Returns why no further values can be written now, or null if they can. Any thread may call
   * this; it does not block.
   */
  @Nullable Refusal unavailableReason();

  /** Returns whether the rest of the disk is reserved for deletions. Does not block. */
  default boolean isDiskLow() {
    return false;
  }

  /**
   * Returns how many bytes should be freed, so that writes resume, or do not stop soon. Does not
   * block.
   */
  default long diskShortage() {
    return isDiskLow() ? Long.MAX_VALUE : 0;
  }

  /**
   * Marks all present files. The next snapshots rewrite those that have any garbage, a few each
   * time. Blocks.
   */
  default void markFiles() throws IOException {}

  /** Returns the number of marked files that may still have garbage. */
  default int markedFiles() {
    return 0;
  }

  /**
   * Returns the number of files from before the last {@link #markFiles} that are still on disk with
   * their garbage. A file stays while it has a damaged value or a reader.
   */
  default int unerasedFiles() {
    return 0;
  }

  /** Lets snapshots rewrite only the files that are mostly garbage again. */
  default void unmarkFiles() {}

  /**
   * Sets the state that has these values, and where damaged ones are replaced from.
   *
   * @param replaceSnapshots replaces all snapshots by new ones, and says whether that worked;
   *     blocks
   */
  default void repairFrom(
      ValueReplicas replicas, StateMachine state, BooleanSupplier replaceSnapshots) {}
}
