package io.raftkv.adapters.raft.wire;

import io.raftkv.application.port.MalformedBytesException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Encodes the records of shard requests and responses for other nodes, by reflection on their
 * components. A new kind of request needs only a row in {@link WireNames}.
 *
 * <p>A record is a length u32 and its components in their order. If a component's type is an
 * interface, the record's name comes first (a length u8, and ASCII). A reader of another version
 * skips components that it does not know, and does without those that are missing. A missing number
 * is 0, a missing list empty, and everything else null. Thread-safe.
 *
 * @param <T> the type of the records
 */
public final class RecordCodec<T> {
  private final TypeCodec codec;

  /** Creates a codec for a record, or for all records of a sealed interface. */
  public RecordCodec(Class<T> type) {
    this.codec = TypeCodec.of(type);
  }

  public byte[] encode(T value) {
    GrowableBuffer out = new GrowableBuffer();
    codec.write(value, out);
    return out.toByteArray();
  }

  /**
   * Decodes a record.
   *
   * @throws MalformedBytesException if this version cannot read the bytes
   */
  @SuppressWarnings("unchecked") // the codec reads nothing else
  public T decode(ByteBuffer bytes) throws MalformedBytesException {
    Object value;
    try {
      value = codec.read(bytes.slice(), 0);
    } catch (ArithmeticException
        | BufferUnderflowException
        | IllegalArgumentException
        | NullPointerException e) {
      throw new MalformedBytesException("a message about a shard cannot be read: " + e);
    }
    if (value == null) {
      throw new MalformedBytesException("a message about a shard is empty");
    }
    return (T) value;
  }
}
