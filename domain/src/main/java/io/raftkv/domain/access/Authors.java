package io.raftkv.domain.access;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The authors in the history, by an auth state. An author is one id: that of a user, or for a write
 * by an API key the first half of the user's id and the second half of the key's. So the user stays
 * known after the key was revoked. For one request at a time.
 */
public final class Authors {
  private final AuthState state;
  private final Map<UUID, Optional<User>> users = new HashMap<>();

  public Authors(AuthState state) {
    this.state = state;
  }

  /** Returns the author of the actor's writes. */
  public static UUID of(Actor actor) {
    return actor.credential() instanceof Credential.Key(UUID key)
        ? of(actor.userId(), key)
        : actor.userId();
  }

  static UUID of(UUID user, UUID key) {
    return new UUID(user.getMostSignificantBits(), key.getLeastSignificantBits());
  }

  /** Returns the author's user; null if that was deleted. */
  public @Nullable User user(UUID author) {
    ApiKey key = state.keyOfAuthor(author);
    User known = state.user(key == null ? author : key.userId());
    return known != null
        ? known
        : users.computeIfAbsent(author, state::userOfRevokedKey).orElse(null);
  }

  /** Returns the name of the author's API key, or the end of its id; null if it used none. */
  public @Nullable String apiKey(UUID author) {
    ApiKey key = state.keyOfAuthor(author);
    if (key != null) {
      return key.label();
    }
    String id = author.toString();
    return state.user(author) != null || user(author) == null
        ? null
        : "…" + id.substring(id.lastIndexOf('-') + 1);
  }
}
