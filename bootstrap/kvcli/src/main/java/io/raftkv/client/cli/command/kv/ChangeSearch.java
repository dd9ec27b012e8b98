package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.command.kv.ChangeRows.Totals;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

  /**
   * Says what an undo of these changes leaves, or cannot know.
   *
   * @param isNamed whether the user has named the changes, and so may mean only a part of one
   */
  void checkLimits(ChangeIds changes, boolean isNamed) {

    Totals inside = Totals.NONE;
    boolean mayBeStep = false;
    Set<String> unknown = new TreeSet<>(changes.ids());
    ChangeRows rows = server.changes(prefix, "&limit=0&change=" + changes);
    for (JsonNode row = rows.next(); row != null; row = rows.next()) {
      inside = inside.plus(row);
      unknown.remove(row.path("id").asText());
      mayBeStep |=
          !row.has("change") && (ChangeRows.keys(row) > 1 || row.path("id").asText().contains(":"));
    }
    if (!unknown.isEmpty() && inside.keys() > 0) {
      throw new CliException(
          CliException.REFUSED,
          "the history has no change "
              + String.join(",", unknown)
              + " of these keys; nothing was changed");
    }
    if (mayBeStep && changes.isSingleRevision()) {
      cli.hint(
          "Note: this write has no change id. If it was one step of a larger command, the"
              + " history does not link the other steps; see kvcli changes, and give --change a list");
    }
    if (!prefix.isEmpty() && inside.keys() > 0) {
      checkOutside(changes, inside, isNamed);
    }
  }

  private void checkOutside(ChangeIds changes, Totals inside, boolean isNamed) {
    Totals all = server.totalsOf(changes);
    String whole = "kvcli undo --change " + ChangeIds.shortened(changes.toString());
    if (!isNamed && inside.written() > 0 && all.deleted() > inside.deleted()) {
      throw new CliException(
          CliException.REFUSED,
          "the change has also deleted keys outside of the prefix, as a rename does; %s undoes all of it, and with a PREFIX only that part; nothing was changed"
              .formatted(whole));
    }
    if (all.keys() > inside.keys()) {
      cli.hint(
          "Warning: the change also has %s outside of the prefix, which this undo leaves; %s undoes all of it"
              .formatted(Counts.keys(all.keys() - inside.keys()), whole));
    }
  }
}
