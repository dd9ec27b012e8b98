package io.raftkv.operator.plan;

import io.raftkv.operator.api.ClusterSpec;

/**
 * The fingerprint of a node's settings that can change only by replacing its pod.
 *
 * @param revision a hash of the pod's template
 * @param mode the settings that decide who can call the node: TLS and access control
 */
public record PodFingerprint(String revision, String mode) {
  /** The end of the mode of a node that has users. */
  private static final String AUTH = "+auth";

  /** Returns the mode of the nodes of a spec. */
  public static String mode(ClusterSpec spec, Transport transport) {
    String auth = spec.auth().allowAnonymous() ? "+anonymous" + AUTH : AUTH;
    return transport.word + (spec.auth().applies() ? auth : "");
  }

  /** Returns whether the node has users. */
  public boolean hasAuth() {
    return mode.endsWith(AUTH);
  }

  /** Returns the fingerprint of the same pod with the setting that resets the admin's password. */
  public PodFingerprint resettingAdmin() {
    return new PodFingerprint(revision + "-reset", mode);
  }
}
