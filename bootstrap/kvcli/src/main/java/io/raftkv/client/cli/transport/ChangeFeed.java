package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** A live feed of the changes of a store, over HTTP or gRPC. Not thread-safe. */
public interface ChangeFeed extends AutoCloseable {
  /**
   * The changes that a reader wants.
   *
   * @param encoding the encoding of the prefix
   * @param operations a comma-separated list of put, delete, expire and ttl; empty for all
   * @param startRevision the first revision to read; 0 for new changes only
   * @param initial whether the current keys come first
   */
  record Wanted(
      KeyEncoding encoding,
      String prefix,
      String operations,
      long startRevision,
      boolean initial) {}

  /**
   * Reads until the reader wants no more. After a lost connection, the feed continues without a gap
   * or a repeated change.
   *
   * @throws CliException if no server can be reached at first, or if a server refuses the watch
   * @throws InterruptedException if the user ends the watch
   */
  void read(Wanted wanted, SseWatch.Reader reader) throws InterruptedException;

  @Override
  void close();

  /**
   * Returns the exception for a start revision that the server no longer has.
   *
   * @param oldest the oldest revision that the server has; 0 if unknown
   */
  static CliException compacted(String message, long oldest) {
    return new CompactedException(
        message + (oldest > 0 ? "; the oldest possible start is --start-revision " + oldest : ""));
  }

  /** Returns the value in a change, or null if the key has been removed. */
  static byte @Nullable [] value(JsonNode change) {
    if (change.has("value_base64")) {
      return Base64.getDecoder().decode(change.path("value_base64").asText());
    }
    return change.has("value")
        ? change.path("value").asText().getBytes(StandardCharsets.UTF_8)
        : null;
  }
}
