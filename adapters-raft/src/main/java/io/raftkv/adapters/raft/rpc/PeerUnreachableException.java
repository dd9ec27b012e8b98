package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.PeerConnectionException;
import io.raftkv.adapters.raft.support.Futures;
import io.raftkv.errno.SystemErrors;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;

/** Thrown if a peer gives no response. */
public final class PeerUnreachableException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean sent;

  /**
   * Creates an exception that names the peer and the reason.
   *
   * @param sent whether the peer may have received the call
   */
  public PeerUnreachableException(String address, String how, boolean sent, Throwable cause) {
    super("the node at " + address + " gave no answer: " + how, cause);
    this.sent = sent;
  }

  /** Returns whether the peer may have received the call. */
  public boolean wasSent() {
    return sent;
  }

  /** Returns the exception for a call to the address that has failed with this error. */
  public static PeerUnreachableException of(String address, Throwable error) {
    Throwable cause = Futures.unwrap(error);
    return new PeerUnreachableException(address, reason(cause), mayHaveArrived(cause), cause);
  }

  /** Returns the reason on one line. */
  private static String reason(Throwable error) {
    String text = error.getMessage();

    return text == null
        ? error.getClass().getSimpleName()
        : SystemErrors.inEnglish(text).lines().findFirst().orElse(error.getClass().getSimpleName());
  }

  /** Returns whether the node may have got the request. */
  private static boolean mayHaveArrived(Throwable error) {
    if (error instanceof PeerConnectionException connection) {
      return connection.wasSent();
    }
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof NoRouteToHostException
          || cause instanceof UnknownHostException) {
        return false;
      }
    }
    return true;
  }
}
