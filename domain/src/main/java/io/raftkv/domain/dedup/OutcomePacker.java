package io.raftkv.domain.dedup;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Packs the outcomes in the {@link ClientTable} into few bytes: a number takes one byte for each
 * seven bits. Only memory has this format; the disk and the network have another one. {@link
 * OutcomeUnpacker} reads it. Not thread-safe.
 */
final class OutcomePacker {
  static final byte WRITTEN = 1;
  static final byte DELETED = 2;
  static final byte DELETED_NOTHING = 3;
  static final byte BATCH_APPLIED = 4;
  static final byte DEADLINE_SET = 5;
  static final byte PRECONDITION_FAILED = 6;
  static final byte KEY_NOT_FOUND = 7;
  static final byte TXN_SUCCEEDED = 8;
  static final byte TXN_FAILED = 9;
  static final byte RANGE_DELETED = 24;
  static final byte TOO_MANY_KEYS = 25;
  static final byte ORDERED_TXN_APPLIED = 26;

  /** Stands before an outcome, with the request's fingerprint behind it. */
  static final byte FINGERPRINT = 64;

  private byte[] out = new byte[64];
  private int size;

  /** Writes a number. A negative one takes ten bytes. */
  void number(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      write((int) (rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    write((int) rest);
  }

  /** Writes a random number, in eight bytes. */
  void fixed(long value) {
    makeRoom(Long.BYTES);
    ByteBuffer.wrap(out).putLong(size, value);
    size += Long.BYTES;
  }

  /** Writes a request without its sequence number. */
  void request(ClientSession.Completed request) {
    if (request.fingerprint() != RequestId.NO_FINGERPRINT) {
      write(FINGERPRINT);
      fixed(request.fingerprint());
    }
    outcome(request.outcome());
  }

  private void outcome(Outcome outcome) {
    if (!(outcome instanceof Outcome.Remembered remembered)) {
      throw new IllegalArgumentException("clients never retry a command with this outcome");
    }
    switch (remembered) {
      case Outcome.Written(long revision, long version) -> {
        tagged(WRITTEN, revision);
        number(version);
      }
      case Outcome.Deleted(long revision, boolean existed) ->
          tagged(existed ? DELETED : DELETED_NOTHING, revision);
      case Outcome.BatchApplied(long revision, List<Long> versions) -> {
        tagged(BATCH_APPLIED, revision);
        number(versions.size());
        versions.forEach(this::number);
      }
      case Outcome.TxnApplied(long revision, boolean succeeded, List<Outcome.Effect> effects) -> {
        tagged(succeeded ? TXN_SUCCEEDED : TXN_FAILED, revision);
        number(effects.size());
        for (Outcome.Effect effect : effects) {
          number(effect.version());
          write(effect.existed() ? 1 : 0);
        }
      }
      case Outcome.DeadlineSet(long revision) -> tagged(DEADLINE_SET, revision);
      case Outcome.PreconditionFailed(int change, long version, long revision) -> {
        tagged(PRECONDITION_FAILED, change);
        number(version);
        number(revision);
      }
      case Outcome.KeyNotFound _ -> write(KEY_NOT_FOUND);
      case Outcome.RangeDeleted(long revision, long keys, _) -> {
        tagged(RANGE_DELETED, revision); // only the last outcome is kept, which leaves no key
        number(keys);
      }
      case Outcome.TooManyKeys _ -> write(TOO_MANY_KEYS);
      case Outcome.OrderedTxnApplied(long revision, List<Boolean> path, List<Long> effects) -> {
        tagged(ORDERED_TXN_APPLIED, revision);
        number(path.size());
        path.forEach(held -> write(held ? 1 : 0));
        number(effects.size());
        effects.forEach(this::number);
      }
    }
  }

  private void tagged(byte tag, long first) {
    write(tag);
    number(first);
  }

  /** Writes what was packed before, from this position on. */
  void copy(byte[] packed, int from) {
    makeRoom(packed.length - from);
    System.arraycopy(packed, from, out, size, packed.length - from);
    size += packed.length - from;
  }

  byte[] bytes() {
    return Arrays.copyOf(out, size);
  }

  private void write(int one) {
    makeRoom(1);
    out[size++] = (byte) one;
  }

  private void makeRoom(int bytes) {
    if (out.length - size < bytes) {
      out = Arrays.copyOf(out, Math.max(2 * out.length, size + bytes));
    }
  }
}
