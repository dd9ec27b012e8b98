package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.transport.KeyEncoding;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli diff} command, which compares keys with their past. */
@Command(name = "diff", description = "Lists the keys that differ from an earlier time.")
public final class DiffCommand implements Runnable {
  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "only keys that begin with this text; default all keys")
  private String prefix = "";

  @Option(
      names = "--since",
      required = true,
      paramLabel = "WHEN",
      description = "a revision (" + Revisions.OF_ETCD + "), " + Moment.TIMES)
  private String since = "";

  @Option(
      names = "--values",
      description = "also show the old values that are short and printable; --json shows all")
  private boolean values;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  private long count;

  public DiffCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    Moment moment = Moment.parse("--since", since, UndoCalls.clockOf(cli));
    if (moment.time() == null) {
      cli.hint(Revisions.bothCounts("--since", since));
    }
    count = 0;
    try (UndoCalls server = new UndoCalls(cli, KeyEncoding.of(base64))) {
      server.diff(prefix, moment, values, page -> page.path("changes").forEach(this::print));
    }
    if (!cli.json()) {
      cli.out().println(count + (count == 1 ? " key differs" : " keys differ") + " from " + moment);
    }
  }

  private void print(JsonNode received) {
    JsonNode change = KeyEncoding.of(base64).recoded(received);
    count++;
    if (cli.json()) {
      cli.out().println(change);
      return;
    }
    String old =
        values && change.hasNonNull("old")
            ? "  was " + HistoryCommand.value(change.path("old"))
            : "";
    cli.out().println(change.path("kind").asText() + "  " + UndoCalls.key(change) + old);
  }
}
