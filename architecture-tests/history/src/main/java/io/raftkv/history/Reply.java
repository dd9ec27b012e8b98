package io.raftkv.history;

import org.jspecify.annotations.Nullable;

/**
 * The reply to a call on one key. Not every interface states all numbers: any of them may be {@link
 * #NOT_STATED} and is then not checked. The text of a reply is its form in {@link HistoryText}.
 */
public sealed interface Reply {
  /** The value of a number that the reply did not contain. */
  long NOT_STATED = -1;

  /**
   * A put was applied.
   *
   * @param version the number of writes since the key was created
   * @param revision the store's revision that the put created
   */
  record Written(long version, long revision) implements Reply {
    @Override
    public String toString() {
      return "written"
          + TokenEscaper.stated("version", version)
          + TokenEscaper.stated("revision", revision);
    }
  }

  /**
   * A delete was applied.
   *
   * @param existed whether the key had a value, or null if the reply does not tell
   * @param revision the store's revision after the delete
   */
  record Deleted(@Nullable Boolean existed, long revision) implements Reply {
    /** Returns whether the delete is known to have created its revision. */
    boolean madeRevision() {
      return Boolean.TRUE.equals(existed) && revision != NOT_STATED;
    }

    @Override
    public String toString() {
      String what = existed == null ? "" : existed ? " existed" : " nothing";
      return "deleted" + what + TokenEscaper.stated("revision", revision);
    }
  }

  /**
   * The precondition did not hold, and nothing was changed.
   *
   * @param currentVersion the key's version, or 0 if the key is absent
   * @param currentRevision the revision of the key's last write, or 0 if the key is absent
   */
  record Failed(long currentVersion, long currentRevision) implements Reply {
    @Override
    public String toString() {
      return "failed"
          + TokenEscaper.stated("version", currentVersion)
          + TokenEscaper.stated("revision", currentRevision);
    }
  }

  /**
   * The key has a value.
   *
   * @param version the number of writes since the key was created
   * @param revision the revision of the key's last write
   * @param storeRevision the store's revision at which the key was read
   */
  record Found(String value, long version, long revision, long storeRevision) implements Reply {
    @Override
    public String toString() {
      return "found "
          + TokenEscaper.encode(value)
          + TokenEscaper.stated("version", version)
          + TokenEscaper.stated("revision", revision)
          + TokenEscaper.stated("store", storeRevision);
    }
  }

  /**
   * The key has no value.
   *
   * @param storeRevision the store's revision at which the key was read
   */
  record Absent(long storeRevision) implements Reply {
    @Override
    public String toString() {
      return "absent" + TokenEscaper.stated("store", storeRevision);
    }
  }
}
