package io.raftkv.client.cli.command.lock;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.HttpTransport;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code kvcli locks} command, which lists holders and waiters. It is not a subcommand of
 * {@code lock}, which takes any name.
 */
@Command(name = "locks", description = "Lists locks and elections with their holders and waiters.")
public final class LocksCommand implements Runnable {
  private static final byte[] NOTHING = {};
  private static final int PAGE = 100;

  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "only locks whose names begin with this text; default all locks")
  private String prefix = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "maximum number of locks; 0 for all; default ${DEFAULT-VALUE}")
  private int limit = 1000;

  public LocksCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (limit < 0) {
      throw new CliException(
          CliException.USAGE, "--limit is a positive number, or 0 for all locks");
    }
    List<JsonNode> locks = new ArrayList<>();
    boolean hasMore = read(locks);
    if (cli.json()) {
      cli.print(PlainJson.fields("locks", locks, "count", locks.size(), "has_more", hasMore));
      return;
    }
    if (locks.isEmpty()) {
      cli.out().println("No locks found");
    } else {
      print(locks);
    }
    if (hasMore) {
      cli.out().flush();
      cli.hint("There are more locks; --limit 0 lists all");
    }
  }

  /** Adds the locks to the list. Returns whether the limit has cut off further locks. */
  private boolean read(List<JsonNode> locks) {
    int most = limit == 0 ? Integer.MAX_VALUE : limit;
    String cursor = "";
    try (HttpTransport server = cli.connect()) {
      while (true) {
        String target =
            "/locks?prefix=%s&limit=%s%s"
                .formatted(
                    HttpTransport.escaped(prefix), Math.min(PAGE, most - locks.size()), cursor);
        JsonNode page = server.call("GET", target, NOTHING).orFail().json();
        page.path("locks").forEach(locks::add);
        boolean hasMore = page.path("has_more").asBoolean();
        if (!hasMore || locks.size() >= most) {
          return hasMore;
        }
        cursor = "&cursor=" + HttpTransport.escaped(page.path("next_cursor").asText());
      }
    }
  }

  private void print(List<JsonNode> locks) {
    TextTable table = new TextTable();
    table.add("LOCK", "STATE", "TOKEN", "LEASE", "VALUE");
    for (JsonNode lock : locks) {
      String name = lock.path("name").asText();
      add(table, name, "holds", lock.path("holder"));
      lock.path("waiters").forEach(waiter -> add(table, name, "waits", waiter));
      long unlisted = lock.path("waiting").asLong() - lock.path("waiters").size();
      if (unlisted > 0) {
        table.add(name, "waits", "-", "-", "(" + unlisted + " more waiters)");
      }
    }
    table.print(cli.out());
  }

  private static void add(TextTable table, String name, String state, JsonNode contender) {
    byte[] value = Base64.getDecoder().decode(contender.path("value_base64").asText());
    String shown = TerminalText.of(value);
    table.add(
        name,
        state,
        contender.path("token").asText(),
        contender.path("lease").asText(),
        shown == null ? "(" + value.length + " bytes)" : shown);
  }
}
