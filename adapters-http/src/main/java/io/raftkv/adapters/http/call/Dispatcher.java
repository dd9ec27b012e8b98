package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.edge.CrossOrigin;
import io.raftkv.adapters.http.edge.SecurityHeaders;
import io.raftkv.adapters.http.message.Framing;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.RequestLine;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.syntax.RequestIds;
import io.raftkv.application.trace.RequestTrace;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The root handler: gives each request its id, finds its route, and passes it through the {@link
 * AuthHandler}. It also counts the requests under way, and refuses new ones while the node drains.
 */
public final class Dispatcher implements HttpHandler {
  private static final HttpString REQUEST_ID = new HttpString("X-Request-ID");
  private static final HttpString TRACEPARENT = new HttpString("traceparent");

  private static final String AUTH_PREFIX = "/auth/";

  /** The time without requests after which the clients are taken to know that the node leaves. */
  private static final long QUIET_NANOS = 500_000_000;

  private final Routes routes;
  private final AuthHandler auth;
  private final HttpOptions options;
  private final RequestIds ids;
  private final Consumer<HttpCall> log;
  private final ByteBudget bodies;
  private final ResponseBudget responseBudget;
  private final SecurityHeaders securityHeaders;
  private final CrossOrigin crossOrigin;
  private final AtomicInteger underWay = new AtomicInteger();
  private final Object idle = new Object();
  private final Consumer<HttpCall> ended = this::ended;
  private volatile long lastArrival = System.nanoTime() - QUIET_NANOS;
  private volatile boolean leaving;
  private volatile boolean draining;

  /**
   * Creates the handler.
   *
   * @param log receives each call that has ended
   */
  public Dispatcher(
      Routes routes,
      AdmissionControl admissionControl,
      ResponseBudget responseBudget,
      ByteBudget bodies,
      HttpOptions options,
      RequestIds ids,
      Consumer<HttpCall> log,
      SecurityHeaders securityHeaders) {
    this.routes = routes;
    this.auth = new AuthHandler(admissionControl);
    this.options = options;
    this.ids = ids;
    this.log = log;
    this.bodies = bodies;
    this.responseBudget = responseBudget;
    this.securityHeaders = securityHeaders;
    this.crossOrigin = new CrossOrigin(options.edge().corsOrigins());
  }

  @Override
  public void handleRequest(HttpServerExchange exchange) {
    handle(exchange, false);
  }

  /**
   * Handles a request on a connection beyond {@link HttpOptions#maxConnections}. Health checks and
   * metrics are answered; other clients are told to use another node.
   */
  public void handleBeyondLimit(HttpServerExchange exchange) {
    handle(exchange, true);
  }

  private void handle(HttpServerExchange exchange, boolean beyondLimit) {
    if (!exchange.isInIoThread()) {
      // Undertow starts a pipelined request on a worker if the one before has ended there. Routes
      // expect the I/O thread: otherwise Undertow responds with 200 while they wait for the store.
      exchange.dispatch(exchange.getIoThread(), same -> handle(same, beyondLimit));
      return;
    }
    long start = System.nanoTime();
    EventLoops.register(exchange.getIoThread());
    underWay.incrementAndGet();
    lastArrival = start;
    if (leaving || beyondLimit) {
      exchange.setPersistent(false);
    }
    HeaderMap headers = exchange.getRequestHeaders();
    RequestTrace trace = ids.choose(headers.getFirst(REQUEST_ID), traceparent(headers));
    exchange.getResponseHeaders().put(REQUEST_ID, trace.requestId());
    securityHeaders.addTo(exchange.getResponseHeaders());
    crossOrigin.addTo(exchange);
    if (exchange.isHttp10() && exchange.isPersistent()) {
      exchange.getResponseHeaders().put(Headers.CONNECTION, "keep-alive");
    }
    String path = RequestLine.path(exchange);
    Routes.Match match = match(path);
    Route route = match == null ? Route.UNMATCHED : match.route();
    HttpCall call =
        new HttpCall(exchange, options, bodies, responseBudget, route, trace, start, ended);
    exchange.addExchangeCompleteListener(
        (done, next) -> {
          call.notifyEnded();
          next.proceed();
        });
    call.guard(
        () -> {
          if (beyondLimit && !route.isForMonitoring()) {
            throw RequestException.unavailable(
                "overloaded",
                "this node has reached its limit of connections (performance.max_connections); use"
                    + " another one, or retry later");
          }
          route(call, exchange, path, match);
        });
  }

