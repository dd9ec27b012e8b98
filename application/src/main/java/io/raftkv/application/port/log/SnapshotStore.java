package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.snapshot.StateLoader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a node that keeps its log elsewhere. They are written while writes continue. The
 * newest two are kept, and the newest one is loaded at a start.
 *
 * <p>Call {@link #open} first, and only once. Call {@link #applied} and {@link #request} on the
 * apply thread, and the other methods on any thread.
 */
public interface SnapshotStore {
  /** The result of opening the snapshots. */
  sealed interface Opened {
    /**
     * The newest intact snapshot has been loaded.
     *
     * @param view the view of the loaded state; null if there is no snapshot
     */
    record Loaded(@Nullable AppliedState view) implements Opened {}

    /**
     * The snapshots cannot be used, and nothing was changed. The reason says in one line why, and
     * what to do.
     */
    record Refused(String reason) implements Opened {}
  }

  /** Learns when a snapshot has become durable. The method runs on a thread of the store. */
  @FunctionalInterface
  interface Listener {
    /**
     * Notes that no kept snapshot needs the log entries up to {@code oldest}, so the log may drop
     * them.
     *
     * @param oldest the last entry in the older of the two snapshots; -1 while there is only one
     */
    void taken(long oldest);
  }

  /**
   * Locks the data folder against other processes, and loads the newest intact snapshot into the
   * state.
   *
   * @param log the log from which the state gets the history before the snapshot
   */
  Opened open(ReplicatedState state, LogPrefix log, Listener listener) throws IOException;

  /** Lets {@link #open} accept missing value files, since other members have their values. */
  default void allowMissingValues() {}

  /**
   * A snapshot that {@link #open} could not load.
   *
   * @param index the last entry in the snapshot
   */
  record Skipped(long index, String reason) {}

  /** Returns the snapshots that are newer than the loaded one, the newest first. */
  default List<Skipped> skipped() {
    return List.of();
  }

  /**
   * Sets the skipped snapshots aside, and removes leftovers. Call this once the start can no longer
   * be refused. Without this call, {@link #close} leaves the folder as {@link #open} found it.
   */
  default void confirmStart() throws IOException {}

  /**
   * Notes that so many writes were applied, which take so many bytes in the log. The store may take
   * a snapshot then.
   */
  void applied(long writes, long logBytes);

  /** Takes a snapshot of everything that was applied. */
  void request(CompletableFuture<SnapshotReply> reply);

  /** Returns the view of the newest durable snapshot, or null if there is none. */
  @Nullable AppliedState newest();

  /** Returns the last entry in the older snapshot, as {@link Listener#taken} reports it. */
  long oldest();

  /** Works as {@link ValueLog#unavailableReason}, for the value files of these snapshots. */
  default @Nullable Refusal valuesUnavailableReason() {
    return null;
  }

  /**
   * Returns the size of the value files in use, from which {@link #read} takes values and history.
   */
  default long valueFileBytes() {
    return 0;
  }

  /**
   * Opens the newest snapshot, to be sent elsewhere. The stream stays readable when newer snapshots
   * replace this one.
   *
   * @param withHistory whether the receiver wants the history, if the snapshot has it
   * @throws java.io.FileNotFoundException if there is no snapshot
   */
  InputStream read(boolean withHistory) throws IOException;

  /** Opens the newest snapshot without its history. */
  default InputStream read() throws IOException {
    return read(false);
  }

  /**
   * Stores a snapshot from elsewhere. The snapshot is verified while it is written to a temporary
   * file, and then gets its name, durably. The state does not change. Blocks.
   *
   * @throws MalformedBytesException if the snapshot is damaged or incomplete; the temporary file is
   *     removed
   */
  AppliedState adopt(InputStream from) throws IOException, MalformedBytesException;

  /**
   * Loads the newest snapshot, to be installed. Blocks.
   *
   * @throws MalformedBytesException if the snapshot is damaged
   */
  AppliedState load(StateLoader into) throws IOException, MalformedBytesException;

  /** Releases the data folder. Blocks. Idempotent. */
  void close() throws IOException;
}
