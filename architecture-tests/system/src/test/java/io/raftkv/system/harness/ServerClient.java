package io.raftkv.system.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP client of a server, with its own connection. One thread may use it at a time. */
public final class ServerClient implements AutoCloseable {
  private static final Pattern CODE = Pattern.compile("\"code\":\"([a-z_]+)\"");

  private final URI server;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public ServerClient(URI server) {
    this.server = server;
  }

  /** A server's response. */
  public record Reply(int status, String text) {
    /** Returns the error's stable code, or an empty string if the response is not an error. */
    public String code() {
      Matcher matcher = CODE.matcher(text);
      return matcher.find() ? matcher.group(1) : "";
    }
  }

  /** Sends a request. The headers are names and values in turn. */
  public Reply call(String method, String target, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request = request(target);
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<String> response =
        send(
            request.method(method, HttpRequest.BodyPublishers.ofString(body)),
            HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    return new Reply(response.statusCode(), response.body());
  }

  public Reply get(String target) throws IOException {
    return call("GET", target, "");
  }

  public Reply put(String key, String value, String... headers) throws IOException {
    return call("PUT", "/keys/" + key, value, headers);
  }

  /**
   * Returns the complete body of a response with status 200. {@link #call} describes the headers.
   */
  public byte[] download(String target, String... headers) throws IOException {
    HttpRequest.Builder request = request(target);
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<byte[]> response = send(request, HttpResponse.BodyHandlers.ofByteArray());
    if (response.statusCode() != 200) {
      throw new IllegalStateException(
          target
              + " answered "
              + response.statusCode()
              + " "
              + new String(response.body(), StandardCharsets.UTF_8));
    }
    return response.body();
  }

  private HttpRequest.Builder request(String target) {
    return HttpRequest.newBuilder(server.resolve(target)).timeout(Duration.ofSeconds(30));
  }

  private <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body)
      throws IOException {
    try {
      return http.send(request.build(), body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
