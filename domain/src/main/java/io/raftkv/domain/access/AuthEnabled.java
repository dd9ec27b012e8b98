package io.raftkv.domain.access;

/**
 * The switch that makes all nodes require credentials, whatever their configuration says. It is on
 * if the auth state has this entry.
 *
 * @param tokenSecret the secret with which nodes sign tokens if their configuration has none:
 *     random text of {@link #SECRET_CHARS_MIN} characters or more; empty in {@link #WITHOUT_SECRET}
 */
public record AuthEnabled(String tokenSecret) implements AuthEntry {
  /** The least length of the secret. That many digits of Base64 have 256 bits. */
  public static final int SECRET_CHARS_MIN = 43;

  private static final int SECRET_CHARS_MAX = 255;

  /**
   * The switch in a state that several members have converted from etcd, each by itself. They could
   * not agree on a secret then. No token is valid until the first login adds one.
   */
  public static final AuthEnabled WITHOUT_SECRET = new AuthEnabled("");

  /** Rejects a secret that could be guessed, and one that does not fit into the formats. */
  public AuthEnabled {
    if ((!tokenSecret.isEmpty() && tokenSecret.length() < SECRET_CHARS_MIN)
        || tokenSecret.length() > SECRET_CHARS_MAX
        || tokenSecret.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new IllegalArgumentException("impossible secret");
    }
  }

  /** Omits the secret, which must not appear in logs. */
  @Override
  public String toString() {
    return "AuthEnabled";
  }
}
