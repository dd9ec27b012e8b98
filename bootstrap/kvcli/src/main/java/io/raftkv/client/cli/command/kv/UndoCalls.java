package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.RetriedCalls;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The requests of the commands that read the history or write a plan. They outlast a change of
 * leader.
 */
final class UndoCalls implements AutoCloseable {
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

  private final KeyEncoding encoding;
  private final RetriedCalls calls;
  private final PrintStream out;
  private boolean wasServed;
  private boolean isStandby;

  UndoCalls(CliContext cli, KeyEncoding encoding) {
    this.encoding = encoding;
    this.calls = new RetriedCalls(cli);
    this.out = cli.out();
  }

  /** Returns the store's time. This machine's clock may be wrong. */
  static InstantSource clockOf(CliContext cli) {
    return () -> {
      try (UndoCalls server = new UndoCalls(cli, KeyEncoding.of(false))) {
        return server.now();
      }
    };
  }

  Instant now() {
    return send("GET", "/time", new byte[0]).storeTime();
  }

  /** Returns the identity of the store and of the user's root in it. */
  String keySpace() {
    JsonNode json = send("GET", "/revert", new byte[0]).orFail().json();
    isStandby = json.path("standby").asBoolean();

    return json.path("key_space").asText();
  }

  KeyEncoding encoding() {
    return encoding;
  }

  /** Returns the id for a new change. */
  String beginChange() {
    return send("POST", "/changes", new byte[0]).orFail().json().path("id").asText();
  }

  /** Makes the later writes belong to a change. */
  void writing(CommandChange change) {
    calls.writing(change);
  }

  /** Fails if the response to {@link #keySpace} has said that the store takes no writes. */
  void refuseStandby() {
    if (isStandby) {
      throw new CliException(
          CliException.REFUSED,
          "this cluster is a standby, or demoted, and takes no writes; use the primary; nothing was changed");
    }
  }

  /** Passes each page of the differences from an earlier state to the consumer. */
  void diff(String prefix, Moment since, boolean values, Consumer<JsonNode> pages) {
    String target =
        encoding.target("/diff?prefix=", prefix, "")
            + (since.time() == null ? "&revision=" + since.revision() : "&since=" + since.time())
            + "&values="
            + values
            + (values ? "&new_values=true" : "")
            + "&cursor=";
    String cursor = "";
    do {
      JsonNode page = call("GET", target + cursor, new byte[0], "changes");

      pages.accept(page);
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
  }

  /** Returns the recent changes. Each of the parameters begins with an ampersand. */
  ChangeRows changes(String prefix, String parameters) {
    return rows(encoding.target("/changes?prefix=", prefix, parameters));
  }

  ChangeRows changesOfKey(String key) {
    return rows(encoding.target("/changes?limit=20&key=", key, ""));
  }

  private ChangeRows rows(String target) {
    return new ChangeRows(
        cursor -> call("GET", target + "&by=change&cursor=" + cursor, new byte[0], "changes"));
  }

  /** Writes a step of a plan. A retry gets the outcome of the first attempt, by the key. */
  JsonNode write(byte[] step, UUID idempotencyKey) {
    return jsonOf(
        send("POST", "/revert", step, Map.of("Idempotency-Key", idempotencyKey.toString())),
        "skipped");
  }

  /** Returns the response. A server that has never responded gets no retry. */
  HttpReply send(String method, String target, byte[] body) {
    return send(method, target, body, Map.of());
  }

  private HttpReply send(String method, String target, byte[] body, Map<String, String> headers) {
    out.flush(); // so that an error follows the lines of the earlier pages
    long began = System.nanoTime();
    HttpReply reply = calls.attempt(method, target, body, headers);
    while (reply == null) {
      if (!wasServed
          || Thread.currentThread().isInterrupted()
          || System.nanoTime() - began > OUTAGE_MAX.toNanos()) {
        calls.failIfUnserved();
      }
      reply = calls.attempt(method, target, body, headers);
    }
    wasServed = true;
    return reply;
  }

  private JsonNode call(String method, String target, byte[] body, String array) {
    return jsonOf(send(method, target, body), array);
  }

  /** Returns a successful response that has this array. */
  static JsonNode jsonOf(HttpReply reply, String array) {
    JsonNode json = reply.orFail().json();
    if (!json.path(array).isArray()) {
      throw new CliException(CliException.REFUSED, "the server's response cannot be read");
    }
    return json;
  }

  /** Returns the author of a change for people: its user, and the API key after a slash. */
  static String author(JsonNode change) {
    String key = change.path("api_key").asText();
    return change.path("author").asText("-")
        + (key.isEmpty() ? "" : "/" + TerminalText.printable(key));
  }

  /** Returns the key of a change for people. */
  static String key(JsonNode change) {
    String name = TerminalText.printable(change.path("key").asText());
    return change.has("key_base64")
        ? name + " (base64 " + change.path("key_base64").asText() + ")"
        : name;
  }

  @Override
  public void close() {
    calls.close();
  }
}
