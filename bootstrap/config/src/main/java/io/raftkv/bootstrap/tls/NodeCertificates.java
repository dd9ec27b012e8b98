package io.raftkv.bootstrap.tls;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.trust.TlsException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** A node's TLS toward its clients and toward its peers, which may be the same. Each may be off. */
public record NodeCertificates(Optional<NodeTls> clients, Optional<NodeTls> peers) {
  private static final Logger LOG = LogManager.getLogger(NodeCertificates.class);

  /**
   * Reads the files that the configuration names.
   *
   * @throws TlsException if a file is invalid
   */
  public static NodeCertificates of(Configuration configuration, InstantSource clock) {
    Optional<NodeTls> clients =
        configuration.value(Settings.TLS_ENABLED)
            ? Optional.of(NodeTls.of(configuration, clock))
            : Optional.empty();
    if (TlsSettings.isShared(configuration)) {
      return new NodeCertificates(clients, clients);
    }
    Optional<NodeTls> peers =
        TlsSettings.securesPeers(configuration) ? ofPeers(configuration, clock) : Optional.empty();
    if (peers.isPresent() && TlsSettings.trustsSystemCas(configuration)) {
      LOG.warn(
          "whoever has a certificate of a public authority can act as a node; set"
              + " tls.peer_ca_file (--peer-trusted-ca-file)");
    }
    if (peers.isPresent() && clients.filter(peers.get()::admitsCallersOf).isPresent()) {
      LOG.warn(
          "with tls.peer_client_cert_file, a client's certificate can act as a node, since one"
              + " authority signs both; give the nodes their own, or set tls.peer_names"
              + " (--peer-cert-allowed-cn)");
    }
    return new NodeCertificates(clients, peers);
  }

  private static Optional<NodeTls> ofPeers(Configuration configuration, InstantSource clock) {
    try {
      return Optional.of(NodeTls.ofPeers(configuration, clock));
    } catch (TlsException invalid) {
      if (TlsSettings.requiresPeerTls(configuration)) {
        throw invalid;
      }
      LOG.warn("this node cannot talk to nodes that require TLS: {}", invalid.getMessage());
      return Optional.empty();
    }
  }

  public List<NodeTls> all() {
    return Stream.concat(clients.stream(), peers.stream()).distinct().toList();
  }

  /** Returns when the first of the certificates in use expires; empty without TLS. */
  public Optional<ChainExpiry> expiry() {
    return all().stream().map(NodeTls::expiry).reduce(ChainExpiry::orEarlier);
  }
}
