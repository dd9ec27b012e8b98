package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli changes} command, which lists the recent changes of a prefix. */
@Command(
    name = "changes",
    description = {
      "Lists recent changes with their times, authors and numbers of keys.",
      "BEFORE is the state before a change, for diff --since and revert --to."
    })
public final class ChangesCommand implements Runnable {
  /** The longest pause between two bulk deletions that count as steps of one. */
  private static final Duration STEP_PAUSE = Duration.ofSeconds(1);

  private static final int TABLE_ROWS = 1_000;

  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "only keys that begin with this text; default all keys")
  private String prefix = "";

  @Option(names = "--since", paramLabel = "TIME", description = "no changes before " + Moment.TIMES)
  private @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "no changes after this time")
  private @Nullable String until;

  @Option(names = "--min-keys", paramLabel = "N", description = "only changes of at least N keys")
  private int keysMin = 1;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description =
          "maximum number of changes, the newest first; 0 for all; default ${DEFAULT-VALUE}")
  private int limit = 20;

  @Option(names = "--stale", description = GetCommand.STALE)
  private boolean stale;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  public ChangesCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (limit < 0) {
      throw new CliException(CliException.USAGE, "--limit is a positive number, or 0 for all");
    }
    if (keysMin < 1) {
      throw new CliException(CliException.USAGE, "--min-keys is a positive number");
    }
    InstantSource clock = UndoCalls.clockOf(cli);
    String parameters =
        (since == null ? "" : "&since=" + Moment.parseTime("--since", since, clock))
            + (until == null ? "" : "&until=" + Moment.parseTime("--until", until, clock))
            + (stale ? "&consistency=stale" : "")
            + "&min_keys="
            + keysMin
            + "&limit=0&cursor=";
    Listing listing = new Listing();
    String cursor = "";
    try (UndoCalls server = new UndoCalls(cli, KeyEncoding.of(base64))) {
      do {
        JsonNode page = server.changes(prefix, parameters + cursor);
        page.path("changes").forEach(listing::add);
        cursor = page.path("next_cursor").asText();
        listing.release(cursor.isEmpty());
      } while (!cursor.isEmpty() && !listing.isFull());
    } finally {
      listing.flush();
    }
    if (!cursor.isEmpty() || listing.waiting.stream().anyMatch(this::isLarge)) {
      cli.hint("There may be older changes; --limit 0 lists all");
    } else if (listing.printed == 0 && !cli.json()) {
      cli.out().println("The history has no such changes");
    }
  }

  private boolean isLarge(JsonNode row) {
    return row.path("written").asLong()
            + row.path("deleted").asLong()
            + row.path("expired").asLong()
        >= keysMin;
  }

  private static Instant timeOf(JsonNode row) {
    try {
      return Instant.parse(row.path("time").asText());
    } catch (DateTimeParseException _) {
      throw new CliException(CliException.REFUSED, "the server's response cannot be read");
    }
  }

  private static String counts(JsonNode row) {
    long steps = row.path("steps").asLong();
    return Stream.of("written", "deleted", "expired")
        .filter(kind -> row.path(kind).asLong() > 0)
        .map(kind -> row.path(kind).asLong() + " " + kind)
        .collect(Collectors.joining(", ", "", steps > 1 ? " in " + steps + " steps" : ""));
  }

  /** The rows of one run. A deletion waits until its first step is known. */
  private final class Listing {
    private final Deque<ObjectNode> waiting = new ArrayDeque<>();
    private final Map<JsonNode, ObjectNode> deletionsByAuthor = new HashMap<>();
    private Instant reached = Instant.MAX;
    private TextTable table = new TextTable();
    private long printed;

    void add(JsonNode received) {
      reached = timeOf(received);
      ObjectNode row = ((ObjectNode) received).put("steps", 1);
      if (isOpen(row)) {
        ObjectNode later = deletionsByAuthor.get(row.path("author"));
        if (later != null && isOpen(later)) {
          for (String sum : List.of("deleted", "expired", "steps")) {
            row.put(sum, row.path(sum).asLong() + later.path(sum).asLong());
          }
          later.removeAll().setAll(row);
          return;
        }
        deletionsByAuthor.put(row.path("author"), row);
      }
      waiting.add(row);
    }

    /** Returns whether an earlier step of this row may still come. */
    private boolean isOpen(JsonNode row) {
      return row.path("bulk_delete").asBoolean() && !timeOf(row).minus(STEP_PAUSE).isAfter(reached);
    }

    boolean isFull() {
      return limit > 0 && printed == limit;
    }

    /** Prints the rows that are complete. */
    void release(boolean isLastPage) {
      while (!waiting.isEmpty() && !isFull() && (isLastPage || !isOpen(waiting.element()))) {
        JsonNode row = waiting.remove();
        if (isLarge(row)) {
          print(KeyEncoding.of(base64).recoded(row));
        }
      }
      if (table.size() >= TABLE_ROWS) {
        flush();
      }
    }

    private void print(JsonNode row) {
      printed++;
      if (cli.json()) {
        cli.out().println(row);
        return;
      }
      if (table.size() == 0) {
        table.add("TIME", "AUTHOR", "KEYS", "BEFORE", "FIRST KEY");
      }
      table.add(
          Moment.format(timeOf(row)),
          row.path("author").asText("-"),
          counts(row),
          row.path("before").asText(),
          UndoCalls.key(row));
    }

    void flush() {
      table.print(cli.out());
      table = new TextTable();
      cli.out().flush();
    }
  }
}
