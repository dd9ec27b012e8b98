package io.raftkv.adapters.raft.link;

/** A message on a connection between nodes. Immutable. */
public final class Frame {
  /** The size of a frame without its payload. */
  static final int HEAD_BYTES = Integer.BYTES + 1 + Long.BYTES;

  /** The largest payload. It has ample room for the largest batch. */
  static final int PAYLOAD_BYTES_MAX = 64 << 20;

  /**
   * The id of a request whose response has many parts. It is the only request of its connection.
   */
  static final long STREAMED_RESPONSE = -1;

  /** The id of a request that needs no response. */
  static final long NO_RESPONSE = -2;

  /** The id of a {@link #PING} which says that a frame of the other node is still arriving. */
  static final long STILL_RECEIVING = -3;

  /** The first frame of the node that listens. */
  static final byte HELLO = 0;

  /** The kind of a response. */
  static final byte RESPONSE = 1;

  /** The kind of a frame that says as text why there is no response. */
  static final byte ERROR = 2;

  /**
   * The kind of a request that tests the connection. Its payload, if any, is the caller's
   * introduction, which holds for all later requests.
   */
  static final byte PING = 3;

  /** The kind of a part of a long response. An empty part ends the response. */
  static final byte PART = 4;

  /** The lowest kind that the user of the connection may define. */
  public static final byte FIRST_FREE = 16;

  private final byte kind;
  private final long id;
  private final byte[] payload;

  Frame(byte kind, long id, byte[] payload) {
    this.kind = kind;
    this.id = id;
    this.payload = payload;
  }

  /** Returns one of the constants, or a kind that the user of the connection defines. */
  public byte kind() {
    return kind;
  }

  /** Returns the number of the request, which its response repeats. */
  long id() {
    return id;
  }

  /** Returns the bytes of the message. The caller must not change them. */
  public byte[] payload() {
    return payload;
  }
}
