package io.raftkv.application.syntax;

import java.net.InetAddress;

/** Checks the addresses at which nodes reach each other. */
public final class PeerAddress {
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,252}";
  private static final String PORT = "[0-9]{1,5}";

  private PeerAddress() {}

  /**
   * Returns whether another node could connect to the address. It consists of a host name or IP
   * address, a colon and a port; an IPv6 address stands in brackets. Names are not resolved.
   */
  public static boolean isValid(String text) {
    int colon = text.lastIndexOf(':');
    return colon > 0 && isHost(text.substring(0, colon)) && isPort(text.substring(colon + 1));
  }

  /**
   * Returns the address with loopback in place of a host that means all interfaces, as etcd calls
   * it.
   */
  public static String callable(String address) {
    return address.replaceFirst("^(0\\.0\\.0\\.0|\\[::]|):", "127.0.0.1:");
  }

  private static boolean isPort(String text) {
    if (!text.matches(PORT)) {
      return false;
    }
    int port = Integer.parseInt(text);
    return port >= 1 && port <= 65_535;
  }

  private static boolean isHost(String text) {
    boolean bracketed = text.startsWith("[") && text.endsWith("]") && text.indexOf(':') >= 0;
    if (!bracketed && !text.matches(NAME)) {
      return false;
    }
    try {
      String literal = bracketed ? text.substring(1, text.length() - 1) : text;
      return !InetAddress.ofLiteral(literal).isAnyLocalAddress(); // no node can connect to it
    } catch (IllegalArgumentException _) {
      return !bracketed;
    }
  }
}
