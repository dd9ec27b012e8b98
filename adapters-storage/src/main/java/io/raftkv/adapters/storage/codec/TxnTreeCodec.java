package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.command.TxnTree.Lifetime;
import io.raftkv.domain.command.TxnTree.Step;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the branches of an ordered transaction. The package description specifies the
 * format.
 */
final class TxnTreeCodec {
  private static final byte PUT = 1;
  private static final byte REWRITE = 2;
  private static final byte DELETE = 3;
  private static final byte NESTED = 4;
  private static final int NEW_VALUE = 1;
  private static final int NEW_LIFETIME = 2;

  private TxnTreeCodec() {}

  /** Reads the put at the buffer's position. */
  @FunctionalInterface
  interface Puts {
    Command.Put next() throws MalformedBatchException;
  }

  static int size(TxnTree branches) {
    int size =
        SequenceCodec.size(
            branches.conditions(),
            condition ->
                RangeCodec.size(condition.range()) + ComparisonCodec.testSize(condition.operand()));
    return Math.addExact(size, Math.addExact(size(branches.then()), size(branches.otherwise())));
  }

  private static int size(List<Step> steps) {
    return SequenceCodec.size(
        steps,
        step ->
            1
                + switch (step) {
                  case Write.Put(Command.Put put) -> BatchEncoder.size(put);
                  case Write.Rewrite(Key key, Value value, Lifetime lifetime) ->
                      KeyCodec.size(key)
                          + 1
                          + (value == null ? 0 : 4 + value.size())
                          + (lifetime == null ? 0 : 16);
                  case Write.Delete(KeyRange range) -> RangeCodec.size(range);
                  case Step.Nested(TxnTree branches) -> size(branches);
                });
  }

  static void encode(TxnTree branches, ByteBuffer out) {
    out.putInt(branches.conditions().size());
    for (Condition condition : branches.conditions()) {
      RangeCodec.encode(condition.range(), out);
      ComparisonCodec.encodeTest(condition.relation(), condition.operand(), out);
    }
    encode(branches.then(), out);
    encode(branches.otherwise(), out);
  }

  private static void encode(List<Step> steps, ByteBuffer out) {
    out.putInt(steps.size());
    for (Step step : steps) {
      switch (step) {
        case Write.Put(Command.Put put) -> BatchEncoder.encode(put, out.put(PUT));
        case Write.Rewrite rewrite -> encode(rewrite, out.put(REWRITE));
        case Write.Delete(KeyRange range) -> RangeCodec.encode(range, out.put(DELETE));
        case Step.Nested(TxnTree branches) -> encode(branches, out.put(NESTED));
      }
    }
  }

  private static void encode(Write.Rewrite rewrite, ByteBuffer out) {
    Value value = rewrite.value();
    Lifetime lifetime = rewrite.lifetime();
    KeyCodec.encode(rewrite.key(), out);
    out.put((byte) ((value == null ? 0 : NEW_VALUE) | (lifetime == null ? 0 : NEW_LIFETIME)));
    if (value != null) {
      value.writeTo(out.putInt(value.size()));
    }
    if (lifetime != null) {
      out.putLong(lifetime.deadlineMillis()).putLong(lifetime.lease());
    }
  }

  private static Write.Rewrite rewrite(ByteBuffer in) {
    Key key = KeyCodec.decode(in);
    int flags = in.get();
    if ((flags & ~(NEW_VALUE | NEW_LIFETIME)) != 0) {
      throw new IllegalArgumentException("unknown kind of rewrite " + flags);
    }
    return new Write.Rewrite(
        key,
        (flags & NEW_VALUE) == 0 ? null : SequenceCodec.value(in),
        (flags & NEW_LIFETIME) == 0 ? null : new Lifetime(in.getLong(), in.getLong()));
  }

  /**
   * Reads the branches at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not branches
   * @throws BufferUnderflowException if the buffer ends too early
   */
  static TxnTree decode(ByteBuffer in, Puts puts) throws MalformedBatchException {
    return decode(in, puts, 1);
  }

  private static TxnTree decode(ByteBuffer in, Puts puts, int depth)
      throws MalformedBatchException {
    if (depth > TxnTree.DEPTH_MAX) { // checked here, too, before the recursion goes deeper
      throw new IllegalArgumentException("branches are nested too deeply");
    }
    List<Condition> conditions = new ArrayList<>();
    for (int left = SequenceCodec.count(in, 1); left > 0; left--) {
      KeyRange range = RangeCodec.decode(in);
      conditions.add(
          new Condition(range, ComparisonCodec.relation(in.get()), ComparisonCodec.operand(in)));
    }
    List<Step> then = steps(in, puts, depth);
    return new TxnTree(conditions, then, steps(in, puts, depth));
  }

  private static List<Step> steps(ByteBuffer in, Puts puts, int depth)
      throws MalformedBatchException {
    List<Step> steps = new ArrayList<>();
    for (int left = SequenceCodec.count(in, 1); left > 0; left--) {
      byte kind = in.get();
      steps.add(
          switch (kind) {
            case PUT -> new Write.Put(puts.next());
            case REWRITE -> rewrite(in);
            case DELETE -> new Write.Delete(RangeCodec.decode(in));
            case NESTED -> new Step.Nested(decode(in, puts, depth + 1));
            default -> throw new IllegalArgumentException("unknown step " + kind);
          });
    }
    return steps;
  }
}
