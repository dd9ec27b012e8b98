package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.Instant;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli history} command, which lists the changes of a key. */
@Command(
    name = "history",
    description = {"Shows when and by whom a key was changed.", Revisions.COUNTS})
public final class HistoryCommand implements Runnable {
  private final CliContext cli;

  @Parameters(paramLabel = "KEY", description = "key, which may have been deleted")
  private String key = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description =
          "maximum number of changes, the newest first; 0 for all; default ${DEFAULT-VALUE}")
  private int limit = 100;

  @Option(names = "--stale", description = GetCommand.STALE)
  private boolean stale;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  public HistoryCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (limit < 0) {
      throw new CliException(CliException.USAGE, "--limit is a positive number, or 0 for all");
    }
    int left = limit == 0 ? Integer.MAX_VALUE : limit;
    String before = "";
    try (HttpTransport server = cli.connect()) {
      while (left > 0) {
        String target =
            KeyEncoding.of(base64).target("/history/", key, "?limit=" + left)
                + before
                + (stale ? "&consistency=stale" : "");
        JsonNode page = server.call("GET", target, new byte[0]).orFail().json();
        JsonNode events = page.path("events");
        if (events.isEmpty() && before.isEmpty()) {
          throw new CliException(
              CliException.REFUSED, "key not found, neither now nor in the kept history");
        }
        print(events);
        if (!page.path("has_more").asBoolean()) {
          return;
        }
        left -= events.size();
        before = "&before=" + events.path(events.size() - 1).path("revision").asLong();
      }
    }
    cli.out().flush();
    cli.hint("There are older changes; --limit 0 lists all");
  }

  private void print(JsonNode events) {
    if (cli.json()) {
      events.forEach(cli.out()::println);
      return;
    }
    TextTable table = new TextTable();
    table.add("REVISION", "TIME", "AUTHOR", "KIND", "VALUE");
    for (JsonNode event : events) {
      String time = event.path("time").textValue();
      table.add(
          event.path("revision").asText(),
          time == null ? "-" : Moment.format(Instant.parse(time)),
          UndoCalls.author(event),
          event.path("kind").asText(),
          event.has("size") ? value(event) : "");
    }
    table.print(cli.out());
  }

  /** Returns a value if it is present, short and printable, and otherwise its size. */
  static String value(JsonNode holder) {
    String base64 = holder.path("value_base64").textValue();
    String shown = base64 == null ? null : TerminalText.of(Base64.getDecoder().decode(base64));
    return shown == null ? "(" + holder.path("size").asLong() + " bytes)" : shown;
  }
}
