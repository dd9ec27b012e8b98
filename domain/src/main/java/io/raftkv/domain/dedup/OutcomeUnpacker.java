package io.raftkv.domain.dedup;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads what an {@link OutcomePacker} has written. Not thread-safe. */
final class OutcomeUnpacker {
  private final byte[] packed;
  private int position;

  OutcomeUnpacker(byte[] packed) {
    this(packed, 0);
  }

  OutcomeUnpacker(byte[] packed, int position) {
    this.packed = packed;
    this.position = position;
  }

  boolean hasMore() {
    return position < packed.length;
  }

  int position() {
    return position;
  }

  long number() {
    long value = 0;
    int shift = 0;
    byte next = packed[position++];
    while (next < 0) {
      value |= (next & 0x7FL) << shift;
      shift += 7;
      next = packed[position++];
    }
    return value | (long) next << shift;
  }

  long fixed() {
    position += Long.BYTES;
    return ByteBuffer.wrap(packed).getLong(position - Long.BYTES);
  }

  ClientSession.Completed request(long sequence) {
    long fingerprint = RequestId.NO_FINGERPRINT;
    if (packed[position] == OutcomePacker.FINGERPRINT) {
      position++;
      fingerprint = fixed();
    }
    return new ClientSession.Completed(sequence, fingerprint, outcome());
  }

  private Outcome outcome() {
    byte tag = packed[position++];
    return switch (tag) {
      case OutcomePacker.WRITTEN -> new Outcome.Written(number(), number());
      case OutcomePacker.DELETED -> new Outcome.Deleted(number(), true);
      case OutcomePacker.DELETED_NOTHING -> new Outcome.Deleted(number(), false);
      case OutcomePacker.BATCH_APPLIED -> {
        long revision = number();
        yield new Outcome.BatchApplied(revision, numbers());
      }
      case OutcomePacker.TXN_SUCCEEDED -> new Outcome.TxnApplied(number(), true, effects());
      case OutcomePacker.TXN_FAILED -> new Outcome.TxnApplied(number(), false, effects());
      case OutcomePacker.DEADLINE_SET -> new Outcome.DeadlineSet(number());
      case OutcomePacker.PRECONDITION_FAILED ->
          new Outcome.PreconditionFailed((int) number(), number(), number());
      case OutcomePacker.KEY_NOT_FOUND -> new Outcome.KeyNotFound();
      case OutcomePacker.RANGE_DELETED -> new Outcome.RangeDeleted(number(), number(), null);
      case OutcomePacker.TOO_MANY_KEYS -> new Outcome.TooManyKeys();
      case OutcomePacker.ORDERED_TXN_APPLIED -> {
        long revision = number();
        List<Boolean> path = new ArrayList<>();
        for (long left = number(); left > 0; left--) {
          path.add(packed[position++] != 0);
        }
        yield new Outcome.OrderedTxnApplied(revision, path, numbers());
      }
      default -> throw new IllegalStateException("unknown tag " + tag);
    };
  }

  private List<Long> numbers() {
    int count = (int) number();
    List<Long> numbers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      numbers.add(number());
    }
    return numbers;
  }

  private List<Outcome.Effect> effects() {
    int count = (int) number();
    List<Outcome.Effect> effects = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      effects.add(new Outcome.Effect(number(), packed[position++] != 0));
    }
    return effects;
  }
}
