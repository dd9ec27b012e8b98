package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The flags of {@code etcd gateway start}. The addresses are not resolved.
 *
 * @param retryDelay the time for which an endpoint that has failed comes last
 */
public record GatewayFlags(
    InetSocketAddress address, List<InetSocketAddress> endpoints, Duration retryDelay) {
  private static final String ENDPOINTS = "endpoints";
  private static final String USAGE =
      "usage: etcd gateway start [--endpoints=HOST:PORT,...] [--listen-addr=HOST:PORT]"
          + " [--retry-delay=1m]";
  private static final Pattern ADDRESS = Pattern.compile("(?:https?://)?([^/]*):(\\d{1,5})/?");

  /** Reads the arguments after the word {@code gateway}. */
  public static GatewayFlags of(List<String> arguments) throws ConfigException {
    EtcdFlags flags = read(arguments);
    List<InetSocketAddress> endpoints = new ArrayList<>();
    for (String endpoint : flags.text(ENDPOINTS, "127.0.0.1:2379").split(",", -1)) {
      endpoints.add(address(flags, ENDPOINTS, endpoint));
    }
    InetSocketAddress own =
        address(flags, "listen-addr", flags.text("listen-addr", "127.0.0.1:23790"));
    if (endpoints.contains(own)) {
      throw flags.error(ENDPOINTS, "the gateway would call itself");
    }
    return new GatewayFlags(
        own,
        endpoints,
        flags.has("retry-delay") ? flags.duration("retry-delay") : Duration.ofMinutes(1));
  }

  private static EtcdFlags read(List<String> arguments) throws ConfigException {
    List<String> options = new ArrayList<>(arguments);
    if (!options.remove("start")) {
      throw new ConfigException(USAGE);
    }
    EtcdFlags flags = new EtcdFlags();
    for (Iterator<String> rest = options.iterator(); rest.hasNext(); ) {
      String[] parts = rest.next().split("=", 2);
      if (!parts[0].matches("--(endpoints|listen-addr|retry-delay)")
          || (parts.length < 2 && !rest.hasNext())) {
        throw new ConfigException(parts[0] + " is unknown or lacks its value; " + USAGE);
      }
      String name = parts[0].substring(2);
      String earlier = name.equals(ENDPOINTS) && flags.has(name) ? flags.peek(name) + "," : "";
      flags.put(name, earlier + (parts.length > 1 ? parts[1] : rest.next()), "flag " + parts[0]);
    }
    return flags;
  }

  private static InetSocketAddress address(EtcdFlags flags, String flag, String text)
      throws ConfigException {
    Matcher parts = ADDRESS.matcher(text.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 0xFFFF) {
      throw flags.error(flag, "an address must be HOST:PORT");
    }
    return InetSocketAddress.createUnresolved(
        parts.group(1).isEmpty() ? "0.0.0.0" : parts.group(1), Integer.parseInt(parts.group(2)));
  }
}
