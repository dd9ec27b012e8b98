package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch over HTTP, read as server-sent events. If the connection is lost, the next server
 * continues the stream right after the last change that the reader took. Not thread-safe.
 */
public final class SseWatch {
  /**
   * The longest silence before a connection counts as lost. Servers report progress every ten
   * seconds.
   */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(35);

  private static final String EVENTS = "text/event-stream";
  private static final long PAUSE_FIRST_MILLIS = 100;
  private static final long PAUSE_MAX_MILLIS = 5_000;

  private final HttpTransport calls;
  private final String target;
  private final boolean resumes;
  private boolean hasNotedStandby;
  private final Reader reader;
  private final Consumer<String> hint;
  private final Queue<EventParser.Event> events = new ArrayDeque<>();
  private String lastId = "";
  private @Nullable CliException refusal;

  /** The reader of a stream. */
  @FunctionalInterface
  public interface Reader {
    /** Takes an event. Returns false if the reader wants no more. */
    boolean take(String type, JsonNode data);
  }

  /**
   * Creates a stream, which {@link #run} reads.
   *
   * @param resumes whether the stream continues after a lost connection; if not, the loss is an
   *     error
   * @param hint prints a message when a connection is lost
   */
  public SseWatch(
      HttpTransport calls, String target, boolean resumes, Reader reader, Consumer<String> hint) {
    this.calls = calls;
    this.target = target;
    this.resumes = resumes;
    this.reader = reader;
    this.hint = hint;
  }

  /** The ways in which a connection ends. */
  private enum End {
    /** The reader wants no more. */
    DONE,
    /** The connection was lost after the server had accepted the watch. */
    LOST,
    /** The server did not accept the watch, or could not be reached. */
    NOT_BEGUN
  }

  /**
   * Reads until the reader wants no more.
   *
   * @throws CliException if no server can be reached at first, or if a server refuses the watch
   * @throws InterruptedException if the user ends the watch
   */
  public void run() throws InterruptedException {
    boolean hasBegun = false;
    long pause = PAUSE_FIRST_MILLIS;
    while (true) {
      for (URI server : calls.servers()) {
        End end = read(server, hasBegun);
        if (end == End.DONE) {
          return;
        }
        if (end == End.LOST) {
          if (!resumes) {
            throw new CliException(
                CliException.UNREACHABLE, "the connection to " + server + " was lost; try again");
          }
          hasBegun = true;
          pause = PAUSE_FIRST_MILLIS;
          hint.accept("The connection to " + server + " was lost; continuing with the next server");
        }
      }
      if (!hasBegun) {
        throw refusal != null
            ? refusal
            : new CliException(
                CliException.UNREACHABLE,
                "could not reach " + calls.serverNames() + "; is the server up?");
      }
      Thread.sleep(pause);
      pause = Math.min(2 * pause, PAUSE_MAX_MILLIS);
    }
  }

  private End read(URI server, boolean hasBegun) throws InterruptedException {
    boolean accepted = false;
    try (ResponseChunks chunks = new ResponseChunks()) {
      Map<String, String> extraHeaders =
          lastId.isEmpty() ? Map.of() : Map.of("Last-Event-ID", lastId);
      HttpResponse<Flow.Publisher<List<ByteBuffer>>> response =
          calls.stream(server, target, extraHeaders);
      response.body().subscribe(chunks);
      if (response.statusCode() != 200) {
        handleRefusal(response.statusCode(), PlainJson.read(readAll(chunks)), hasBegun);
        return End.NOT_BEGUN;
      }
      if (!response.headers().firstValue("Content-Type").orElse("").startsWith(EVENTS)) {
        HttpReply reply = new HttpReply(200, response.headers(), new HttpReply.Body(new byte[0]));
        refusal =
            new CliException(CliException.UNREACHABLE, NonRaftKvDetector.describe(server, reply));
        return End.NOT_BEGUN;
      }
      accepted = true;
      EventParser parser = new EventParser(events::add);
      for (var part = chunks.next(SILENCE_MAX); part != null; part = chunks.next(SILENCE_MAX)) {
        part.forEach(parser::feed);
        if (!passOn()) {
          return End.DONE;
        }
      }
    } catch (IOException e) {
      events.clear(); // only events after an error event can be left
    }
    return accepted ? End.LOST : End.NOT_BEGUN;
  }

  /** Passes the parsed events to the reader. Returns false if the reader wants no more. */
  private boolean passOn() {
    for (var event = events.poll(); event != null; event = events.poll()) {
      JsonNode data = PlainJson.read(event.data().getBytes(StandardCharsets.UTF_8));
      if (event.type().equals("error")) {
        failIfFinal(data);
        return true; // the server ends the stream: another one may continue
      }
      boolean wantsMore = reader.take(event.type(), data);
      lastId = event.lastId(); // the reader has it: resume after this event
      if (!wantsMore) {
        return false;
      }
    }
    return true;
  }

  private static byte[] readAll(ResponseChunks chunks) throws IOException, InterruptedException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (var part = chunks.next(SILENCE_MAX); part != null; part = chunks.next(SILENCE_MAX)) {
      for (ByteBuffer bytes : part) {
        byte[] some = new byte[bytes.remaining()];
        bytes.get(some);
        body.writeBytes(some);
      }
    }
    return body.toByteArray();
  }

  /**
   * Fails with the reason of a refusal. A server that has no leader or is shutting down is skipped
   * instead, since another one may serve.
   */
  private void handleRefusal(int status, JsonNode body, boolean hasBegun) {
    if (status == 410) {
      failIfFinal(body);
    }
    // A refusal without a code is from a proxy, which may answer 404 while its server restarts.
    boolean isFromProxy = !body.has("code") && status != 401 && status != 403;
    if (hasBegun && (status == 429 || isFromProxy)) {
      return;
    }
    String message = body.path("error").asText();
    CliException error =
        new CliException(
            status == 401 || status == 403 ? CliException.NOT_AUTHORISED : CliException.REFUSED,
            message.isEmpty()
                ? "the server answered with status " + status
                : CallErrors.message(message));
    if (status < 500) {
      throw error;
    }
    if (hasBegun && body.path("code").asText().equals("standby") && !hasNotedStandby) {
      hasNotedStandby = true;
      hint.accept("Looking for the primary among the servers: " + message);
    }
    refusal = error;
  }

  private static void failIfFinal(JsonNode why) {
    String message = why.path("error").asText();
    switch (why.path("code").asText()) {
      case "compacted" -> throw ChangeFeed.compacted(message, why.path("oldest_revision").asLong());
      case "unauthenticated", "forbidden" ->
          throw new CliException(CliException.NOT_AUTHORISED, CallErrors.message(message));
      default -> {
        // the node no longer serves, but the next one may
      }
    }
  }
}
