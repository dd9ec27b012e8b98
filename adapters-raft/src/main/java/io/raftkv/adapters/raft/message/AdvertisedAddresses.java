package io.raftkv.adapters.raft.message;

import java.util.Map;

/**
 * The addresses at which clients reach a node, {@code host:port} each. An address is empty if the
 * node does not listen there.
 *
 * @param others the addresses of further APIs by their names
 */
public record AdvertisedAddresses(String http, String grpc, Map<String, String> others) {
  /** The addresses of a node that does not listen yet. */
  public static final AdvertisedAddresses NONE = new AdvertisedAddresses("", "");

  public AdvertisedAddresses {
    others = Map.copyOf(others);
  }

  /** Creates the addresses of a node without further APIs. */
  public AdvertisedAddresses(String http, String grpc) {
    this(http, grpc, Map.of());
  }

  /** Returns these addresses with those of further APIs. */
  public AdvertisedAddresses with(Map<String, String> further) {
    return new AdvertisedAddresses(http, grpc, further);
  }
}
