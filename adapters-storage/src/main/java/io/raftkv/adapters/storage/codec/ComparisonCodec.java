package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Comparison.Relation;
import io.raftkv.domain.key.Value;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes and decodes the comparisons of a transaction. The package description specifies the
 * format.
 */
final class ComparisonCodec {
  private static final byte VERSION = 1;
  private static final byte CREATE_REVISION = 2;
  private static final byte MOD_REVISION = 3;
  private static final byte CONTENT = 4;
  private static final byte LEASE = 5;

  /**
   * The smallest comparison: a key of one byte, a relation, the operand's kind and an empty value.
   */
  private static final int MIN_BYTES = 3 + 1 + 1 + 4;

  private ComparisonCodec() {}

  static int size(List<Comparison> comparisons) {
    return SequenceCodec.size(
        comparisons,
        comparison -> KeyCodec.size(comparison.key()) + testSize(comparison.operand()));
  }

  /** Returns the size of a relation and this operand. */
  static int testSize(Operand operand) {
    return 1 + 1 + (operand instanceof Operand.Content(Value value) ? 4 + value.size() : 8);
  }

  static void encode(List<Comparison> comparisons, ByteBuffer out) {
    out.putInt(comparisons.size());
    for (Comparison comparison : comparisons) {
      KeyCodec.encode(comparison.key(), out);
      encodeTest(comparison.relation(), comparison.operand(), out);
    }
  }

  static void encodeTest(Relation relation, Operand operand, ByteBuffer out) {
    out.put(code(relation));
    switch (operand) {
      case Operand.Version(long version) -> out.put(VERSION).putLong(version);
      case Operand.CreateRevision(long revision) -> out.put(CREATE_REVISION).putLong(revision);
      case Operand.ModRevision(long revision) -> out.put(MOD_REVISION).putLong(revision);
      case Operand.Content(Value value) -> value.writeTo(out.put(CONTENT).putInt(value.size()));
      case Operand.Lease(long lease) -> out.put(LEASE).putLong(lease);
    }
  }

  /**
   * Reads the comparisons at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not comparisons
   * @throws BufferUnderflowException if the buffer ends too early
   */
  static List<Comparison> decode(ByteBuffer in) {
    return SequenceCodec.list(
        in, MIN_BYTES, _ -> new Comparison(KeyCodec.decode(in), relation(in.get()), operand(in)));
  }

  static Operand operand(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case VERSION -> new Operand.Version(in.getLong());
      case CREATE_REVISION -> new Operand.CreateRevision(in.getLong());
      case MOD_REVISION -> new Operand.ModRevision(in.getLong());
      case CONTENT -> new Operand.Content(SequenceCodec.value(in));
      case LEASE -> new Operand.Lease(in.getLong());
      default -> throw new IllegalArgumentException("unknown operand " + kind);
    };
  }

  private static byte code(Relation relation) {
    return switch (relation) {
      case EQUAL -> 1;
      case NOT_EQUAL -> 2;
      case LESS -> 3;
      case GREATER -> 4;
    };
  }

  static Relation relation(byte code) {
    for (Relation relation : Relation.values()) {
      if (code(relation) == code) {
        return relation;
      }
    }
    throw new IllegalArgumentException("unknown relation " + code);
  }
}
