package io.raftkv.history;

import static io.raftkv.history.Reply.NOT_STATED;

import io.raftkv.domain.command.Precondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a RaftKV key, as far as clients can tell. The revision that created the key is left
 * out, because no reply on a single key contains it.
 *
 * @param value the value, or null if the key is absent
 * @param version the number of writes since the key was created, or 0 if the key is absent
 * @param revision the revision of the last write, or 0 if the key is absent; if not {@code exact},
 *     the smallest possible revision
 * @param exact whether {@code revision} is known exactly
 * @param storeRevision the revision that the store is known to have reached
 * @param unseen whether an open call wrote last, and no reply has shown its effect
 * @param reads the number of reads since the value was written
 */
public record KeyState(
    @Nullable String value,
    long version,
    long revision,
    boolean exact,
    long storeRevision,
    boolean unseen,
    int reads) {
  static final KeyState NEVER_WRITTEN = new KeyState(null, 0, 0, true, 0, false, 0);

  boolean isPresent() {
    return value != null;
  }

  boolean mayHold(Precondition precondition) {
    return switch (precondition) {
      case Precondition.None _ -> true;
      case Precondition.Exists _ -> isPresent();
      case Precondition.Absent _ -> !isPresent();
      case Precondition.VersionIs(long wanted) -> isPresent() && version == wanted;
      case Precondition.RevisionIn(List<Long> revisions) ->
          isPresent()
              && (exact
                  ? revisions.contains(revision)
                  : revisions.stream().anyMatch(wanted -> wanted >= revision));
    };
  }

  boolean mayFail(Precondition precondition) {
    return !mayHold(precondition) || (!exact && precondition instanceof Precondition.RevisionIn);
  }

  /** Returns the state after a put, or null if the store has already passed the put's revision. */
  @Nullable KeyState put(String newValue, long at, boolean open) {
    if (at == NOT_STATED) {
      long next = storeRevision + 1;
      return new KeyState(newValue, version + 1, next, false, next, open, 0);
    }
    return at <= storeRevision ? null : new KeyState(newValue, version + 1, at, true, at, open, 0);
  }

  /**
   * Returns the state after a delete of a present key, or null if the store has passed its
   * revision.
   */
  @Nullable KeyState deleted(long at, boolean open) {
    if (at != NOT_STATED && at <= storeRevision) {
      return null;
    }
    return new KeyState(null, 0, 0, true, at == NOT_STATED ? storeRevision + 1 : at, open, 0);
  }

  /** Returns the state after a reply showed the key's version and revision; null if they differ. */
  @Nullable KeyState shown(long shownVersion, long shownRevision) {
    if (shownVersion != NOT_STATED && shownVersion != version) {
      return null;
    }
    if (shownRevision == NOT_STATED) {
      return new KeyState(value, version, revision, exact, storeRevision, false, reads);
    }
    if (exact ? shownRevision != revision : shownRevision < revision) {
      return null;
    }
    long reached = Math.max(storeRevision, shownRevision);
    return new KeyState(value, version, shownRevision, true, reached, false, reads);
  }

  /** Returns the state after one more read of the value. */
  KeyState read() {
    return new KeyState(value, version, revision, exact, storeRevision, unseen, reads + 1);
  }

  /**
   * Returns the state after a reply showed the store's revision; null if the store has passed it.
   */
  @Nullable KeyState shownAt(long shownStoreRevision) {
    if (shownStoreRevision == NOT_STATED) {
      return this;
    }
    return shownStoreRevision < storeRevision
        ? null
        : new KeyState(value, version, revision, exact, shownStoreRevision, unseen, reads);
  }

  /** Returns whether the two states differ only in {@code unseen} and {@code reads}. */
  boolean differsOnlyInReads(KeyState before) {
    return equals(
        new KeyState(
            before.value,
            before.version,
            before.revision,
            before.exact,
            before.storeRevision,
            unseen,
            reads));
  }

  /** Returns whether the key's last write can have this revision, now or later. */
  boolean mayShow(long wanted) {
    if (wanted == NOT_STATED || wanted == 0 || wanted > storeRevision) {
      return true;
    }
    return isPresent() && (exact ? wanted == revision : wanted >= revision);
  }

  /** Returns the smallest number of calls that bring the key to this version. */
  long callsUntil(long wantedVersion) {
    if (wantedVersion == NOT_STATED || wantedVersion == version) {
      return 0;
    }
    if (wantedVersion > version) {
      return wantedVersion - version;
    }
    return 1 + wantedVersion; // the key must be deleted first
  }

  /** Returns the state as text for people. */
  @Override
  public String toString() {
    String store = "store at " + storeRevision + " or later";
    return value == null
        ? "absent, " + store
        : "value %s, version %s, revision %s%s, %s"
            .formatted(
                TokenEscaper.encode(value), version, revision, exact ? "" : " or later", store);
  }
}
