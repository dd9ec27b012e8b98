package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the change that an undo is meant for, if the user has not given its id. */
final class ChangeSearch {
  private static final String UNDO = "undo ";
  private static final Pattern OF_UNDO =
      Pattern.compile(UNDO + "[0-9][-0-9a-f:.,…]*(: .*)?", Pattern.DOTALL);

  private final CliContext cli;
  private final UndoCalls server;
  private final String prefix;

  ChangeSearch(CliContext cli, UndoCalls server, String prefix) {
    this.cli = cli;
    this.server = server;
    this.prefix = prefix;
  }

  /** Returns the message of an undo, by which a later search knows it. */
  static String messageOfUndo(String changes, String reason) {
    return UNDO + ChangeIds.shortened(changes) + (reason.isEmpty() ? "" : ": " + reason);
  }

  /** Returns the newest change that is no expiry. A key or folder of that very name comes first. */
  JsonNode newest() {
    JsonNode ofPrefix = firstWrite(server.changes(prefix, "&limit=20"));
    if (ofPrefix == null) {
      throw new CliException(CliException.REFUSED, "the history has no change of these keys");
    }
    JsonNode own = isFolder() ? null : newestOfName();
    JsonNode row = own == null ? ofPrefix : own;
    if (!row.path("id").equals(ofPrefix.path("id"))) {
      cli.hint(
          "Note: this is the newest change of the key or folder itself. A longer name, %s, has the newer change %s"
              .formatted(UndoCalls.key(ofPrefix), ofPrefix.path("id").asText()));
    }
    if (OF_UNDO.matcher(row.path("message").asText()).matches()) {
      throw new CliException(
          CliException.REFUSED,
          "the newest change is itself an undo (%s); to take it back give --change %s, and for an earlier change see kvcli changes"
              .formatted(ChangeRows.message(row), row.path("id").asText()));
    }
    return row;
  }

  private @Nullable JsonNode newestOfName() {
    JsonNode ofKey = firstWrite(server.changesOfKey(prefix));
    return ofKey != null || !server.encoding().equals(KeyEncoding.TEXT)
        ? ofKey
        : firstWrite(server.changes(prefix + "/", "&limit=20"));
  }

  private boolean isFolder() {
    return prefix.isEmpty() || server.encoding().parse(prefix).utf8().endsWith("/");
  }

  private static @Nullable JsonNode firstWrite(ChangeRows rows) {
    JsonNode row = rows.next();
    while (row != null && ChangeRows.keys(row) == 0) {
      row = rows.next();
    }
    return row;
  }

  /** Returns the change that has written at this time. */
  JsonNode at(Instant time) {
    ChangeRows rows = server.changes(prefix, "&since=" + time + "&until=" + time);
    List<JsonNode> found = new ArrayList<>();
    for (JsonNode row = rows.next(); row != null; row = rows.next()) {
      found.add(row);
    }
    if (found.size() != 1) {
      throw new CliException(
          CliException.REFUSED,
          found.isEmpty()
              ? "the history has no such change; kvcli changes lists those that it has, with their times"
              : "several changes have this time; name one with --change, or give a longer PREFIX\n  "
                  + found.stream().map(ChangeRows::describe).collect(Collectors.joining("\n  ")));
    }
    JsonNode row = found.getFirst();
    // The list has ended at the time, and so lacks the later steps.
    JsonNode whole =
        row.has("change")
            ? server.changes(prefix, "&change=" + row.path("id").asText()).next()
            : null;
    return whole == null ? row : whole;
  }
}