  private Routes.@Nullable Match match(String path) {
    Routes.Match match = routes.match(path);
    return match != null && match.route().isOfAccounts() && !auth.hasAccounts() ? null : match;
  }

  /** Returns the traceparent header, or null if there are several, which contradict each other. */
  private static @Nullable String traceparent(HeaderMap headers) {
    HeaderValues given = headers.get(TRACEPARENT);
    return given == null || given.size() != 1 ? null : given.getFirst();
  }

  private void route(
      HttpCall call, HttpServerExchange exchange, String path, Routes.@Nullable Match match) {
    call.bodyLength(Framing.bodyLength(exchange));
    RequestLine.check(exchange);
    if (draining) {
      throw RequestException.unavailable("shutting_down", "this node stops; use another one");
    }
    if (match == null) {
      auth.pass(
          call,
          Rule.PUBLIC,
          () -> {
            throw unknownPath(path);
          });
      return;
    }
    if (crossOrigin.allowsPreflight(exchange, match.route().allow())) {
      call.empty(204);
      return;
    }
    crossOrigin.refuseForeignWrite(exchange);
    boolean isOverridden = MethodOverride.apply(exchange, match.route());
    Route.Entry entry = match.route().entry(exchange.getRequestMethod());
    if (entry == null) {
      call.header(Headers.ALLOW, match.route().allow());
      throw new RequestException(
          405,
          "method_not_allowed",
          "this path takes " + match.route().allow() + match.route().endingHint());
    }
    call.origin().readLabel();
    auth.pass(
        call,
        entry.rule(),
        () -> {
          if (isOverridden) {
            MethodOverride.handle(call, entry, path.substring(match.keyStart(), match.keyEnd()));
            return;
          }
          if (match.keyStart() > 0) {
            byte[] written =
                PercentDecoding.decode(
                    path, match.keyStart(), match.keyEnd(), false, "invalid_key");
            call.key(match.route().takesSlashes() ? call.query().key(written, "the key") : written);
          }
          if (entry.refusesUnknownParameters()) {
            call.query().refuseUnknown(entry.parameters(), call.name());
            call.refuseUnusedBody();
          }
          entry.action().handle(call);
        });
  }

  private RequestException unknownPath(String path) {
    return path.startsWith(AUTH_PREFIX) && !auth.checksCredentials() && !auth.hasAccounts()
        ? new RequestException(
            404,
            "auth_disabled",
            "access control is off at this node, so it has no accounts; auth.enabled = true with"
                + " an auth.jwt_secret turns it on")
        : new RequestException(
            404,
            "not_found",
            routes.takesSlashes(path)
                ? "there is no such path; write the slashes of a name as %2F if one is first, last,"
                    + " doubled, or beside . or ..; GET /keys?prefix=app/&delimiter=/ lists a folder"
                : "there is no such path; GET / lists them");
  }

  private void ended(HttpCall call) {
    if (underWay.decrementAndGet() == 0 && draining) {
      synchronized (idle) {
        idle.notifyAll();
      }
    }
    log.accept(call);
  }

  /**
   * Serves on, but ends each connection with its next response, so that clients move to other
   * nodes. A client whose connection is cut cannot know whether its last request was applied.
   */
  public void leave() {
    leaving = true;
  }

  /** Returns whether the node still serves while its clients move to other nodes. */
  public boolean isLeaving() {
    return leaving && !draining;
  }

  /** Waits until requests stop arriving, or until the deadline. Blocks. */
  public void awaitQuiet(long deadlineNanos) throws InterruptedException {
    synchronized (idle) {
      while (true) {
        long now = System.nanoTime();
        long nanos = Math.min(lastArrival + QUIET_NANOS - now, deadlineNanos - now);
        if (nanos <= 0) {
          return;
        }
        idle.wait(1 + nanos / 1_000_000);
      }
    }
  }

  /** Refuses new requests from now on. */
  public void drain() {
    leaving = true;
    draining = true;
  }

  /** Waits until no request is under way. Returns false if the deadline passes first. Blocks. */
  public boolean awaitIdle(long deadlineNanos) throws InterruptedException {
    synchronized (idle) {
      while (underWay.get() > 0) {
        long millis = (deadlineNanos - System.nanoTime()) / 1_000_000;
        if (millis <= 0) {
          return false;
        }
        idle.wait(millis);
      }
      return true;
    }
  }
}
