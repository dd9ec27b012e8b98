package io.raftkv.adapters.http.edge;

import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.application.admission.ClientNetwork;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.trace.RequestTrace;
import io.undertow.server.HttpServerExchange;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** The origin of a request, determined on first use. Used by the thread that has the call. */
public final class RequestOrigin implements ClientRequest.Tracked {
  private final HttpServerExchange exchange;
  private final RequestTrace trace;
  private final TrustedProxies proxies;
  private final ClientRequest request;
  private @Nullable InetAddress client;

  public RequestOrigin(
      HttpServerExchange exchange,
      RequestTrace trace,
      TrustedProxies proxies,
      ClientRequest request) {
    this.request = request;
    this.exchange = exchange;
    this.trace = trace;
    this.proxies = proxies;
  }

  /** Returns the sender's address, as far as it can be known: see {@link ClientAddressResolver}. */
  InetAddress client() {
    InetAddress known = client;
    if (known == null) {
      known = ClientAddressResolver.of(exchange, proxies);
      client = known;
    }
    return known;
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  @Override
  public String address() {
    return client().getHostAddress();
  }

  @Override
  public String network() {
    return ClientNetwork.of(client());
  }

  @Override
  public boolean isLocal() {
    return ClientAddressResolver.isLocal(exchange);
  }

  @Override
  public ClientRequest request() {
    return request;
  }
}
