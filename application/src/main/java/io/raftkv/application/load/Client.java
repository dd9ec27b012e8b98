package io.raftkv.application.load;

import io.raftkv.application.api.Caller;
import org.jspecify.annotations.Nullable;

/**
 * A client, or one of its connections.
 *
 * @param user null if the client has not authenticated
 * @param port 0 for all connections; negative for a connection to a Unix socket
 */
public record Client(@Nullable String user, String address, int port) {
  public static Client of(Caller caller, int port) {
    return new Client(
        caller instanceof Caller.Known known ? known.principal().name() : null,
        caller.origin().address(),
        port);
  }

  public Client withoutPort() {
    return new Client(user, address, 0);
  }
}
