package io.raftkv.operator.plan;

/**
 * The fingerprint of everything that only a new pod can change.
 *
 * @param revision a hash of the pod's template
 * @param mode the settings that all running nodes must share: TLS and access control
 */
public record Shape(String revision, String mode) {
  /** Returns the shape of the same pod with the setting that resets the admin's password. */
  public Shape resettingAdmin() {
    return new Shape(revision + "-reset", mode);
  }
}
