package io.raftkv.client.cli.command.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.RetriedCalls;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code kvcli top} command, which shows who causes the load. */
@Command(name = "top", description = "Shows the costliest clients and keys, and slow requests.")
public final class TopCommand implements Runnable {
  private static final List<String> ORDERS =
      List.of("cost", "requests", "bytes", "scanned", "events");
  private static final int ROWS_MAX = 100;
  private static final long PAUSE_MILLIS = 2_000;
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  private final CliContext cli;

  @Option(
      names = "--sort",
      paramLabel = "COLUMN",
      description = "cost, requests, bytes, scanned or events; default ${DEFAULT-VALUE}")
  private String sort = "cost";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "maximum number of rows in each table; default ${DEFAULT-VALUE}")
  private int limit = 5;

  @Option(names = "--watch", description = "refresh every two seconds, until Ctrl-C")
  private boolean watch;

  public TopCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (!ORDERS.contains(sort)) {
      throw new CliException(CliException.USAGE, "--sort is one of " + String.join(", ", ORDERS));
    }
    if (limit < 1 || limit > ROWS_MAX) {
      throw new CliException(CliException.USAGE, "--limit is from 1 to " + ROWS_MAX);
    }
    String target = "/admin/top?sort=" + sort + "&limit=" + limit;
    try (HttpTransport server = cli.connect()) {
      print(server.call("GET", target, new byte[0]));
    }
    if (watch) {
      refresh(target);
    }
  }

  private void refresh(String target) {
    try (RetriedCalls calls = new RetriedCalls(cli);
        var _ = Interruption.ofThisThread()) {
      while (!cli.out().checkError()) {
        RetriedCalls.pause(PAUSE_MILLIS);
        if (Thread.currentThread().isInterrupted()) {
          return;
        }
        HttpReply reply = calls.attempt("GET", target, new byte[0]);
        if (reply != null) {
          print(reply);
        }
      }
    }
  }

  private void print(HttpReply reply) {

    JsonNode top = reply.orFail().json();
    if (cli.json()) {
      cli.out().println(top);
      return;
    }
    if (watch) {
      cli.out().print(cli.isTerminal() ? CLEAR_SCREEN : System.lineSeparator());
    }
    List<String> nodes = top.path("nodes").valueStream().map(JsonNode::asText).toList();
    printLine("Load per second on " + String.join(", ", nodes) + ", by " + sort);
    for (JsonNode node : top.path("missing")) {
      printLine("Without " + node.path("node").asText() + ": " + node.path("reason").asText());
    }
    printTable("CLIENT", top.path("clients"), TopCommand::client);
    printTable("CONNECTION", top.path("connections"), TopCommand::client);
    printTable("PREFIX", top.path("prefixes"), TopCommand::name);
    printTable("KEY", top.path("keys"), TopCommand::name);
    printSlow(top.path("slow"));
  }

  private void printLine(String text) {
    cli.out().println(TerminalText.printable(text));
  }

  private void printTable(String heading, JsonNode rows, Function<JsonNode, String> name) {
    if (rows.isEmpty()) {
      return;
    }
    TextTable table = new TextTable();
    table.add("COST", "REQUESTS", "BYTES", "SCANNED", "EVENTS", heading);
    for (JsonNode row : rows) {
      Stream<String> rates = ORDERS.stream().map(field -> rate(row.path(field).asDouble()));
      table.add(Stream.concat(rates, Stream.of(name.apply(row))).toArray(String[]::new));
    }
    cli.out().println();
    table.print(cli.out());
  }

  private void printSlow(JsonNode requests) {
    cli.out().println();
    if (requests.isEmpty()) {
      printLine("No slow requests");
      return;
    }
    printLine("Slow requests, in milliseconds");
    TextTable table = new TextTable();
    table.add(
        "AGE", "TOTAL", "QUEUE", "QUORUM", "DISK", "APPLY", "SENDING", "NODE", "STATUS", "CLIENT",
        "REQUEST");
    for (JsonNode row : requests) {
      table.add(
          row.path("age_ms").asLong() / 1_000 + "s",
          row.path("total_ms").asText(),
          row.path("queue_ms").asText("-"),
          row.path("quorum_ms").asText("-"),
          row.path("disk_ms").asText("-"),
          row.path("apply_ms").asText("-"),
          row.path("sending_ms").asText("-"),
          row.path("node").asText(),
          row.path("status").asText(),
          client(row),
          row.path("method").asText() + " " + name(row));
    }
    table.print(cli.out());
  }

  private static String client(JsonNode row) {
    String address = row.path("address").asText();
    if (row.has("port")) {
      address = (address.contains(":") ? "[" + address + "]" : address) + ":" + row.path("port");
    }
    String key =
        row.has("api_key") ? "/" + TerminalText.printable(row.path("api_key").asText()) : "";
    return row.has("user") ? row.path("user").asText() + key + "@" + address : address;
  }

  private static String name(JsonNode row) {
    String field = row.has("key") ? "key" : "prefix";
    String text =
        row.has(field + "_base64")
            ? "(base64) " + row.path(field + "_base64").asText()
            : row.path(field).asText();
    if (row.has(field) && text.isEmpty()) {
      return "(no common prefix)";
    }
    return row.path("truncated").asBoolean() ? text + "..." : text;
  }

  private static String rate(double number) {
    List<String> units = List.of("", "k", "M", "G");
    int unit = 0;
    double scaled = number;
    while (scaled >= 1_000 && unit < units.size() - 1) {
      scaled /= 1_000;
      unit++;
    }
    return number == 0 ? "0" : String.format(Locale.ROOT, "%.1f%s", scaled, units.get(unit));
  }
}
