package io.raftkv.client.cli.context;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * HTTP calls with backoff, for commands that must survive an outage of the servers. The caller
 * repeats a request until it has a response. Each outage is reported once. Not thread-safe.
 */
public final class RetriedCalls implements AutoCloseable {
  private static final long PAUSE_FIRST_MILLIS = 100;
  private static final long PAUSE_MAX_MILLIS = 1_000;

  private final CliContext cli;
  private HttpTransport server;
  private CommandChange change = CommandChange.NONE;
  private @Nullable CliException outage;
  private long pauseMillis = PAUSE_FIRST_MILLIS;

  public RetriedCalls(CliContext cli) {
    this.cli = cli;
    this.server = cli.connect();
  }

  /** Makes the later writes of keys belong to a change. */
  public void writing(CommandChange next) {
    change = next;
  }

  /** Returns the longest time to wait for a response. */
  public Duration timeout() {
    return server.timeout();
  }

  /** Sends a request, after a pause if the last one failed. Returns null if no server serves it. */
  public @Nullable HttpReply attempt(String method, String target, byte[] body) {
    return attempt(method, target, body, Map.of());
  }

  /** Works as the method above, with further headers. */
  public @Nullable HttpReply attempt(
      String method, String target, byte[] body, Map<String, String> headers) {
    try {
      if (outage != null) {
        backOff(outage);
      }
      HttpReply reply = server.writing(change).call(method, target, body, headers);
      if (reply.isTemporaryFailure()) {
        reply.orFail();
      }
      outage = null;
      pauseMillis = PAUSE_FIRST_MILLIS;
      return reply;
    } catch (CliException error) {
      outage = error;
      return null;
    }
  }

  private void backOff(CliException error) {
    if (pauseMillis == PAUSE_FIRST_MILLIS) {
      cli.hint("Trying again: " + error.text());
    }
    pause(pauseMillis);
    pauseMillis = Math.min(2 * pauseMillis, PAUSE_MAX_MILLIS);
    HttpTransport old = server;
    server = cli.connect(); // reads the TLS files again, which may have been replaced
    old.close();
  }

  /** Waits for this time, or until the thread is interrupted. The interrupt stays set. */
  public static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Throws the reason if no server has served the last request. */
  public void failIfUnserved() {
    if (outage != null) {
      throw outage;
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
