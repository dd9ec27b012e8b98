package io.raftkv.application.api;

import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.label.ChangeLabel;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a request: the client's address and the request's ids. Thread-safe. The first call
 * of a method may cost a little.
 */
public interface Origin {
  /**
   * Returns the client's address, as far as it is known. The address is for people, and for
   * counting attempts.
   */
  String address();

  /**
   * Returns the name under which the client's attempts and requests are counted. The name is the
   * address, or for IPv6 the client's network, because one owner has all addresses of a network.
   */
  default String network() {
    return address();
  }

  /**
   * Returns whether the request was sent on this machine. A request that a local proxy forwards
   * from elsewhere does not count.
   */
  boolean isLocal();

  /** Returns how the request has reached a port for clients; null if it came from a peer. */
  default @Nullable Arrival arrival() {
    return null;
  }

  /** Returns the ids under which logs know the request. */
  RequestTrace trace();

  /** Returns what the history is to say about the request's writes; null if nothing. */
  default @Nullable ChangeLabel label() {
    return null;
  }

  /** Returns the id of the request in {@link #trace}. */
  default String requestId() {
    return trace().requestId();
  }

  /** Creates an origin from known values. The leader is not told the id of the request. */
  static Origin of(String address, boolean local, String requestId) {
    return new Known(address, local, new RequestTrace(requestId, null, false));
  }

  /** An origin that consists of known values. */
  record Known(String address, boolean isLocal, RequestTrace trace) implements Origin {}
}
