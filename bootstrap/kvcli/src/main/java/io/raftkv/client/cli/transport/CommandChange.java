package io.raftkv.client.cli.transport;

import io.raftkv.client.BlockingKv;
import io.raftkv.client.cli.io.CliException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The change that the writes of one command make in the history. Its id is fetched before the first
 * write. Thread-safe.
 */
public final class CommandChange {
  public static final String OPTION = "--message";
  public static final String SHORT_OPTION = "-m";
  public static final String HELP = "the reason, which kvcli changes shows";
  public static final int MESSAGE_BYTES_MAX = 1_000;

  /** Stands for a command whose only write is a change of its own. */
  public static final CommandChange NONE = new CommandChange("", "");

  static final String TARGET = "/changes";

  private static final Pattern WRITES =
      Pattern.compile("/(keys|batch|txn|import|revert|copy|rename)\\b");

  private final String message;
  private @Nullable String id; // empty if the change has none

  /**
   * Creates a change.
   *
   * @param id null to fetch one
   */
  public CommandChange(@Nullable String id, String message) {
    if (message.getBytes(StandardCharsets.UTF_8).length > MESSAGE_BYTES_MAX) {
      throw new CliException(
          CliException.USAGE, "the message has more than " + MESSAGE_BYTES_MAX + " bytes");
    }
    this.id = id;
    this.message = message;
  }

  /** Returns the id; empty before the first write. */
  public synchronized String id() {
    return id == null ? "" : id;
  }

  static boolean covers(String method, String target) {
    return !method.equals("GET") && !method.equals("HEAD") && WRITES.matcher(target).lookingAt();
  }

  /** Fetches the id if need be. Returns the server's refusal, or null. */
  synchronized @Nullable HttpReply begin(HttpTransport server) {
    if (id != null) {
      return null;
    }
    HttpReply reply = server.call("POST", TARGET, new byte[0]);
    if (reply.status() < 300) {
      id = reply.json().path("id").asText();
    }
    return id == null ? reply : null;
  }

  /** Returns the operations of a client whose writes belong to this change. */
  synchronized BlockingKv begin(BlockingKv client) {
    if (id == null) {
      id = client.beginChange("").changeId().orElse("");
    }
    return id().isEmpty() ? client : client.inChange(id()).withMessage(message);
  }

  Map<String, String> headers() {
    if (id().isEmpty()) {
      return Map.of();
    }
    return message.isEmpty()
        ? Map.of("X-Raft-Change", id())
        : Map.of("X-Raft-Change", id(), "X-Raft-Message", HttpTransport.escaped(message));
  }
}
