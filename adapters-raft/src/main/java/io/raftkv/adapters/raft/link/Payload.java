package io.raftkv.adapters.raft.link;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The content of a frame to send, which is written directly into the socket's buffer. */
public interface Payload {
  /** A payload without bytes. */
  Payload NONE = of(new byte[0]);

  /** Returns the number of bytes. */
  int size();

  /** Writes the bytes at the buffer's position. */
  void writeTo(ByteBuffer out) throws IOException;

  /** Returns a payload of these bytes, one array after the other. */
  static Payload of(byte[]... parts) {
    return new Payload() {
      @Override
      public int size() {
        int size = 0;
        for (byte[] part : parts) {
          size += part.length;
        }
        return size;
      }

      @Override
      public void writeTo(ByteBuffer out) {
        for (byte[] part : parts) {
          out.put(part);
        }
      }
    };
  }
}
