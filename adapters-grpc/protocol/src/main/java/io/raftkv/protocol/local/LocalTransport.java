package io.raftkv.protocol.local;

import java.util.List;

/**
 * Carries gRPC calls with one request each to a node in the same process. It uses only types of the
 * JDK, because the node has its own copy of gRPC. Thread-safe; no method blocks.
 */
public interface LocalTransport {
  /**
   * Starts a call. The listener may get all its events before this method returns.
   *
   * @param method the full name, such as {@code raftkv.v1.KV/Get}
   * @param timeoutNanos the time for which the caller waits; {@code Long.MAX_VALUE} for no limit
   */
  Call start(
      String method, List<Header> headers, byte[] request, long timeoutNanos, Listener listener);

  /** An entry of gRPC's metadata. The value of a text is ASCII. */
  @SuppressWarnings("ArrayRecordComponent") // nobody compares headers
  record Header(String name, byte[] value) {}

  /** The caller's side of a call. */
  interface Call {
    /** Reports that the caller has read a message. A stream pauses while many bytes are unread. */
    void read(int bytes);

    /** Ends the call, unless it has ended. The listener need not learn of that. */
    void cancel();
  }

  /** The receiver of a call's events. It runs on the node's threads, and must not block. */
  interface Listener {
    void onHeaders(List<Header> headers);

    void onMessage(byte[] message);

    /**
     * Reports the end of the call, as its last event.
     *
     * @param code the number of gRPC's status
     * @param description empty if there is none
     */
    void onClose(int code, String description, List<Header> trailers);
  }
}
