package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.edge.RequestOrigin;
import io.raftkv.adapters.http.edge.SecurityHeaders;
import io.raftkv.adapters.http.message.EarlyResponse;
import io.raftkv.adapters.http.message.Framing;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestBody;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.Reservation;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.key.UnreadableValueException;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import io.undertow.util.SameThreadExecutor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.logging.log4j.CloseableThreadContext;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;

/**
 * One HTTP request and its response, as the routes see them. Used by one thread at a time: the
 * exchange's I/O thread, or a worker to which the I/O thread has handed the request.
 */
public final class HttpCall {
  /** The size from which bodies are parsed, and values written as JSON, on a worker. */
  public static final int WORKER_BYTES = 8 * 1024;

  /** The content type of values and backups, which are plain bytes. */
  public static final String BYTES = "application/octet-stream";

  static final String JSON = "application/json";
  private static final byte[] NO_BYTES = {};
  private static final byte[] EMPTY_OBJECT = {'{', '}'};

  private static final Logger LOG = LogManager.getLogger(HttpCall.class);

  private final HttpServerExchange exchange;
  private final HttpOptions options;
  private final Route route;
  private final RequestOrigin origin;
  private final long startNanos;
  private final ByteBudget bodies;
  private final Reservation reservation;
  private final Consumer<HttpCall> ended;
  private byte[] key = NO_BYTES;
  private long bodyLength = Framing.UNKNOWN;
  private @Nullable RequestBody body;
  private boolean endNotified;
  private @Nullable Query query;
  private boolean isQueryFromBody;
  private Admission.@Nullable Granted admission;

  /**
   * Creates a call whose head has been read.
   *
   * @param startNanos the time when the head was read, by {@link System#nanoTime}
   * @param ended called once the call is over
   */
  HttpCall(
      HttpServerExchange exchange,
      HttpOptions options,
      ByteBudget bodies,
      ResponseBudget responseBudget,
      Route route,
      RequestTrace trace,
      long startNanos,
      Consumer<HttpCall> ended) {
    this.exchange = exchange;
    this.options = options;
    this.bodies = bodies;
    this.reservation =
        responseBudget.open(() -> exchange.getIoThread().execute(this::closeConnection));
    this.route = route;
    this.origin =
        new RequestOrigin(
            exchange,
            trace,
            options.edge().trustedProxies(),
            new ClientRequest(new ExchangeConnection(exchange), route.isVital()));
    this.startNanos = startNanos;
    this.ended = ended;
  }

  public HttpOptions options() {
    return options;
  }

  /** Returns the decoded key of the path, or an empty array if the route has no key. */
  public byte[] rawKey() {
    return key;
  }

  void key(byte[] decoded) {
    key = decoded;
  }

  public HeaderMap requestHeaders() {
    return exchange.getRequestHeaders();
  }

  public HeaderMap responseHeaders() {
    return exchange.getResponseHeaders();
  }

  /** Sets the length of the request body, as {@link Framing} found it. */
  void bodyLength(long bytes) {
    bodyLength = bytes;
  }

  /** Returns the request body, as far as it has been read, or null if the route did not read it. */
  public @Nullable RequestBody readBody() {
    return body;
  }

  /** Notifies the listener, once, that the response was sent or never will be. */
  void notifyEnded() {
    if (!endNotified) {
      endNotified = true;
      reservation.close();
      origin.request().ended();
      ended.accept(this);
    }
  }

  /** Returns the route, or {@link Route#UNMATCHED} if the path has none. */
  public Route route() {
    return route;
  }

  public HttpServerExchange exchange() {
    return exchange;
  }

  public RequestOrigin origin() {
    return origin;
  }

  /** Returns the method and the route's template, which is the call's name in the audit log. */
  public String name() {
    return exchange.getRequestMethod() + " " + route.template();
  }

  /** Records that the call was admitted. */
  void admit(Admission.Granted passed) {
    admission = passed;
  }

  /** Returns what the caller may reach. Only for routes with a rule for callers. */
  public Admission.Granted admission() {
    return Objects.requireNonNull(admission, "a route that is open to all has no caller");
  }

  /** Returns the user who calls, or fails if nobody needs an account any more. */
  public Caller.Known knownCaller() {
    if (admission().caller() instanceof Caller.Known known) {
      return known;
    }
    throw RequestException.of(AccountProblems.disabled());
  }

