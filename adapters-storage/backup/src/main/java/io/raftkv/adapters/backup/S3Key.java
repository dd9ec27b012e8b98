package io.raftkv.adapters.backup;

import java.util.Optional;

/** An access key that is used only for S3. Its text shows no secret. Immutable. */
public final class S3Key {
  final String id;
  final String secret;
  final String sessionToken;

  private S3Key(String id, String secret, String sessionToken) {
    this.id = id;
    this.secret = secret;
    this.sessionToken = sessionToken;
  }

  /**
   * Returns the key with these parts; empty if all are blank. Blanks at their ends are ignored,
   * such as the last line break of a Kubernetes Secret.
   *
   * @throws IllegalArgumentException if only some parts are given, or if a part is invalid
   */
  public static Optional<S3Key> of(String id, String secret, String sessionToken) {
    S3Key key = new S3Key(id.strip(), secret.strip(), sessionToken.strip());
    String parts = key.id + key.secret + key.sessionToken;
    if (parts.isEmpty()) {
      return Optional.empty();
    }
    if (key.id.isEmpty() || key.secret.isEmpty()) {
      throw new IllegalArgumentException(
          "set both backup.s3_access_key_id and backup.s3_secret_access_key");
    }
    // The HTTP client's own check of headers would show the session token in its message.
    if (parts.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("the credentials for S3 must have no control characters");
    }
    return Optional.of(key);
  }
}
