package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.TransferredKey;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key, linked to the version before it. Immutable except for that link, which is
 * cut to drop history. A reader that already holds an older version can continue to read it.
 */
public sealed class VersionedValue {
  /** The deadline of a key whose lease has ended while the group did not serve the key. */
  public static final long LEASE_ENDED_MILLIS = 1;

  /** The largest value that is hashed again when it is replaced, or when its leaf splits. */
  private static final int REHASHED_BYTES_MAX = 2048;

  /** A {@link StoredValue}, or the bare array of any other value; null for a tombstone. */
  private final @Nullable Object value;

  private final long version;
  private final long createRevision;
  private final long modRevision;

  // Only the apply thread cuts this link, and readers deliberately race with it. They see either
  // the older versions or the end of the list; KeySpace.floor() tells them whether versions are
  // missing. The link is read with acquire and cut with release, so a reader that sees the cut also
  // sees the floor that was set before. The constructor's plain write is published by the tree.
  private @Nullable VersionedValue previous;

  private static final VarHandle PREVIOUS = previousHandle();

  private static VarHandle previousHandle() {
    try {
      return MethodHandles.lookup()
          .findVarHandle(VersionedValue.class, "previous", VersionedValue.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  VersionedValue(
      @Nullable Value value,
      long version,
      long createRevision,
      long modRevision,
      @Nullable VersionedValue previous) {
    this.value = value == null || value instanceof StoredValue ? value : value.unsafeArray();
    this.version = version;
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.previous = previous;
  }

  /** Creates a version that may be attached to a lease. */
  public static VersionedValue of(
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease,
      @Nullable VersionedValue previous) {
    if (value instanceof StoredValue) {
      return new Stored(
          value, version, createRevision, modRevision, deadlineMillis, lease, previous);
    }
    return lease == Command.NO_LEASE
            && deadlineMillis == Command.NO_DEADLINE
            && value.size() <= REHASHED_BYTES_MAX
        ? new VersionedValue(value, version, createRevision, modRevision, previous)
        : new Extended(
            value, version, createRevision, modRevision, deadlineMillis, lease, previous);
  }

  /**
   * A version that may have a deadline, a lease or a large value. It remembers its part of the
   * state hash. All other keys save the 32 bytes.
   */
  public static sealed class Extended extends VersionedValue {
    private final long deadlineMillis;
    private final long lease;

    // Written before the tree publishes the version. Two numbers take less memory than an object.
    private long digestHigh;
    private long digestLow;

    Extended(
        Value value,
        long version,
        long createRevision,
        long modRevision,
        long deadlineMillis,
        long lease,
        @Nullable VersionedValue previous) {
      super(value, version, createRevision, modRevision, previous);
      this.deadlineMillis = deadlineMillis;
      this.lease = lease;
    }

    @Override
    public long deadlineMillis() {
      return deadlineMillis;
    }

    @Override
    public long lease() {
      return lease;
    }

    /** Returns whether the digest of the key with this version is known. */
    public boolean hasDigest() {
      return digestHigh != 0 || digestLow != 0;
    }

    public long digestHigh() {
      return digestHigh;
    }

    public long digestLow() {
      return digestLow;
    }

    /** Sets the digest, before other threads can see the version. */
    public void digest(long high, long low) {
      digestHigh = high;
      digestLow = low;
    }
  }

  /**
   * A version with a {@link StoredValue}. Because of its digest, neither its removal nor a start
   * reads the value.
   */
  public static final class Stored extends Extended {
    private Stored(
        Value value,
        long version,
        long createRevision,
        long modRevision,
        long deadlineMillis,
        long lease,
        @Nullable VersionedValue previous) {
      super(value, version, createRevision, modRevision, deadlineMillis, lease, previous);
    }

    @Override
    public StoredValue value() {
      return (StoredValue) super.value();
    }
  }

  /**
   * Creates a version from what another node has sent. It has no version before it.
   *
   * @param value null for a tombstone
   */
  public static VersionedValue copy(
      @Nullable Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    return value == null
        ? tombstone(modRevision, null)
        : of(value, version, createRevision, modRevision, deadlineMillis, lease, null);
  }

  public static VersionedValue tombstone(long revision, @Nullable VersionedValue previous) {
    return new VersionedValue(null, 0, 0, revision, previous);
  }

  /** Returns the value. Fails for a tombstone, which has none. */
  public Value value() {
    if (value == null) {
      throw new IllegalStateException("a deleted key has no value, at revision " + modRevision);
    }
    return value instanceof byte[] bytes ? Value.wrap(bytes) : (StoredValue) value;
  }

  /** Returns whether this version marks the key as deleted. */
  public boolean isTombstone() {
    return value == null;
  }

  /** Returns the number of writes since the key was created; 0 for a tombstone. */
  public long version() {
    return version;
  }

  /** Returns the revision that created the key; 0 for a tombstone. */
  public long createRevision() {
    return createRevision;
  }

  /** Returns the revision that created this version. */
  public long modRevision() {
    return modRevision;
  }

  /** Returns when the key expires, in ms since the epoch, or {@link Command#NO_DEADLINE}. */
  public long deadlineMillis() {
    return Command.NO_DEADLINE;
  }

  public boolean hasDeadline() {
    return deadlineMillis() != Command.NO_DEADLINE;
  }

  /** Returns the lease to which the key is attached, or {@link Command#NO_LEASE}. */
  public long lease() {
    return Command.NO_LEASE;
  }

  /** Returns the newest version at the revision, or null if it never existed or was dropped. */
  public @Nullable VersionedValue at(long revision) {
    VersionedValue candidate = this;
    while (candidate != null && candidate.modRevision > revision) {
      candidate = candidate.previous();
    }
    return candidate;
  }

  /** Returns the memory of an older version's value, unless this version shares that value. */
  long bytesReplacedOf(@Nullable VersionedValue older) {
    return older == null || older.isTombstone() || sharesValueWith(older)
        ? 0
        : MemoryEstimate.inHistory(older.value());
  }

  /** Returns whether both versions hold one copy of a value. Reads no bytes. */
  @SuppressWarnings("ReferenceEquality") // an equal value takes memory of its own
  public boolean sharesValueWith(VersionedValue other) {
    return value != null && value == other.value;
  }

  public @Nullable VersionedValue previous() {
    return (VersionedValue) PREVIOUS.getAcquire(this);
  }

  /** Returns this version with another value, and without the versions before it. */
  public VersionedValue with(Value other) {
    return of(other, version, createRevision, modRevision, deadlineMillis(), lease(), null);
  }

  /** Links an older version from a snapshot, before other threads can see this one. */
  void extendHistory(VersionedValue older) {
    previous = older;
  }

  void cutHistory() {
    PREVIOUS.setRelease(this, null);
  }

  /** Returns this version as it moves to another group. It must not be a tombstone. */
  public TransferredKey.Content content() {
    return contentWith(value().inMemory());
  }

  /** Returns the numbers of this version with the given value. Reads no bytes. */
  public TransferredKey.Content contentWith(Value other) {
    return new TransferredKey.Content(
        other, version(), createRevision(), modRevision(), deadlineMillis(), lease());
  }
}
