package io.raftkv.client.cli.transport;

import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The note that a command reads from a standby or a demoted cluster, printed once. Thread-safe. */
public final class StaleNotice {
  static final String ROLE = "x-raft-stale";
  static final String LAG = "x-raft-lag-ms";

  private final Consumer<String> hint;
  private final AtomicBoolean isPrinted = new AtomicBoolean();

  public StaleNotice(Consumer<String> hint) {
    this.hint = hint;
  }

  /** Looks for the mark in a response, unless that is an error or is about the cluster itself. */
  <T> HttpResponse<T> check(HttpResponse<T> response) {
    String role = response.headers().firstValue(ROLE).orElse(null);
    if (role != null
        && (response.statusCode() < 300 || response.statusCode() == 404)
        && !response
            .uri()
            .getRawPath()
            .matches("/(admin/standby|admin/backup|auth/login|cluster).*")) {
      check(role, response.headers().firstValue(LAG).orElse(null));
    }
    return response;
  }

  void check(@Nullable String role, @Nullable String lagMillis) {
    if (role != null && !isPrinted.getAndSet(true)) {
      hint.accept(
          "Note: the data may be stale; this cluster is "
              + (role.equals("demoted") ? "demoted" : "a standby")
              + (lagMillis != null && lagMillis.matches("[0-9]+")
                  ? ", up to " + lagMillis + " ms behind its primary"
                  : ""));
    }
  }
}
