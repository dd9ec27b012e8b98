package io.raftkv.application.backup.port;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.snapshot.StateSink;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The other site: its cluster, or its continuous backup. The messages of exceptions are for
 * operators. Thread-safe; every method blocks, with a timeout.
 */
public interface ChangeSource {
  /** An open backup, after which the change log continues. */
  interface Backup extends Closeable {
    long storeId();

    ChangePosition position();

    /** Returns a time such that the backup has every write that was acknowledged before it. */
    long completeMillis();

    /**
     * Passes the state to the sink, once. Fails if the backup is damaged. The sink's exceptions
     * pass through.
     */
    void load(StateSink sink) throws IOException;
  }

  /** The result of a request to demote the other site. */
  enum Demotion {
    DONE,
    /** The other site is a standby, is another store, or has another successor. */
    REJECTED,
    /** This source has no connection to the cluster. */
    IMPOSSIBLE
  }

  /**
   * Opens the newest backup. The caller closes it.
   *
   * @param storeId the store whose backup is wanted; 0 if the source must have only one
   */
  Backup base(long storeId) throws IOException;

  /**
   * Works as {@link ChangeLog#read}. A batch is {@code FINAL} only if the source knows nothing
   * later.
   */
  ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException;

  /** Returns whether the changes can still be read after the other site's cluster is lost. */
  default boolean isArchive() {
    return false;
  }

  /** Returns the connection to the cluster, if this is an archive that has one; otherwise null. */
  default @Nullable ChangeSource cluster() {
    return null;
  }

  /** Calls {@code Standby.demote} at the other site. */
  Demotion demote(long storeId, long successor) throws IOException;

  /**
   * Returns whether that store is known to give an admin's rights to callers without credentials.
   */
  default boolean admitsAnybody(long storeId) throws IOException {
    return false;
  }

  /**
   * Returns the other site's report; null if nothing runs or is stored there.
   *
   * @param ownId this store, whose own backups do not count
   * @throws IOException if a site may be there, but gives no report
   */
  default @Nullable SiteReport report(long ownId) throws IOException {
    return null;
  }
}