  /** Returns whether the caller may reach all keys. */
  public boolean reachesAllKeys() {
    return admission == null || admission.reachesAllKeys();
  }

  /** Returns whether the caller may see hashes of the state. */
  public boolean seesStateHash() {
    return admission == null || admission.seesStateHash();
  }

  /** Returns a view of the store that is limited to the caller's keys. */
  public KeyValueStore store() {
    return admission().store();
  }

  /** Returns the watches, limited to the caller's keys. */
  public Watches watches() {
    return admission().watches();
  }

  /** Returns the nanoseconds since the head was read. */
  public long nanos() {
    return System.nanoTime() - startNanos;
  }

  /** Returns the memory for the response. */
  public Reservation reservation() {
    return reservation;
  }

  public Query query() {
    Query parsed = query;
    if (parsed == null) {
      parsed = Query.parse(exchange.getQueryString());
      query = parsed;
    }
    return parsed;
  }

  void queryFromBody(Query parsed) {
    query = parsed;
    isQueryFromBody = true;
  }

  /** Runs the step, and responds with an error if the step throws. */
  public void guard(Runnable step) {
    try {
      step.run();
    } catch (RequestException error) {
      fail(error);
    } catch (RuntimeException | Error e) {
      failInternally(e);
    }
  }

  /** Continues with the reply on the I/O thread. No thread waits for the reply. */
  public <T> void await(CompletableFuture<T> future, Consumer<T> then) {
    if (future.isDone() && exchange.isInIoThread()) {
      continueWith(future, then);
      return;
    }
    Runnable attach =
        () -> {
          var _ =
              future.whenComplete(
                  (reply, thrown) ->
                      exchange.getIoThread().execute(() -> continueWith(future, then)));
        };
    if (exchange.isInIoThread()) {
      exchange.dispatch(SameThreadExecutor.INSTANCE, attach);
    } else {
      attach.run();
    }
  }

  private <T> void continueWith(CompletableFuture<T> future, Consumer<T> then) {
    try {
      T reply = future.join();
      guard(() -> then.accept(reply));
    } catch (CompletionException e) {
      failInternally(e.getCause() == null ? e : e.getCause());
    }
  }

  /** Continues on a worker. */
  public void onWorker(Runnable step) {
    exchange.dispatch(exchange.getConnection().getWorker(), () -> guard(step));
  }

  /** Returns an executor for work that may block. */
  public Executor worker() {
    return exchange.getConnection().getWorker();
  }

  /** Runs the step once the response was sent or never will be. */
  public void whenEnded(Runnable step) {
    RequestBody.whenEnded(exchange, step);
  }

  /** Continues with the reply on a worker. Must be called on a worker. */
  public <T> void awaitOnWorker(CompletableFuture<T> future, Consumer<T> then) {
    var _ =
        future.whenCompleteAsync(
            (reply, thrown) -> continueWith(future, then), exchange.getConnection().getWorker());
  }

  /**
   * Receives the body, then continues with it on the I/O thread. If the body arrived later than the
   * head, the caller's rights are checked again first.
   */
  public void body(Consumer<byte[]> then) {
    body(options.maxRequestBytes(), then);
  }

  /** Receives a body that has a limit of its own, in bytes. */
  public void body(int bytesMax, Consumer<byte[]> then) {
    if (isQueryFromBody) {
      throw RequestException.badRequest(
          "invalid_request", name() + " needs its body, so it takes no " + MethodOverride.NAME);
    }
    if (exchange.isRequestComplete()) {
      then.accept(NO_BYTES);
    } else {
      RequestBody coming = unread();
      coming.receive(
          bytesMax,
          bytes ->
              AuthHandler.confirm(this, admission, coming.wasAwaited(), () -> then.accept(bytes)));
    }
  }

  /** Continues unless the request has a body, whose sender expects more than the route does. */
  public void withoutBody(Runnable then) {
    if (isQueryFromBody) {
      then.run();
      return;
    }
    body(
        bytes -> {
          // Libraries for JSON send {} for no body. In a PUT, that may be the value of a key.
          boolean isPut = exchange.getRequestMethod().equals(Methods.PUT);
          if (bytes.length > 0 && (isPut || !Arrays.equals(bytes, EMPTY_OBJECT))) {
            throw takesNoBody();
          }
          then.run();
        });
  }

