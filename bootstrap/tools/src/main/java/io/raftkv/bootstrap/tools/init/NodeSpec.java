package io.raftkv.bootstrap.tools.init;

import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.tools.context.ToolException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A node as the user names it: {@code [NAME=]HOST[:HTTP,GRPC,RAFT]}. */
record NodeSpec(String name, HostPort http, HostPort grpc, HostPort raft) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?:(?<name>[^=]*)=)?(?<host>[^,]+?)(?::(?<ports>\\d{1,5},\\d{1,5},\\d{1,5}))?");

  static NodeSpec parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches() || parts.group("host").matches("([^:]*|.*]):\\d*")) {
      throw refusal(text, "give all three ports or none, as in n1=db1.example:8080,9090,7000");
    }
    String host = parseHost(parts.group("host"));
    String name =
        parts.group("name") != null
            ? parts.group("name")
            : host.contains(":") ? "ip-" + host.replace(':', '-') : host;
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
      throw refusal(
          text,
          "the NAME in NAME=HOST has 1 to 64 letters, digits and . _ -, and begins with no sign");
    }
    String ports = parts.group("ports") == null ? "8080,9090,7000" : parts.group("ports");
    List<HostPort> all =
        Stream.of(ports.split(","))
            .map(port -> new HostPort(host, Integer.parseInt(port)))
            .filter(address -> PeerAddress.isValid(address.toString()))
            .distinct()
            .toList();
    if (all.size() != 3) {
      throw refusal(text, "the ports are three different numbers from 1 to 65535");
    }
    return new NodeSpec(name, all.get(0), all.get(1), all.get(2));
  }

  /** Returns the host in one spelling, if both a certificate and a URL can hold it. */
  static String parseHost(String text) {
    try {
      String host = new URI("https", text, null, null).getHost();
      if (text.matches("[\\w.:\\[\\]-]*[^.]") && host != null && PeerAddress.isValid(host + ":1")) {
        return host.matches("\\[.*|[\\d.]+")
            ? HostPort.of(new InetSocketAddress(InetAddress.ofLiteral(host), 0)).host()
            : host.toLowerCase(Locale.ROOT);
      }
    } catch (URISyntaxException | IllegalArgumentException malformed) {
      // reported below
    }
    throw refusal(
        text, "a host is a DNS name of letters, digits, - and dots, or one machine's IP address");
  }

  /** Refuses this node if the other one has its name or one of its ports. */
  void checkBeside(NodeSpec other) {
    if (name.equalsIgnoreCase(other.name)) { // some file systems ignore the case
      throw refusal(toString(), "the name is taken by " + other + "; choose another NAME=HOST");
    }
    checkPortsBeside(other);
  }

  /** Refuses this node if the other one has one of its ports. */
  void checkPortsBeside(NodeSpec other) {
    if (!Collections.disjoint(
        List.of(http, grpc, raft), List.of(other.http, other.grpc, other.raft))) {
      throw refusal(
          toString(), "a port is taken by " + other + "; choose others by HOST:HTTP,GRPC,RAFT");
    }
  }

  private static ToolException refusal(String text, String why) {
    return new ToolException(ToolException.USAGE, "'" + text + "': " + why);
  }

  /** Returns the node in the form that {@link #parse} reads. */
  @Override
  public String toString() {
    return name + "=" + http + "," + grpc.port() + "," + raft.port();
  }
}
