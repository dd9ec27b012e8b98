package io.raftkv.adapters.http.edge;

import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.application.admission.ClientNetwork;
import io.raftkv.application.api.Arrival;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.label.ChangeLabel;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HttpString;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The origin of a request, determined on first use. Used by the thread that has the call. */
public final class RequestOrigin implements ClientRequest.Tracked {
  private static final HttpString CHANGE = new HttpString("X-Raft-Change");
  private static final HttpString MESSAGE = new HttpString("X-Raft-Message");
  private static final String INVALID_LABEL = "invalid_request";

  private final HttpServerExchange exchange;
  private final RequestTrace trace;
  private final TrustedProxies proxies;
  private final ClientRequest request;
  private @Nullable InetAddress client;
  private @Nullable ChangeLabel label; // set before the request is passed on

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

  /**
   * Reads the headers that label the request's writes.
   *
   * @throws RequestException if they are invalid
   */
  public void readLabel() {
    String id = exchange.getRequestHeaders().getFirst(CHANGE);
    String message = exchange.getRequestHeaders().getFirst(MESSAGE);
    if (id == null && message == null) {
      return;
    }
    try {
      label = ChangeLabel.parse(id, message == null ? null : decoded(message));
    } catch (IllegalArgumentException e) {
      throw RequestException.badRequest(
          INVALID_LABEL, e.getMessage() + "; check X-Raft-Change and X-Raft-Message");
    }
  }

  private static String decoded(String message) {
    try {
      byte[] text = PercentDecoding.decode(message, 0, message.length(), false, INVALID_LABEL);
      return new String(text, StandardCharsets.UTF_8);
    } catch (RequestException _) {
      throw RequestException.badRequest(
          INVALID_LABEL,
          "X-Raft-Message is UTF-8 with percent escapes; write %25 for a percent sign");
    }
  }

  @Override
  public @Nullable ChangeLabel label() {
    return label;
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
  public Arrival arrival() {
    return ClientAddressResolver.arrival(exchange);
  }

  @Override
  public ClientRequest request() {
    return request;
  }
}
