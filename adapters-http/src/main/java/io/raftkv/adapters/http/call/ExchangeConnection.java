package io.raftkv.adapters.http.call;

import io.raftkv.application.fairness.ClientRequest;
import io.undertow.server.HttpServerExchange;
import java.net.InetSocketAddress;

/** The connection of an HTTP request, as admission sees it. */
record ExchangeConnection(HttpServerExchange exchange) implements ClientRequest.Connection {
  @Override
  public int port() {
    InetSocketAddress peer = exchange.getSourceAddress();
    return peer == null ? 0 : peer.getPort();
  }

  @Override
  public boolean isGone() {
    return !exchange.getConnection().isOpen()
        || (exchange.isInIoThread() && DisconnectWatcher.hasLeft(exchange));
  }
}
