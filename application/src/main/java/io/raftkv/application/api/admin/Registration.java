package io.raftkv.application.api.admin;

import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.application.syntax.PeerSocket;
import java.util.List;

/**
 * A member as etcd's API adds it: by its peer URLs, before it has started and has a name. The
 * leader admits the node that answers at the first URL. Until then the member counts for no quorum.
 *
 * @param number the member's id in etcd's API; never 0
 * @param nodeId the member's name; empty until it is admitted
 * @param learner whether the node is admitted without a vote
 * @param urls {@linkplain #areValid valid} URLs
 */
public record Registration(long number, String nodeId, boolean learner, List<String> urls) {
  private static final int URLS_MAX = 8;

  public Registration {
    urls = List.copyOf(urls);
    if (number == 0 || !(nodeId.isEmpty() || Cluster.isNodeId(nodeId)) || !areValid(urls)) {
      throw new IllegalArgumentException("no valid registration of a member");
    }
  }

  /**
   * Returns whether these are one to eight URLs like {@code http[s]://host:port} or {@code
   * unix[s]://path}.
   */
  public static boolean areValid(List<String> urls) {
    return !urls.isEmpty()
        && urls.size() <= URLS_MAX
        && urls.stream()
            .map(PeerSocket::encode)
            .allMatch(
                url -> url.matches("https?://[^\\s,;]+") && PeerAddress.isValid(addressOf(url)));
  }

  /** Returns the {@code host:port} of a URL. */
  public static String addressOf(String url) {
    String encoded = PeerSocket.encode(url);
    return encoded.substring(encoded.indexOf("//") + 2);
  }

  /** Returns the address at which the other nodes call the member. */
  public String address() {
    return addressOf(urls.getFirst());
  }

  public boolean hasAddress(String address) {
    return urls.stream().anyMatch(url -> addressOf(url).equals(address));
  }

  public boolean isPending() {
    return nodeId.isEmpty();
  }

  public Registration withNodeId(String name) {
    return new Registration(number, name, learner, urls);
  }

  public Registration withUrls(List<String> others) {
    return new Registration(number, nodeId, learner, others);
  }
}
