package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.ValueDiff;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints the keys of a plan, and counts them. The changes are those of {@code POST /plan}. */
final class PlanPreview {

  /** The number of keys that a plan shows, except in a dry run. As many removals are shown too. */
  private static final int SHOWN_MAX = 20;

  private final CliContext cli;
  private final KeyEncoding encoding;
  private final Words words;
  private final boolean showsAll;
  private final boolean showsValues;
  private final List<JsonNode> keys = new ArrayList<>();
  private long restore;
  private long reset;
  private long remove;
  private long shown;
  private long skipped;

  /** The verbs for a key that is absent, one that differs, and one that is to go. */
  record Words(String absent, String different, String surplus) {
    static final Words REVERT = new Words("restore", "reset", "remove");
    static final Words IMPORT = new Words("create", "change", "delete");
  }

  PlanPreview(CliContext cli, KeyEncoding encoding, Words words, boolean showsAll, boolean values) {
    this.showsValues = values || cli.isTerminal();
    this.words = words;
    this.cli = cli;
    this.encoding = encoding;
    this.showsAll = showsAll;
  }

  long planned() {
    return restore + reset + remove;
  }

  boolean showsValues() {
    return showsValues;
  }

  long skipped() {
    return skipped;
  }

  /** Adds a key that the plan writes. A change that has its new value is shown as a diff. */
  void show(JsonNode received) {
    JsonNode change = encoding.recoded(received);
    String action = count(change);
    if (cli.json() && words.equals(Words.IMPORT)) {
      ObjectNode listed = JsonText.MAPPER.createObjectNode().put("action", action);
      listed.setAll(((ObjectNode) change.deepCopy()).retain("key", "key_base64", "old", "new"));
      // An import's preview has the store's version in "new", and the file's in "old".
      JsonNode stored = listed.remove("new");
      listed.set("new", listed.remove("old"));
      listed.set("old", stored);
      keys.add(printed(listed));
    }
    boolean isEarly = planned() <= SHOWN_MAX || (!change.hasNonNull("old") && remove <= SHOWN_MAX);
    if (cli.json() && showsAll && words.equals(Words.REVERT)) {
      cli.out().println(printed(change));
    } else if (!cli.json() && (showsAll || isEarly)) {
      shown++;
      cli.out().println("%-9s".formatted(action) + UndoCalls.key(change) + lifeText(change));
      if (showsValues && change.has("new")) {
        ValueDiff.lines(valueOf(change.path("new")), valueOf(change.path("old")))
            .forEach(line -> cli.out().println("  " + line));
      }
    }
  }

  /** Returns the change as JSON may show it. Values may be secrets, and pipes end in logs. */
  private JsonNode printed(JsonNode change) {
    ObjectNode copy = ((ObjectNode) change.deepCopy()).without("step");
    if (!showsValues) {
      copy.findParents("value_base64")
          .forEach(version -> ((ObjectNode) version).remove("value_base64"));
    }
    return copy;
  }

  /** Returns the changes of an import, for its one object of JSON. */
  List<JsonNode> keys() {
    return keys;
  }

  private static String lifeText(JsonNode change) {
    if (!change.hasNonNull("old")
        || !change.hasNonNull("new")
        || expires(change.path("old")) == expires(change.path("new"))) {
      return "";
    }
    return expires(change.path("old")) ? ": it will expire" : ": it will no longer expire";
  }

  private static boolean expires(JsonNode version) {
    return version.has("deadline_millis")
        || version.has("ttl_millis")
        || version.hasNonNull("lease");
  }

  private static byte @Nullable [] valueOf(JsonNode version) {
    return version.isObject()
        ? Base64.getDecoder().decode(version.path("value_base64").asText())
        : null;
  }

  /** Counts a change, and returns the word for its undoing. */
  private String count(JsonNode change) {
    return switch (change.path("kind").asText()) {
      case "deleted" -> {
        restore++;
        yield words.absent();
      }
      case "created" -> {
        remove++;
        yield words.surplus();
      }
      default -> {
        reset++;
        yield words.different();
      }
    };
  }

  /** Adds a key that is left as it is. */
  void skip(JsonNode received) {
    JsonNode change = encoding.recoded(received);
    skipped++;
    cli.out()
        .println(
            cli.json()
                ? printed(change).toString()
                : "skip     " + UndoCalls.key(change) + ": " + reason(change));
  }

  static String reason(JsonNode change) {
    return TerminalText.printable(change.path("reason").asText());
  }

  /** Prints the numbers. The plan's goal is a field in JSON, and a title otherwise. */
  void printTotals(String field, String value, String title) {
    if (cli.json()) {
      cli.print(
          PlainJson.fields(
              field, value, "restore", restore, "reset", reset, "remove", remove, "skip", skipped));
      return;
    }
    printOmitted();
    cli.out()
        .println(
            "Plan for %s: %s to restore, %s to reset, %s to remove, %s to skip"
                .formatted(title, restore, reset, remove, skipped));
  }

  void printOmitted() {
    if (planned() > shown && !cli.json()) {
      cli.out().println("... and " + (planned() - shown) + " more; --dry-run lists all");
    }
  }
}
