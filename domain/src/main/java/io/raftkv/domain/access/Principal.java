package io.raftkv.domain.access;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller and its rights, according to the auth state.
 *
 * @param name the user's name
 * @param scope the keys that are in both the user's scope and the API key's scope. The APIs show
 *     it. Only the rights decide, since named roles add to them
 * @param loopbackOnly whether the caller may connect only from the server's own machine, because it
 *     logged in with a default password
 * @param apiKey the {@link ApiKey#label} of the caller's API key; null for other credentials
 */
public record Principal(
    Actor actor,
    String name,
    Scope scope,
    Rights rights,
    boolean loopbackOnly,
    @Nullable String apiKey) {

  public UUID userId() {
    return actor.userId();
  }

  /** Returns the highest role that the caller has for any key. */
  public Role role() {
    return rights.role();
  }
}
