package io.raftkv.application.backup.port;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Observes scheduled backups, for metrics and the log. The methods run on the thread of the
 * backups, and must not throw.
 */
public interface BackupObserver {
  /**
   * Notes which backups the backup store holds.
   *
   * @param newest the time of this store's newest backup; empty if there is none, or if a wrong
   *     clock has dated all of them ahead
   * @param count the number of this store's backups
   */
  void found(Optional<Instant> newest, int count);

  /** Notes that so many more bytes of the current backup were written. */
  void advanced(long bytes);

  /** Notes that a backup was stored, and verified afterwards. */
  void kept(String name, long bytes, Duration took);

  /** Notes how many older backups were removed after a new one. */
  void removed(int count);

  /**
   * Notes how many older backups hold more than the newest one, and were left alone. In that case
   * the store was created anew, went back to an earlier state, or shares its name with another
   * store.
   */
  void spared(int count);

  /**
   * Notes that a listing has shown backups of two histories.
   *
   * @param message the cause, and what to do
   */
  default void forked(String message) {}

  /**
   * Notes that no backup was taken. No backup was removed, and the next attempt follows.
   *
   * @param why the reason in a few words
   */
  void refused(String why);

  /**
   * Notes an error of the backup store. Either the new backup was not stored, the store could not
   * be listed, or older backups could not be removed.
   */
  void failed(IOException error);
}
