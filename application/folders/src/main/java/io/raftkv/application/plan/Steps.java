package io.raftkv.application.plan;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.LockKeys;
import java.util.List;

/** Divides the keys of a plan into steps, each of which is one request and one revision. */
public final class Steps {
  /** The most writes of an atomic step, and the most unchanged keys that are its conditions. */
  public static final int ATOMIC_KEYS_MAX = 1_000;

  /** The most bytes of keys and values in an atomic step, unless it has only one key. */
  public static final int ATOMIC_BYTES_MAX = 1 << 20;

  /** The part of a command that is kept for the conditions on unchanged keys. */
  private static final int KEPT_BYTES_MAX = 128 << 10;

  /** The size of a write, a condition or a branch in a command, without keys and values. */
  private static final int PART_BYTES = 48;

  private final WriteLimits limits;
  private long number;
  private long writes;
  private long bytes;
  private long commandBytes;
  private long kept;
  private long keptBytes;

  Steps(Cursor from, WriteLimits limits) {
    this.limits = limits;
    number = Math.max(1, from.number());
    writes = from.number();
    bytes = from.number();
    commandBytes = from.number();
    kept = from.number();
    keptBytes = from.number();
  }

  void save(Cursor next) {
    next.add(number, writes, bytes, commandBytes, kept, keptBytes);
  }

  /** Returns the number of the open step, from 1. */
  long number() {
    return number;
  }

  /** Returns the number of steps that write. */
  long count() {
    return writes == 0 ? 0 : number;
  }

  /** Adds keys that stay in one step. Returns whether they have begun a new one. */
  boolean add(List<Difference> together, boolean isAtomic) {
    long moreBytes = 0;
    long moreCommandBytes = 0;
    for (Difference each : together) {
      moreBytes += each.key().size() + Difference.sizeOf(each.wanted());
      long conditions = LockKeys.leaseNamedBy(each.key()) == Command.NO_LEASE ? 1 : 2;
      long ofWrite =
          each.wanted() == null
              ? partBytes(each)
              : PART_BYTES + keyBytes(each) + Difference.sizeOf(each.wanted());
      moreCommandBytes += (isAtomic ? 0 : PART_BYTES) + conditions * partBytes(each) + ofWrite;
    }
    boolean isFull =
        writes + together.size() > (isAtomic ? ATOMIC_KEYS_MAX : Reads.KEYS_MAX)
            || bytes + moreBytes > (isAtomic ? ATOMIC_BYTES_MAX : Reads.BYTES_MAX)
            || commandBytes + moreCommandBytes > limits.commandBytes() - KEPT_BYTES_MAX;
    boolean begins = isFull && writes > 0;
    if (begins) {
      number++;
      writes = bytes = commandBytes = kept = keptBytes = 0;
    }
    writes += together.size();
    bytes += moreBytes;
    commandBytes += moreCommandBytes;
    return begins;
  }

  /** Makes an unchanged key a condition of the open step. Returns false if that has no room. */
  boolean addKept(Difference unchanged) {
    long more = partBytes(unchanged);
    if (kept == ATOMIC_KEYS_MAX || keptBytes + more > KEPT_BYTES_MAX) {
      return false;
    }
    kept++;
    keptBytes += more;
    return true;
  }

  private long keyBytes(Difference each) {
    return (long) limits.rootBytes() + each.key().size();
  }

  /** Returns the size of a condition or a deletion. Each has the key as both bounds of a range. */
  private long partBytes(Difference each) {
    return PART_BYTES + 2 * keyBytes(each);
  }
}
