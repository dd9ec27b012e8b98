package io.raftkv.bootstrap.join;

import io.raftkv.bootstrap.config.PeerUrl;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The addresses to which a node sends its request to join a cluster, in turn: each URL of {@code
 * raft.join_addr}, and each address of a host name that has several. Not thread-safe.
 */
final class JoinTargets {
  private final List<String> urls;
  private final Resolver resolver;
  private final Queue<Target> left = new ArrayDeque<>();

  /** The addresses of a host name. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /**
   * An address to ask.
   *
   * @param host the host that the certificate at the URL must name; null if it is that of the URL
   */
  record Target(URI uri, @Nullable String host) {}

  JoinTargets(List<String> urls, Resolver resolver) {
    this.urls = urls;
    this.resolver = resolver;
  }

  static JoinTargets of(List<String> urls) {
    return new JoinTargets(urls, InetAddress::getAllByName);
  }

  /** Returns the next target. Looks up the host names before each round, which may block. */
  Target next() {
    if (left.isEmpty()) {
      urls.forEach(this::add);
    }
    return left.remove();
  }

  /** Adds a URL. The URL itself leads to the first address of its host. */
  private void add(String url) {
    URI uri = URI.create(url);
    left.add(new Target(uri, null));
    if (PeerUrl.isValid(url)) {
      return; // the address of one member
    }
    try {
      InetAddress[] addresses = resolver.resolve(uri.getHost());
      for (int i = 1; i < addresses.length; i++) {
        String address = addresses[i].getHostAddress();
        left.add(
            new Target(
                new URI(uri.getScheme(), null, address, uri.getPort(), null, null, null),
                uri.getHost()));
      }
    } catch (UnknownHostException | URISyntaxException e) {
      // The request to the URL itself fails for the same reason, and reports it.
    }
  }
}
