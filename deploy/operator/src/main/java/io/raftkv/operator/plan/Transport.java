package io.raftkv.operator.plan;

import io.raftkv.operator.api.ClusterSpec;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The connections that a node accepts from other nodes. Clients use TLS only with the two kinds
 * that have certificates.
 */
public enum Transport {
  /** No TLS by the operator: the server predates 2.0.0, or the user sets {@link #PEER_ENABLED}. */
  PLAIN("http"),
  /** Links that the cluster token encrypts. */
  TOKEN("http+token"),
  TOKEN_OR_PLAIN("http+token+plain"),
  /** Links with the nodes' certificate. */
  TLS("https"),
  /** Links with the certificate, with the token, or plain ones. */
  TLS_OR_PLAIN("https+plain");

  /** The setting that switches TLS between nodes on or off. */
  public static final String PEER_ENABLED = "tls.peer_enabled";

  /** The setting that also allows plain links. */
  public static final String PEER_ALLOW_PLAIN = "tls.peer_allow_plain";

  /** The beginning of a {@linkplain PodFingerprint#mode mode}. */
  final String word;

  Transport(String word) {
    this.word = word;
  }

  /** Returns the transport that a spec asks for. */
  public static Transport of(ClusterSpec spec) {
    if (spec.tls().applies()) {
      return spec.tls().allowPlain() ? TLS_OR_PLAIN : TLS;
    }
    if (spec.majorVersion().orElse(2) < 2 || spec.setting(PEER_ENABLED).isPresent()) {
      return PLAIN;
    }
    return spec.setting(PEER_ALLOW_PLAIN).filter(Boolean::parseBoolean).isPresent()
        ? TOKEN_OR_PLAIN
        : TOKEN;
  }

  /** Returns the transport of a node with this {@linkplain PodFingerprint#mode mode}. */
  public static Transport of(String mode) {
    return Stream.of(values())
        .filter(transport -> mode.startsWith(transport.word))
        .max(Comparator.comparingInt(transport -> transport.word.length()))
        .orElse(PLAIN);
  }

  /** Returns whether the node has a certificate. */
  public boolean hasTls() {
    return this == TLS || this == TLS_OR_PLAIN;
  }

  boolean connectsTo(Transport other) {
    return switch (this) {
      case TLS_OR_PLAIN -> true;
      case TOKEN_OR_PLAIN -> other != TLS;
      case PLAIN, TOKEN -> other == this || other == TOKEN_OR_PLAIN || other == TLS_OR_PLAIN;
      case TLS -> other.hasTls();
    };
  }
}
