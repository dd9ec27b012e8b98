package io.raftkv.adapters.http;

import io.raftkv.adapters.http.call.Dispatcher;
import io.raftkv.adapters.http.edge.SecurityHeaders;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.routes.AllRoutes;
import io.raftkv.adapters.http.socket.HttpListener;
import io.raftkv.adapters.http.socket.ParseErrorHandler;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.syntax.RequestIds;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The HTTP server of a node. Thread-safe. */
public final class HttpEndpoint {
  private final HttpListener listener;
  private final Dispatcher dispatcher;

  private HttpEndpoint(HttpListener listener, Dispatcher dispatcher) {
    this.listener = listener;
    this.dispatcher = dispatcher;
  }

  /**
   * Binds the address and starts to serve.
   *
   * @param metrics used only if {@link HttpOptions#metricsEnabled()}
   * @throws IOException if the address cannot be bound
   */
  public static HttpEndpoint start(
      HttpOptions options, UseCases useCases, MetricsExposition metrics, HttpObserver observer)
      throws IOException {
    RequestIds ids = new RequestIds(ThreadLocalRandom.current());
    RequestLog log = new RequestLog(observer, useCases.slow());
    SecurityHeaders headers = new SecurityHeaders(options.edge().strictTransport());
    Dispatcher dispatcher =
        new Dispatcher(
            AllRoutes.of(options, useCases, metrics::scrape),
            useCases.admissionControl(),
            useCases.responseBudget(),
            useCases.requestBudget(),
            options,
            ids,
            log::ended,
            headers);
    return new HttpEndpoint(
        HttpListener.open(
            options,
            new StandbyHeaders(useCases.standby(), dispatcher),
            dispatcher::handleBeyondLimit,
            new ParseErrorHandler(ids, log::unparsed, headers.lines())),
        dispatcher);
  }

  /** Returns the most files that the endpoint opens if it serves this many connections. */
  public static int filesFor(int connections) {
    return connections + HttpListener.EXTRA_FILES;
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit connections() {
    return listener.limit();
  }

  /** Returns the listening address, with the port that was actually bound. */
  public InetSocketAddress address() {
    return listener.address();
  }

  /**
   * Accepts no more connections, and ends each open connection with its next response. Requests are
   * still served. Idempotent.
   */
  public void leave() {
    listener.stopAccepting();
    dispatcher.leave();
  }

  /** Closes the port and all connections at once, as the end of the process would. */
  public void abort() throws InterruptedException {
    listener.stopAccepting();
    listener.close();
  }

  /**
   * Stops accepting connections, waits for the requests under way, then closes all connections.
   * After {@link #leave} it first waits until the clients have moved to other nodes, for at most
   * half of the grace period. Blocks. Idempotent.
   *
   * @param grace the longest time to wait for requests
   * @return whether all requests ended in time
   */
  public boolean stop(Duration grace) throws InterruptedException {
    long now = System.nanoTime();
    long deadline = now + grace.toNanos();
    listener.stopAccepting();
    if (dispatcher.isLeaving()) {
      dispatcher.awaitQuiet(now + grace.toNanos() / 2);
    }
    dispatcher.drain();
    boolean ended = dispatcher.awaitIdle(deadline);
    listener.close();
    return ended;
  }
}
