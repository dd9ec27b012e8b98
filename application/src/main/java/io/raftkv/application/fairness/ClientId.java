package io.raftkv.application.fairness;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import java.util.List;

/**
 * The names under which a client takes turns.
 *
 * @param user the user's id, or the network of a caller without one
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
        caller instanceof Caller.Known known ? known.principal().userId() : origin.network(),
        List.of(origin.address(), request.connection().port()));
  }
}
