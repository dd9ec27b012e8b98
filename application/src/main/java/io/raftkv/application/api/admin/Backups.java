package io.raftkv.application.api.admin;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The backups that a node stores in the backup store of {@code backup.to}. Thread-safe; never
 * blocks.
 */
public interface Backups {
  /** The backups of a node without {@code backup.to}. */
  Backups NONE =
      new Backups() {
        @Override
        public State state() {
          return new State("", null, null);
        }

        @Override
        public CompletableFuture<State> takeNow() {
          return CompletableFuture.completedFuture(state());
        }
      };

  /** A backup in the backup store. */
  record Stored(String name, long takenAtMillis) {}

  /**
   * The result of the node's last listing of the backup store, or of its last backup.
   *
   * @param location the folder or bucket; empty if the node takes no backups
   * @param newest the newest backup of this store; null if none is known
   * @param failure why the listing or the backup failed; null if it succeeded
   * @param continuous null if {@code backup.continuous} is off
   */
  record State(
      String location,
      @Nullable Stored newest,
      @Nullable String failure,
      @Nullable Continuous continuous) {
    public State(String location, @Nullable Stored newest, @Nullable String failure) {
      this(location, newest, failure, null);
    }

    /** Returns the same state with that of the continuous backup. */
    public State with(Continuous progress) {
      return new State(location, newest, failure, progress);
    }
  }

  /**
   * The progress of the continuous backup.
   *
   * @param isWriter whether this node writes it; the other nodes know nothing about it
   * @param completeMillis a time such that all writes acknowledged before it are stored; 0 if none
   *     is known
   * @param lagMillis the age of that time; without one, how long this writer has known none
   * @param failure why the backup falls behind; null if it does not
   */
  record Continuous(
      boolean isWriter, long completeMillis, long lagMillis, @Nullable String failure) {}

  /** Returns what the node last saw. */
  State state();

  /**
   * Takes a backup that begins after this call, even if none is due. Concurrent calls may share one
   * backup. Without a failure in the result, its newest backup is the new one.
   */
  CompletableFuture<State> takeNow();
}
