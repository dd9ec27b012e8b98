package io.raftkv.application.admission;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Tells from which network or machine a client's address comes. */
public final class ClientNetwork {
  /**
   * The length of the part of an IPv6 address that names a network. The owner of a network has all
   * addresses in it.
   */
  private static final int NETWORK_BYTES = 8;

  /** The text that the JDK prints for the rest of the address once that is zero. */
  private static final String ZEROS = ":0:0:0:0";

  private ClientNetwork() {}

  /**
   * Returns whether a connection with these ends began on this machine. The system gives such a
   * connection the called address as its source, or another address of loopback.
   */
  public static boolean isSameMachine(InetAddress client, InetAddress called) {
    return client.equals(called) || (client.isLoopbackAddress() && called.isLoopbackAddress());
  }

  /** Returns the address, or for IPv6 the network that contains the address. */
  public static String of(InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return address.getHostAddress();
    }
    byte[] network = Arrays.copyOf(Arrays.copyOf(address.getAddress(), NETWORK_BYTES), 16);
    try {
      String text = InetAddress.getByAddress(network).getHostAddress();
      return text.substring(0, text.length() - ZEROS.length()) + "::/64";
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IPv6 address has 16 bytes", e);
    }
  }
}
