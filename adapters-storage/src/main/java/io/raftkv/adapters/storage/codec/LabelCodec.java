package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the label of a change. The package description specifies the format. */
final class LabelCodec {
  private LabelCodec() {}

  static int size(ChangeLabel label) {
    return 1 + (label.id() == null ? 0 : 2 * Long.BYTES) + Short.BYTES + bytes(label).length;
  }

  static void encode(ChangeLabel label, ByteBuffer out) {
    ChangeId id = label.id();
    out.put((byte) (id == null ? 0 : 1));
    if (id != null) {
      out.putLong(id.millis()).putLong(id.nonce());
    }
    byte[] message = bytes(label);
    out.putShort((short) message.length).put(message);
  }

  /**
   * Reads the label at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not a label
   */
  static ChangeLabel decode(ByteBuffer in) {
    ChangeId id = in.get() == 0 ? null : new ChangeId(in.getLong(), in.getLong());
    byte[] message = SequenceCodec.bytes(in, Short.toUnsignedInt(in.getShort()));
    return new ChangeLabel(id, new String(message, StandardCharsets.UTF_8));
  }

  private static byte[] bytes(ChangeLabel label) {
    return label.message().getBytes(StandardCharsets.UTF_8);
  }
}
