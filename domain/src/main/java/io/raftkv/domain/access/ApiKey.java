package io.raftkv.domain.access;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * An API key, with which programs authenticate as a user.
 *
 * @param digest the SHA-256 of the secret key, which is itself never stored
 * @param userId the user that the key belongs to
 * @param name the owner's name for the key, at most {@link #NAME_BYTES_MAX} bytes of UTF-8
 * @param role the key's role; the key allows what both this role and the user's role allow
 * @param scope the key's scope; the key gives access to keys in both this scope and the user's
 *     scope
 * @param createdMillis the time of creation, in milliseconds since the epoch like the other times
 * @param expiresMillis the time at which the key expires, or {@link #NEVER}
 * @param lastUsedMillis the approximate time of the last use; 0 if the key was never used
 */
public record ApiKey(
    UUID id,
    KeyDigest digest,
    UUID userId,
    String name,
    Role role,
    Scope scope,
    long createdMillis,
    long expiresMillis,
    long lastUsedMillis)
    implements AuthEntry {
  /** The expiry time of a key that never expires. */
  public static final long NEVER = 0;

  /** The longest name, in bytes. */
  public static final int NAME_BYTES_MAX = 255;

  /** Rejects impossible values, and an admin's key with a limited scope. */
  public ApiKey {
    if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
        || createdMillis < 0
        || expiresMillis < 0
        || lastUsedMillis < 0) {
      throw new IllegalArgumentException("impossible API key");
    }
    if (role == Role.ADMIN && !scope.isAll()) {
      throw new IllegalArgumentException("an admin's key has all keys in its scope");
    }
  }

  /** Returns the name by which people know the key: its own, or else its id. */
  public String label() {
    return name.isEmpty() ? id.toString() : name;
  }

  public boolean isExpired(long nowMillis) {
    return expiresMillis != NEVER && nowMillis >= expiresMillis;
  }

  /** Returns this key with the later of the given time and its time of last use. */
  public ApiKey usedAt(long millis) {
    return withTimes(createdMillis, expiresMillis, Math.max(lastUsedMillis, millis));
  }

  public ApiKey withTimes(long created, long expires, long lastUsed) {
    return new ApiKey(id, digest, userId, name, role, scope, created, expires, lastUsed);
  }

  /** Returns this key with the earlier of the given time and its time of last use. */
  ApiKey usedBy(long millis) {
    return withTimes(createdMillis, expiresMillis, Math.min(lastUsedMillis, millis));
  }
}
