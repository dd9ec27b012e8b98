package io.raftkv.application.fairness;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.domain.access.Credential;
import java.util.List;
import java.util.UUID;

/**
 * The names under which a client takes turns.
 *
 * @param user the id of the API key or user, or the network of a caller without one
 */
public record ClientId(Object user, Object connection) {
  /** The node itself, and its peers. */
  public static final ClientId INTERNAL = new ClientId("", "");

  public static ClientId of(Caller caller) {
    return of(caller, ClientRequest.of(caller.origin()));
  }

  static ClientId of(Caller caller, ClientRequest request) {
    Origin origin = caller.origin();
    return new ClientId(
        caller instanceof Caller.Known known ? identityOf(known) : origin.network(),
        List.of(origin.address(), request.connection().port()));
  }

  /** A tenant has one share, however many API keys it makes. */
  private static UUID identityOf(Caller.Known caller) {
    return caller.root() == null
            && caller.principal().actor().credential() instanceof Credential.Key(UUID id)
        ? id
        : caller.principal().userId();
  }
}
