package io.raftkv.client.cli.command.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/**
 * The commands {@code stats}, {@code health}, {@code ready} and {@code snapshot}, on one server.
 */
public final class NodeCommands {
  private NodeCommands() {}

  private static void show(CliContext cli, String path, Consumer<ObjectNode> text) {
    JsonNode reply = cli.call("GET", path);
    if (cli.json()) {
      cli.out().println(reply);
    } else if (reply instanceof ObjectNode fields) {
      text.accept(fields);
    } else {
      throw new CliException(
          CliException.REFUSED, "the answer is not valid; is this a RaftKV server?");
    }
  }

  /**
   * Prints the status in a line that scripts look for, and then the other fields of the response.
   */
  private static void showStatus(CliContext cli, String path, String goodStatus) {
    show(
        cli,
        path,
        fields -> {
          String status = fields.path("status").asText();
          fields.remove("status");
          cli.out()
              .println(
                  status.equals(goodStatus) ? "Server is " + status : "Server status: " + status);
          print(cli, "  ", fields);
        });
  }

  private static void print(CliContext cli, String indent, JsonNode fields) {
    for (var field : fields.properties()) {
      if (field.getValue().isObject()) {
        cli.out().println(indent + field.getKey() + ":");
        print(cli, indent + "  ", field.getValue());
      } else {
        cli.out().println(indent + field.getKey() + ": " + text(field.getValue()));
      }
    }
  }

  private static String text(JsonNode value) {
    if (value.isArray()) {
      return value.valueStream().map(NodeCommands::text).collect(Collectors.joining(", "));
    }
    return value.isObject() ? value.toString() : value.asText();
  }

  @Command(
      name = "stats",
      description = "Shows statistics of the server, such as the number of its keys.")
  public static final class Stats implements Runnable {
    private final CliContext cli;

    public Stats(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      show(cli, "/stats", this::print);
    }

    /** Prints the lines that scripts look for, and then the other fields. */
    private void print(ObjectNode fields) {
      cli.out().println("=== Server Statistics ===");
      cli.out().println("  Gets:      " + fields.path("gets").asText());
      cli.out().println("  Puts:      " + fields.path("puts").asText());
      cli.out().println("  Deletes:   " + fields.path("deletes").asText());
      cli.out().println("  Key Count: " + fields.path("key_count").asText());
      fields.remove(List.of("gets", "puts", "deletes", "key_count", "store")); // printed above
      NodeCommands.print(cli, "  ", fields);
    }
  }

  @Command(
      name = "health",
      description = "Shows whether the server is healthy. If not, the exit code is 1.")
  public static final class Health implements Runnable {
    private final CliContext cli;

    public Health(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      showStatus(cli, "/health", "healthy");
    }
  }

  @Command(
      name = "ready",
      description = "Shows whether the server is ready. If not, the exit code is 1.")
  public static final class Ready implements Runnable {
    private final CliContext cli;

    public Ready(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      showStatus(cli, "/ready", "ready");
    }
  }

  @Command(name = "snapshot", description = "Makes the server write a snapshot now.")
  public static final class TakeSnapshot implements Runnable {
    private final CliContext cli;

    public TakeSnapshot(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      JsonNode reply = cli.call("POST", "/admin/snapshot");
      cli.print(reply, "Snapshot created: " + reply.path("snapshot").asText());
    }
  }
}
