package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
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

  /** Returns the newest change that is no expiry. If the prefix is a key, its own changes count. */
  JsonNode newest() {
    JsonNode ofPrefix = firstWrite(server.changes(prefix, "&limit=20"));
    if (ofPrefix == null) {
      throw new CliException(CliException.REFUSED, "the history has no change of these keys");
    }
    JsonNode own =
        isFolder() || server.lacksChangeIds() ? null : firstWrite(server.changesOfKey(prefix));
    JsonNode row = own == null ? ofPrefix : own;
    if (!row.path("id").equals(ofPrefix.path("id"))) {
      cli.hint(
          "Note: this is the newest change of the key itself. A longer key, %s, has the newer change %s"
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

  /** Says what an undo of these changes leaves, or cannot know. */
  void printLimits(ChangeIds changes) {
    if (server.lacksChangeIds()) {
      cli.hint(
          "Warning: the server's version does not link the steps of a command, so this may be only one step; upgrade it");
      return;
    }
    String only = "&limit=0&change=" + changes;
    long inside = 0;
    boolean mayBeStep = false;
    ChangeRows rows = server.changes(prefix, only);
    for (JsonNode row = rows.next(); row != null; row = rows.next()) {
      inside += ChangeRows.keys(row);
      mayBeStep |=
          !row.has("change") && (ChangeRows.keys(row) > 1 || row.path("id").asText().contains(":"));
    }
    if (mayBeStep && changes.isSingleRevision()) {
      cli.hint(
          "Note: this write has no change id. If it was one step of a larger command, as those of RaftKV before 1.3 were, the"
              + " history does not link the other steps; see kvcli changes, and give --change a list");
    }
    long all = prefix.isEmpty() ? inside : server.keysChangedBy(changes);
    if (all > inside && inside > 0) {
      cli.hint(
          "Warning: the change has also written "
              + Counts.keys(all - inside)
              + " outside of the prefix, which this undo leaves");
    }
  }
}
