package io.raftkv.application.admission;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The header of HAProxy's PROXY protocol, version 2, with which a connection to a port with TLS may
 * begin. A proxy that passes TLS through has no other way to say that its client is not local.
 *
 * <p>The node skips the addresses in the header. Anybody may send one, since it only takes rights
 * away.
 */
public final class ProxyHeader {
  /** The first byte of the header. Neither TLS nor HTTP begins with it. */
  public static final byte FIRST = '\r';

  /** The length of the part that tells the length of the rest. */
  public static final int FIXED_BYTES = 16;

  /** The longest header. HAProxy's has 28 bytes for IPv4. */
  public static final int BYTES_MAX = 1024;

  private static final byte[] SIGNATURE =
      "\r\n\r\n\0\r\nQUIT\n".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 2;

  private ProxyHeader() {}

  /**
   * Returns the length of the whole header; -1 if it is invalid or too long.
   *
   * @param fixed the first {@link #FIXED_BYTES} of the connection, from the buffer's index 0
   */
  public static int length(ByteBuffer fixed) {
    boolean isValid =
        fixed.slice(0, SIGNATURE.length).equals(ByteBuffer.wrap(SIGNATURE))
            && fixed.get(SIGNATURE.length) >> 4 == VERSION;
    int length = FIXED_BYTES + fixed.getChar(FIXED_BYTES - Character.BYTES);
    return isValid && length <= BYTES_MAX ? length : -1;
  }
}
