package io.raftkv.client.cli.transport;

import java.net.http.HttpClient;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that is replaced when its settings change, such as the content of a TLS file. Not
 * thread-safe.
 */
public final class ReloadingHttpClient implements AutoCloseable {
  private @Nullable HttpClient client;
  private List<?> settings = List.of();

  /** Returns the client for these settings. The maker creates it, unless it exists already. */
  public HttpClient get(List<?> wanted, Supplier<HttpClient> maker) {
    HttpClient current = client;
    if (current != null && settings.equals(wanted)) {
      return current;
    }
    HttpClient made = maker.get();
    if (current != null) {
      current.shutdownNow(); // close() would wait for a lost connection
    }
    client = made;
    settings = wanted;
    return made;
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
