package io.raftkv.application.load;

import io.raftkv.application.api.Caller;
import org.jspecify.annotations.Nullable;

/**
 * A client, or one of its connections.
 *
 * @param user null if the client has not authenticated
 * @param port 0 for all connections; negative for a connection to a Unix socket
 * @param apiKey the name of the client's API key; null for other credentials
 */
public record Client(@Nullable String user, String address, int port, @Nullable String apiKey) {
  public Client(@Nullable String user, String address, int port) {
    this(user, address, port, null);
  }

  public static Client of(Caller caller, int port) {
    String address = caller.origin().address();
    return caller instanceof Caller.Known known
        ? new Client(known.principal().name(), address, port, known.principal().apiKey())
        : new Client(null, address, port);
  }

  public Client withoutPort() {
    return new Client(user, address, 0, apiKey);
  }
}
