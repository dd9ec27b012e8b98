package io.raftkv.adapters.http.edge;

import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.application.admission.ClientNetwork;
import io.raftkv.application.api.Arrival;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the address of a request's sender. The sender is the connection's peer, unless that is a
 * proxy which the configuration trusts.
 *
 * <p>The X-Forwarded-For header of a trusted proxy is read from the right, and trusted addresses
 * are skipped. Each proxy appends the address of its caller; entries further left may be forged.
 */
final class ClientAddressResolver {
  /** The address of a peer whose connection is gone. */
  private static final InetAddress UNKNOWN_ADDRESS = InetAddress.ofLiteral("0.0.0.0");

  private static final HttpString X_FORWARDED_FOR = new HttpString("X-Forwarded-For");
  private static final String X_FORWARDED = "X-FORWARDED";

  /** Headers that reveal a proxy. Their comparison ignores case. */
  private static final Set<HttpString> PROXY_HEADERS =
      Stream.of(
              "FORWARDED",
              "VIA",
              "X-REAL-IP",
              "X-CLIENT-IP",
              "X-ORIGINAL-FORWARDED-FOR",
              "X-CLUSTER-CLIENT-IP",
              "TRUE-CLIENT-IP",
              "CF-CONNECTING-IP")
          .map(HttpString::new)
          .collect(Collectors.toUnmodifiableSet());

  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("(localhost|127\\.0\\.0\\.1|\\[::1])(:[0-9]{1,5})?");

  private ClientAddressResolver() {}

  /** Returns the address of the request's sender, as far as it can be known. */
  static InetAddress of(HttpServerExchange exchange, TrustedProxies proxies) {
    InetAddress peer = peer(exchange);
    HeaderValues lines = exchange.getRequestHeaders().get(X_FORWARDED_FOR);
    return lines == null || !proxies.trusts(peer) ? peer : forwarded(peer, lines, proxies);
  }

  /** Returns how the request has arrived. A proxy on this machine is recognised by its headers. */
  static Arrival arrival(HttpServerExchange exchange) {
    InetSocketAddress called = exchange.getDestinationAddress();
    return new Arrival(
        called != null
            && ClientNetwork.isSameMachine(peer(exchange), called.getAddress())
            && !hasProxyHeader(exchange.getRequestHeaders()),
        exchange.getConnection().getSslSession() != null,
        exchange.getRequestHeaders().getFirst(Headers.HOST));
  }

  /**
   * Returns whether the request certainly comes from this machine: over loopback, not through a
   * proxy, and not from a script of another web page.
   *
   * <p>HTTP/1.0 counts as a proxy's request too, since nginx uses it by default.
   */
  static boolean isLocal(HttpServerExchange exchange) {
    return peer(exchange).isLoopbackAddress()
        && exchange.isHttp11()
        && hasNoForeignOrigin(exchange.getRequestHeaders())
        && arrival(exchange).isFromThisMachine();
  }

  /**
   * Returns whether no script sent the request, or a script of a page that this server delivered
   * under a loopback name. Any other host name may belong to an attacker who points it at this
   * machine.
   */
  private static boolean hasNoForeignOrigin(HeaderMap headers) {
    HeaderValues origins = headers.get(Headers.ORIGIN);
    if (origins == null) {
      return true;
    }
    String host = headers.getFirst(Headers.HOST);
    return origins.size() == 1
        && host != null
        && LOOPBACK_HOST.matcher(host).matches()
        && (origins.getFirst().equals("http://" + host)
            || origins.getFirst().equals("https://" + host));
  }

  private static boolean hasProxyHeader(HeaderMap headers) {
    for (HeaderValues header : headers) {
      HttpString name = header.getHeaderName();
      if (PROXY_HEADERS.contains(name)
          || name.toString().regionMatches(true, 0, X_FORWARDED, 0, X_FORWARDED.length())) {
        return true;
      }
    }
    return false;
  }

  private static InetAddress peer(HttpServerExchange exchange) {
    InetSocketAddress peer = exchange.getSourceAddress();
    return peer == null || peer.getAddress() == null ? UNKNOWN_ADDRESS : peer.getAddress();
  }

  /**
   * Returns the right-most address that is not a trusted proxy's. If all addresses are trusted, or
   * an entry is unreadable, returns the last address that was read.
   */
  private static InetAddress forwarded(
      InetAddress peer, HeaderValues lines, TrustedProxies proxies) {
    InetAddress last = peer;
    for (int i = lines.size() - 1; i >= 0; i--) {
      String line = lines.get(i);
      for (int end = line.length(); end >= 0; ) {
        int comma = line.lastIndexOf(',', end - 1);
        InetAddress address = address(line.substring(comma + 1, end).strip());
        if (address == null) {
          return last;
        }
        if (!proxies.trusts(address)) {
          return address;
        }
        last = address;
        end = comma;
      }
    }
    return last;
  }

  /** Parses an address with or without a port. An IPv6 address with a port is in brackets. */
  private static @Nullable InetAddress address(String entry) {
    if (entry.startsWith("[")) {
      int end = entry.indexOf(']');
      return end < 0 || !isPort(entry, end + 1)
          ? null
          : TrustedProxies.literal(entry.substring(1, end));
    }
    int colon = entry.indexOf(':');
    boolean withPort = colon >= 0 && entry.indexOf(':', colon + 1) < 0;
    if (!withPort) {
      return TrustedProxies.literal(entry);
    }
    return isPort(entry, colon) ? TrustedProxies.literal(entry.substring(0, colon)) : null;
  }

  /** Returns whether the rest of the entry is empty, or a colon and a port. */
  private static boolean isPort(String entry, int from) {
    return entry.substring(from).matches("(:[0-9]{1,5})?");
  }
}
