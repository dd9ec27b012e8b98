package io.raftkv.operator.plan;

import io.raftkv.operator.api.ClusterSpec;

/**
 * The connections that a node accepts: plain, TLS, or both. Nodes of {@link #PLAIN} and {@link
 * #TLS} cannot connect.
 */
public enum Transport {
  PLAIN("http"),
  BOTH("https+plain"),
  TLS("https");

  /** The beginning of a {@linkplain PodFingerprint#mode mode}. */
  final String word;

  Transport(String word) {
    this.word = word;
  }

  /** Returns the transport of the nodes of a spec. */
  public static Transport of(ClusterSpec spec) {
    if (!spec.tls().applies()) {
      return PLAIN;
    }
    return spec.tls().allowPlain() ? BOTH : TLS;
  }

  /** Returns the transport of a node with this {@linkplain PodFingerprint#mode mode}. */
  public static Transport of(String mode) {
    if (!mode.startsWith(TLS.word)) {
      return PLAIN;
    }
    return mode.startsWith(BOTH.word) ? BOTH : TLS;
  }

  boolean connectsTo(Transport other) {
    return this == other || this == BOTH || other == BOTH;
  }
}
