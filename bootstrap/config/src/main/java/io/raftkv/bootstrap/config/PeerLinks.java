package io.raftkv.bootstrap.config;

import io.raftkv.application.syntax.PeerSocket;
import java.util.Optional;

/** The ways in which the settings protect the links between nodes. */
public enum PeerLinks {
  CERTIFICATES,
  /** TLS with the keys that follow from {@code raft.cluster_token}. */
  TOKEN,
  /** Nothing. A standalone server, which has no links, has this value too. */
  PLAIN;

  private static final String MAKE_ONE = "the output of openssl rand -base64 32";

  public static PeerLinks of(Configuration configuration) {
    if (TlsSettings.securesPeers(configuration)) {
      return CERTIFICATES;
    }
    return dependOnToken(configuration) && !configuration.value(Settings.CLUSTER_TOKEN).isEmpty()
        ? TOKEN
        : PLAIN;
  }

  /** Returns whether the node has peers, and neither certificates nor plain links are chosen. */
  static boolean dependOnToken(Configuration configuration) {
    return configuration.value(Settings.RAFT_ENABLED)
        && configuration.value(TlsSettings.PEER_ENABLED).isEmpty()
        && !TlsSettings.securesPeers(configuration);
  }

  /** Returns whether the peers' port refuses each caller that proves no certificate or token. */
  public static boolean areRequired(Configuration configuration) {
    return of(configuration) != PLAIN && !TransitionSettings.allowsPlainPeers(configuration);
  }

  /** Returns an address of the peers' port that other machines may reach; empty if none has one. */
  public static Optional<HostPort> exposedAddress(Configuration configuration) {
    return MemberSettings.listenAddresses(configuration).stream()
        .filter(at -> !at.isLoopback() && PeerSocket.pathOf(at.toString()) == null)
        .findFirst();
  }

  /**
   * Refuses a port that is open to strangers or clients by an omission, or by a guessable token.
   */
  public static void check(Configuration configuration) throws ConfigException {
    if (!configuration.value(Settings.RAFT_ENABLED)) {
      return;
    }
    for (String token : configuration.value(Settings.CLUSTER_TOKEN)) {
      String weakness = GuessableTokens.weaknessOf(token);
      if (weakness != null) {
        throw configuration.error(
            Settings.CLUSTER_TOKEN,
            "it can be guessed, since "
                + weakness
                + "; use "
                + MAKE_ONE
                + ", the same on all nodes. To upgrade from 1.3.0, give each upgraded node the new"
                + " token, and also tls.peer_allow_plain=true if the nodes have no certificates");
      }
    }
    if (TlsSettings.sharesCasWithClients(configuration)
        && configuration.value(TlsSettings.PEER_CLIENT_CERTIFICATE).isPresent()) {
      throw configuration.error(
          TlsSettings.PEER_CLIENT_CERTIFICATE,
          "every client's certificate could act as a node; set tls.peer_names to the common names"
              + " of the nodes' certificates, or give the nodes their own tls.peer_ca_file");
    }
    Optional<HostPort> exposed = exposedAddress(configuration);
    if (exposed.isPresent() && dependOnToken(configuration) && of(configuration) == PLAIN) {
      throw configuration.error(
          Settings.RAFT_ADDR,
          "whoever reaches "
              + exposed.get()
              + " could act as a node; set raft.cluster_token to the token of the other nodes, or"
              + " give all nodes certificates (tls.enabled). A new token is "
              + MAKE_ONE
              + ". If the running nodes have neither, as under 1.3.0, also set"
              + " tls.peer_allow_plain=true and remove it in a second rolling restart, or set"
              + " tls.peer_enabled=false to stay open");
    }
  }
}
