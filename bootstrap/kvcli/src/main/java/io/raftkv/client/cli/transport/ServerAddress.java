package io.raftkv.client.cli.transport;

import io.raftkv.client.cli.io.CliException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;

/** A parser of server addresses. */
public final class ServerAddress {
  private static final int PORT_MAX = 65_535;

  private ServerAddress() {}

  /**
   * Returns the servers in a comma-separated list. An address is {@code host}, {@code host:port} or
   * {@code [::1]:port}, and may begin with {@code http://} or {@code https://}.
   *
   * @param optionName the flag or variable that holds the list, for messages
   * @param tls whether an address without a scheme uses TLS
   * @param defaultPort the port of an address that names none
   * @throws CliException if an address is not valid
   */
  public static List<URI> list(String optionName, String text, boolean tls, int defaultPort) {
    List<URI> servers = new ArrayList<>();
    for (String address : text.split(",", -1)) {
      servers.add(parse(optionName, address.strip(), tls, defaultPort));
    }
    return servers;
  }

  private static URI parse(String optionName, String text, boolean tls, int defaultPort) {
    String scheme = tls ? "https" : "http";
    String address = text;
    for (String given : new String[] {"http", "https"}) {
      if (text.startsWith(given + "://")) {
        scheme = given;
        address = text.substring(given.length() + "://".length());
      }
    }
    if (tls && scheme.equals("http")) {
      throw new CliException(
          CliException.USAGE, "--tls and " + text + " contradict each other; drop one");
    }
    if (address.contains("://")) {
      throw refused(optionName, text, "the scheme before :// must be http or https");
    }
    int hostEnd = address.startsWith("[") ? address.indexOf(']') + 1 : address.indexOf(':');
    String host = hostEnd < 0 ? address : address.substring(0, hostEnd);
    String rest = hostEnd < 0 ? "" : address.substring(hostEnd);
    if (rest.indexOf(':', 1) > 0) {
      throw refused(optionName, text, "an IPv6 address needs brackets, as in [::1]:8080");
    }
    try {
      // This constructor also checks the host, which is a name, an IPv4 or an IPv6 address.
      URI uri =
          new URI(scheme, null, host, port(optionName, text, rest, defaultPort), null, null, null);
      if (host.equals(uri.getHost())) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // reported below, like an address that holds more than a host
    }
    throw refused(
        optionName, text, "a host is a name of letters, digits, - and dots, or an address");
  }

  private static int port(String optionName, String text, String rest, int defaultPort) {
    if (rest.isEmpty()) {
      return defaultPort;
    }
    if (rest.matches(":[0-9]{1,5}")) {
      int port = Integer.parseInt(rest.substring(1));
      if (port >= 1 && port <= PORT_MAX) {
        return port;
      }
    }
    throw refused(optionName, text, "a port is a number from 1 to " + PORT_MAX);
  }

  private static CliException refused(String optionName, String text, String why) {
    return new CliException(
        CliException.USAGE, optionName + " must be host:port, not \"" + text + "\": " + why);
  }
}
