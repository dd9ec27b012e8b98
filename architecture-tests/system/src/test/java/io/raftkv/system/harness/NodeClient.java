package io.raftkv.system.harness;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/**
 * An HTTP client of one node. Each request has a deadline, which includes the whole response.
 * Thread-safe.
 */
public final class NodeClient {
  /** The longest time of a request on a busy machine without faults. */
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final Duration CONNECT = Duration.ofSeconds(2);

  private final HttpClient http;
  private final URI node;
  private final Duration deadline;
  private final List<String> permanentHeaders; // headers of every request, names and values in turn

  public NodeClient(HttpClient http, URI node) {
    this(http, node, TIMEOUT, List.of());
  }

  private NodeClient(HttpClient http, URI node, Duration deadline, List<String> permanentHeaders) {
    this.http = http;
    this.node = node;
    this.deadline = deadline;
    this.permanentHeaders = permanentHeaders;
  }

  /** Returns the connections that all clients of a cluster share. */
  public static HttpClient connections() {
    return builder().build();
  }

  /** Returns the connections that all clients of a cluster with TLS share. */
  public static HttpClient connections(SSLContext context) {
    return builder().sslContext(context).build();
  }

  private static HttpClient.Builder builder() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT);
  }

  /** Returns this client with another deadline. */
  public NodeClient within(Duration newDeadline) {
    return new NodeClient(http, node, newDeadline, permanentHeaders);
  }

  /** Returns this client with these headers for every request, names and values in turn. */
  public NodeClient with(String... headers) {
    return new NodeClient(http, node, deadline, List.of(headers));
  }

  /** Returns whether the failure proves that the request was never sent. */
  public static boolean neverSent(IOException failure) {
    return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
  }

  /**
   * Sends a request with these headers, names and values in turn.
   *
   * @throws IOException if no response came; {@link #neverSent} says whether the request was sent
   */
  public NodeResponse call(String method, String target, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(node.resolve(target))
            .method(
                method,
                body.isEmpty()
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    for (List<String> given : List.of(permanentHeaders, List.of(headers))) {
      if (!given.isEmpty()) {
        request.headers(given.toArray(String[]::new));
      }
    }
    CompletableFuture<HttpResponse<String>> sent =
        http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    try {
      HttpResponse<String> response = sent.get(deadline.toNanos(), TimeUnit.NANOSECONDS);
      Map<String, String> answered = new HashMap<>();
      response.headers().map().forEach((name, values) -> answered.put(name, values.getFirst()));
      return new NodeResponse(response.statusCode(), response.body(), answered);
    } catch (TimeoutException late) {
      sent.cancel(true);
      throw new HttpTimeoutException("no answer to " + method + " " + target + " in " + deadline);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof IOException io) {
        throw io;
      }
      throw new IllegalStateException(failed);
    } catch (InterruptedException e) {
      sent.cancel(true);
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /**
   * Opens a stream of events, which has no deadline.
   *
   * @return the status, as soon as it arrives
   */
  public CompletableFuture<Integer> events(String target, String lastEventId, EventLines events) {
    HttpRequest request =
        HttpRequest.newBuilder(node.resolve(target)).header("Last-Event-ID", lastEventId).build();
    CompletableFuture<Integer> status = new CompletableFuture<>();
    var _ =
        http.sendAsync(
                request,
                response -> {
                  status.complete(response.statusCode());
                  return HttpResponse.BodySubscribers.fromLineSubscriber(events);
                })
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    status.completeExceptionally(failure);
                  }
                });
    return status;
  }

  public NodeResponse get(String target) throws IOException {
    return call("GET", target, "");
  }

  public NodeResponse post(String target, String body) throws IOException {
    return call("POST", target, body);
  }

  public NodeResponse put(String key, String value, String... headers) throws IOException {
    return call("PUT", "/keys/" + key, value, headers);
  }

  /** Sends a linearizable read. */
  public NodeResponse read(String key) throws IOException {
    return get("/keys/" + key);
  }

  public NodeResponse readStale(String key) throws IOException {
    return get("/keys/" + key + "?consistency=stale");
  }

  public NodeResponse delete(String key, String... headers) throws IOException {
    return call("DELETE", "/keys/" + key, "", headers);
  }
}
