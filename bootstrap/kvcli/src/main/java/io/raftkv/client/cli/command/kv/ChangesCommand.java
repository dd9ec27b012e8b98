package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli changes} command, which lists the recent changes of a prefix. */
@Command(
    name = "changes",
    description = {
      "Lists recent changes, one for each command, with times, authors and messages.",
      "BEFORE is the state before a change, for diff --since and revert --to. CHANGE is for undo --change."
    })
public final class ChangesCommand implements Runnable {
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
            + keysMin;
    Listing listing = new Listing();
    boolean hasMore;
    try (UndoCalls server = new UndoCalls(cli, KeyEncoding.of(base64))) {
      ChangeRows rows = server.changes(prefix, parameters + "&limit=" + limit);
      for (JsonNode row = rows.next(); row != null; row = listing.isFull() ? null : rows.next()) {
        if (row.has("incomplete")
            || ChangeRows.keys(row) + row.path("expired").asLong() >= keysMin) {
          listing.print(KeyEncoding.of(base64).recoded(row));
        }
      }
      hasMore = rows.mayHaveMore();
    } finally {
      listing.flush();
    }
    if (hasMore) {
      cli.hint("There may be older changes; --limit 0 lists all");
    } else if (listing.printed == 0 && !cli.json()) {
      cli.out().println("The history has no such changes");
    }
  }

  /** The output of one run. */
  private final class Listing {
    private TextTable table = new TextTable();
    private long printed;

    boolean isFull() {
      return limit > 0 && printed == limit;
    }

    void print(JsonNode row) {
      printed++;
      if (cli.json()) {
        cli.out().println(row);
        return;
      }
      if (table.size() == 0) {
        table.add("TIME", "AUTHOR", "KEYS", "BEFORE", "FIRST KEY", "CHANGE", "MESSAGE");
      }
      table.add(
          Moment.format(ChangeRows.timeOf(row)),
          UndoCalls.author(row),
          ChangeRows.counts(row),
          row.path("before").asText(),
          UndoCalls.key(row),
          row.path("id").asText(),
          ChangeRows.message(row));
      if (table.size() >= TABLE_ROWS) {
        flush();
      }
    }

    void flush() {
      table.print(cli.out());
      table = new TextTable();
      cli.out().flush();
    }
  }
}
