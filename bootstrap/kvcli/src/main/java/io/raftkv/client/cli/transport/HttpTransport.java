package io.raftkv.client.cli.transport;

import io.raftkv.client.cli.io.CliException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * HTTP calls to the first of several servers that can serve them. All calls but {@link #send}
 * block. Not thread-safe, except for {@link #send}.
 */
public final class HttpTransport implements AutoCloseable {
  public static final String BACKUP = "/admin/backup";

  private static final byte[] NOTHING = {};

  /** The time after a response in which a server is not asked again whether it is ready. */
  private static final Duration RECENT = Duration.ofSeconds(1);

  /** Requests on the state of the server that answers, ready or not. */
  private static final Set<String> ABOUT_ONE_SERVER =
      Set.of("/health", "/ready", "/stats", "/cluster/leadership", "/admin/snapshot");

  private final List<URI> servers;
  private final Duration timeout;
  private final Map<String, String> headers;
  private final Supplier<HttpClient> clients;
  private final StaleNotice stale;
  private final Runnable end;
  private HttpClient http;
  private @Nullable URI current;
  private long currentSince;
  private CommandChange change = CommandChange.NONE;

  /**
   * Creates calls that connect when they are first used.
   *
   * @param servers base URLs such as {@code http://localhost:8080}, in the order of use
   * @param headers the headers of every request
   * @param clients returns the HTTP client to use, which is another one after a change of its TLS
   *     files
   * @param end what {@link #close} runs
   */
  public HttpTransport(
      List<URI> servers,
      Duration timeout,
      Map<String, String> headers,
      StaleNotice stale,
      Supplier<HttpClient> clients,
      Runnable end) {
    this.servers = servers;
    this.timeout = timeout;
    this.headers = headers;
    this.clients = clients;
    this.stale = stale;
    this.end = end;
    http = clients.get();
  }

  /**
   * Creates an HTTP client for calls.
   *
   * @param tls the TLS settings, or null if no server uses https
   */
  public static HttpClient newClient(Duration timeout, @Nullable SSLContext tls) {
    // Without a context and parameters, the client loads the JDK's defaults with all trusted
    // certificates, even for plain HTTP. Empty parameters leave the defaults to each connection.
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(timeout)
        .sslContext(tls == null ? NoTls.context() : tls)
        .sslParameters(new SSLParameters())
        .build();
  }

  /** Returns the text, encoded as one segment of a path or as the value of a parameter. */
  public static String escaped(String text) {
    String encoded = URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    // A path segment "." or ".." would be taken for a step in the path.
    return encoded.equals(".") || encoded.equals("..") ? encoded.replace(".", "%2E") : encoded;
  }

  /**
   * Sends a request and returns the response.
   *
   * @throws CliException if no server answers
   */
  public HttpReply call(String method, String target, byte[] body) {
    return call(method, target, body, Map.of());
  }

  /** Works as the method above, with further headers. */
  public HttpReply call(
      String method, String target, byte[] body, Map<String, String> extraHeaders) {
    boolean isWrite = CommandChange.covers(method, target);
    HttpReply refusal = isWrite ? change.begin(this) : null;
    if (refusal != null) {
      return refusal;
    }
    Map<String, String> label = isWrite ? change.headers() : Map.of();
    return callFirstReachable(
        method,
        target,
        body,
        (server, request) -> {
          extraHeaders.forEach(request::setHeader);
          label.forEach(request::setHeader);
          return http.send(
              request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofByteArray());
        });
  }

  /**
   * Downloads a body of any length. The timeout limits the silence between two parts of the body,
   * not the whole download.
   *
   * @throws CliException if no server can be reached, the server falls silent, or the file cannot
   *     be written
   */
  public HttpReply download(String target, Download into) {
    return callFirstReachable(
        "GET", target, NOTHING, (server, request) -> await(server, request, into));
  }

  private HttpResponse<byte[]> await(URI server, HttpRequest.Builder request, Download into)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<byte[]>> response = http.sendAsync(request.build(), into);
    long received = -1;
    while (into.received() != received) {
      received = into.received();
      try {
        return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // the loop ends only if nothing has arrived since the last check
      } catch (ExecutionException e) {
        into.throwIfWriteFailed();
        if (into.received() > 0) { // the next server would continue the same file
          throw new CliException(
              CliException.UNREACHABLE, "the connection to " + server + " was lost; try again");
        }
        throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
      }
    }
    response.cancel(true);
    throw new CliException(
        CliException.UNREACHABLE,
        server
            + " sent nothing for "
            + timeout.toMillis()
            + " ms; if it has much to prepare, allow more time with --timeout");
  }

  /**
   * Opens a response that never ends. Returns as soon as the server begins to answer. If there are
   * several servers, they share the timeout.
   *
   * @param extraHeaders the headers to send besides the usual ones
   * @throws IOException if the server cannot be reached or does not answer in time
   */
  HttpResponse<Flow.Publisher<List<ByteBuffer>>> stream(
      URI server, String target, Map<String, String> extraHeaders)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server + target)).GET();
    headers.forEach(request::header);
    extraHeaders.forEach(request::header);
    try {
      http = clients.get(); // a watch may outlive the client's certificate
    } catch (CliException replaced) {
      // Somebody is replacing the TLS files. The old ones serve until the next attempt.
    }
    LongTarget post = LongTarget.of("GET", target);
    return stream(server, post == null ? request : post.replace(server, request));
  }

  private HttpResponse<Flow.Publisher<List<ByteBuffer>>> stream(
      URI server, HttpRequest.Builder request) throws IOException, InterruptedException {
    // The request has no timeout of its own, which would also limit the body in newer versions of
    // Java.
    var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofPublisher());
    try {
      return stale.check(
          response.get(timeout.toMillis() / servers.size() + 1, TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      throw new HttpTimeoutException(server + " did not answer");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      response.cancel(true); // has no effect on a response that has arrived
    }
  }

  /** Sends a request to one server without waiting for the response. */
  public CompletableFuture<HttpResponse<byte[]>> send(
      URI server, String method, String target, byte[] body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + target))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
            .timeout(timeout);
    headers.forEach(request::header);
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  /** Makes the later writes of keys belong to a change, and returns this transport. */
  public HttpTransport writing(CommandChange next) {
    change = next;
    return this;
  }

  /** Returns calls to one of the servers, ready or not. They end with this transport. */
  public HttpTransport only(URI server) {
    return new HttpTransport(List.of(server), timeout, headers, stale, clients, () -> {});
  }

  /** Returns the longest time to wait for a response. */
  public Duration timeout() {
    return timeout;
  }

  /** Returns the base URLs of the servers, in the order of use. */
  public List<URI> servers() {
    return List.copyOf(servers);
  }

  /** Returns the servers as text for messages. */
  String serverNames() {
    return servers.stream().map(URI::toString).collect(Collectors.joining(", "));
  }

  /** An exchange of a request and its response with one server. */
  @FunctionalInterface
  private interface Exchange {
    /** Sends the request and waits for the response. */
    HttpResponse<byte[]> send(URI server, HttpRequest.Builder request)
        throws IOException, InterruptedException;
  }

  /**
   * The result of a request to one server.
   *
   * @param reply the reply, or null if there is none
   * @param reason the reason why another server may do better; empty if the reply is final
   */
  private record Attempt(@Nullable HttpReply reply, String reason) {}

  private HttpReply callFirstReachable(
      String method, String target, byte[] body, Exchange exchange) {
    if (servers.size() > 1) {
      return callInTurn(method, target, body, exchange);
    }
    Attempt only = attempt(servers.getFirst(), method, target, body, exchange);
    if (only.reply() == null) {
      throw new CliException(CliException.UNREACHABLE, only.reason());
    }
    return only.reply();
  }

  /** Tries one server after the other, until one of them does not refuse for reasons of its own. */
  private HttpReply callInTurn(String method, String target, byte[] body, Exchange exchange) {
    boolean aboutOneServer = ABOUT_ONE_SERVER.contains(target);
    long end = System.nanoTime() + timeout.toNanos();
    List<URI> left = new ArrayList<>(servers);
    List<String> reasons = new ArrayList<>();
    boolean refused = false;
    while (!left.isEmpty()) {
      List<EndpointSelector.Candidate> candidates = candidates(left, aboutOneServer);
      EndpointSelector.Candidate best = candidates.getFirst();
      boolean late = System.nanoTime() - end >= 0;
      if (best.state() == EndpointSelector.State.SILENT
          || (late && best.state() != EndpointSelector.State.READY)) {
        candidates.forEach(candidate -> reasons.add(candidate.reason()));
        break;
      }
      left.remove(best.server());
      Attempt attempt = attempt(best.server(), method, target, body, exchange);
      HttpReply reply = attempt.reply();
      if (reply != null && (aboutOneServer || attempt.reason().isEmpty())) {
        current = best.server();
        currentSince = System.nanoTime();
        return reply;
      }
      refused |= reply != null && !reply.isProxyFailure();
      reasons.add(attempt.reason());
    }
    throw new CliException(
        refused ? CliException.REFUSED : CliException.UNREACHABLE,
        "no server has done it: " + String.join("; ", reasons));
  }

  /** Returns the servers to use, the best one first. */
  private List<EndpointSelector.Candidate> candidates(List<URI> left, boolean anyResponse) {
    URI recent = current;
    if (recent != null
        && left.contains(recent)
        && System.nanoTime() - currentSince < RECENT.toNanos()) {
      return List.of(new EndpointSelector.Candidate(recent, EndpointSelector.State.READY, ""));
    }
    try {
      return new EndpointSelector(server -> send(server, "GET", "/ready", NOTHING), timeout)
          .candidates(left, anyResponse);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliException(CliException.UNREACHABLE, "interrupted; the request was not sent");
    }
  }

  /**
   * Sends a request to one server.
   *
   * @throws CliException if the outcome of a write is unknown, so that no other server may get it
   */
  private Attempt attempt(
      URI server, String method, String target, byte[] body, Exchange exchange) {
    boolean repeatable = CallErrors.isRepeatable(method, target);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + target))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    headers.forEach(request::header);
    try {
      LongTarget post = LongTarget.of(method, target);
      HttpResponse<byte[]> response =
          exchange.send(server, post == null ? request : post.replace(server, request));
      HttpReply reply = HttpReply.of(stale.check(response));
      if (reply.isProxyFailure()) {
        String what = CallErrors.proxyFailure(server, reply.status());
        if (!repeatable) {
          throw CallErrors.noResponse(method, target, what);
        }
        return new Attempt(reply, what);
      }
      if (isForeign(server, reply)) {
        String what = NonRaftKvDetector.describe(server, reply);
        if (reply.status() < 300
            && (!repeatable || target.replaceFirst("\\?.*", "").equals(BACKUP))) {
          // No other server may get the write, or continue the file of a download.
          throw new CliException(CliException.UNREACHABLE, what);
        }
        return new Attempt(null, what);
      }
      return new Attempt(
          reply,
          reply.isForAnotherServer() ? server + ": " + reply.json().path("error").asText() : "");
    } catch (IOException e) {
      String reason = CallErrors.reason(server, e, timeout);
      if (repeatable || CallErrors.isBeforeRequest(e)) {
        return new Attempt(null, reason);
      }
      throw CallErrors.noResponse(method, target, reason);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CallErrors.noResponse(method, target, "interrupted");
    }
  }

  /**
   * Returns whether the reply is not from a RaftKV server. If a proxy may have removed the marks of
   * one, another request decides. A proxy that wants credentials is not a foreign server.
   */
  private boolean isForeign(URI server, HttpReply reply) throws InterruptedException {
    if (NonRaftKvDetector.isMarked(reply) || reply.status() == 401 || reply.status() == 403) {
      return false;
    }
    try {
      HttpResponse<byte[]> status =
          send(server, "GET", "/ready", NOTHING).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return !NonRaftKvDetector.hasStatus(HttpReply.of(status));
    } catch (ExecutionException | TimeoutException e) {
      return true;
    }
  }

  @Override
  public void close() {
    end.run();
  }
}
