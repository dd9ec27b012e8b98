package io.raftkv.bootstrap.config;

import io.raftkv.application.syntax.PeerAddress;

/** The URL of a node's port for its peers, such as {@code raft://n1:7000}. */
public final class PeerUrl {
  private static final String PREFIX = "raft://";

  private PeerUrl() {}

  public static boolean isValid(String url) {
    return url.startsWith(PREFIX) && PeerAddress.isValid(addressOf(url));
  }

  /** Returns the {@code host:port} of a valid URL. */
  public static String addressOf(String url) {
    return url.substring(PREFIX.length());
  }
}
