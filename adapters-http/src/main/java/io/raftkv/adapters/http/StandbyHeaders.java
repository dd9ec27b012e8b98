package io.raftkv.adapters.http;

import io.raftkv.application.api.admin.Standby;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HttpString;

/** The handler that marks the responses of a standby, or of a demoted cluster, as stale. */
record StandbyHeaders(Standby standby, HttpHandler next) implements HttpHandler {
  private static final HttpString STALE = new HttpString("X-Raft-Stale");
  private static final HttpString LAG = new HttpString("X-Raft-Lag-Ms");

  @Override
  public void handleRequest(HttpServerExchange exchange) throws Exception {
    Standby.Status status = standby.status();
    if (!status.takesWrites()) {
      exchange.getResponseHeaders().put(STALE, status.role());
      if (status.lag() != null) {
        exchange.getResponseHeaders().put(LAG, status.lag().toMillis());
      }
    }
    next.handleRequest(exchange);
  }
}