  /**
   * Refuses a GET or DELETE with a form or JSON, whose prefix or condition would be ignored. The
   * head decides that, so that no response waits for a body that nobody needs.
   */
  void refuseUnusedBody() {
    HttpString method = exchange.getRequestMethod();
    if (bodyLength > EMPTY_OBJECT.length
        && (method.equals(Methods.GET) || method.equals(Methods.DELETE))
        && requestHeaders().contains(Headers.CONTENT_TYPE)) {
      throw takesNoBody();
    }
  }

  private RequestException takesNoBody() {
    return RequestException.badRequest(
        "invalid_request",
        name() + " takes no body; send parameters in the query" + route.endingHint());
  }

  private RequestBody unread() {
    RequestBody unread = body;
    if (unread == null) {
      unread =
          new RequestBody(
              exchange,
              options,
              bodies,
              bodyLength,
              startNanos + options.readTimeout().toNanos(),
              this::guard);
      body = unread;
    }
    return unread;
  }

  /** Responds without a body. */
  public void empty(int status) {
    exchange.setStatusCode(status);
    if (exchange.isRequestComplete()) {
      exchange.endExchange();
    } else {
      respondBeforeBody(ByteBuffer.wrap(NO_BYTES));
    }
  }

  /** Responds with a body. */
  public void send(int status, String contentType, ByteBuffer content) {
    reservation.startSending();
    origin.request().answered();
    exchange.setStatusCode(status);
    HeaderMap headers = exchange.getResponseHeaders();
    headers.put(Headers.CONTENT_TYPE, contentType);
    if (!contentType.equals(BYTES)) {
      SecurityHeaders.addForText(headers);
    }
    if (!exchange.isRequestComplete()) {
      respondBeforeBody(content);
    } else if (exchange.getRequestMethod().equals(Methods.HEAD)) {
      headers.put(Headers.CONTENT_LENGTH, content.remaining());
      exchange.endExchange();
    } else {
      exchange.getResponseSender().send(content);
    }
  }

  private void respondBeforeBody(ByteBuffer content) {
    new EarlyResponse(exchange, unread(), this::notifyEnded, this::closeConnection).send(content);
  }

  /** Responds with a short JSON object. */
  public void json(int status, Json.Fields fields) {
    send(status, JSON, Json.object(fields));
  }

  /** Responds with the error. If a response is already under way, closes the connection instead. */
  public void fail(RequestException error) {
    if (exchange.isResponseStarted()) {
      closeConnection();
      return;
    }
    String seconds = error.retryAfter();
    if (seconds != null) {
      header(Headers.RETRY_AFTER, seconds);
    }
    if (error.status() == 401) {
      header(Headers.WWW_AUTHENTICATE, "Bearer");
    }
    if (error.isClosing()) {
      exchange.setPersistent(false);
    }
    if (!EventSources.tryRespond(this, error)) {
      send(error.status(), JSON, error.json());
    }
  }

  void closeConnection() {
    exchange.setPersistent(false);
    IoUtils.safeClose(exchange.getConnection());
    Connectors.terminateRequest(exchange);
    Connectors.terminateResponse(exchange);
  }

  public void refuse(Refusal why) {
    fail(RequestException.refused(why));
  }

  private void failInternally(Throwable thrown) {
    if (thrown instanceof RejectedExecutionException && exchange.isComplete()) {
      LOG.debug(
          "request {} has been answered, but its connection's thread ends", origin.requestId());
      return;
    }
    try (var _ = CloseableThreadContext.putAll(origin.trace().fields())) {
      if (thrown instanceof UnreadableValueException damage && !damage.isPassing()) {
        LOG.error("request {} failed: {}", origin.requestId(), damage.getMessage());
        fail(RequestException.of(Problems.valueDamaged()));
        return;
      }
      LOG.error("request {} failed unexpectedly", origin.requestId(), thrown);
    }
    fail(
        new RequestException(
            500, "internal", "internal error; the server's log has more of " + origin.requestId()));
  }

  public void header(HttpString name, String value) {
    exchange.getResponseHeaders().put(name, value);
  }
}
