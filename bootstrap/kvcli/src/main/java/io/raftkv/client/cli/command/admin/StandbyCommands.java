package io.raftkv.client.cli.command.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.HttpTransport;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code kvcli standby} commands, which show and change a cluster's role among two sites. */
@Command(
    name = "standby",
    description = {
      "Shows and changes the role of a cluster among two sites.",
      "Name the nodes of only one site in --server."
    })
public final class StandbyCommands {
  private static final String PATH = "/admin/standby";

  /** The server waits 20 seconds for the primary's last writes before it says what to do. */
  private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

  private final CliContext cli;

  public StandbyCommands(CliContext cli) {
    this.cli = cli;
  }

  public CommandLine group() {
    return new CommandLine(this)
        .addSubcommand(new Status())
        .addSubcommand(new Follow())
        .addSubcommand(new Promote())
        .addSubcommand(new Demote());
  }

  private JsonNode status() {
    return cli.call("GET", PATH);
  }

  private JsonNode change(String target) {
    try (HttpTransport server = cli.connection().openForSlowCalls(CHANGE_TIMEOUT)) {
      return server.call("POST", PATH + target, new byte[0]).orFail().json();
    }
  }

  /** Shows which cluster is meant, and asks. */
  private void confirm(String question) {
    cli.hint(describe(status()));
    cli.confirm(question);
  }

  private static String describe(JsonNode status) {
    String role = status.path("role").asText();
    return "Role:            "
        + switch (role) {
          case "copying" -> "standby, copying its primary";
          case "following" -> "standby, following its primary";
          case "waiting" -> "takes no writes; the other site may be the primary";
          case "demoted" -> "demoted; takes no writes";
          case "promoted" -> "primary; the former one is not demoted yet, and may take writes";
          default -> TerminalText.printable(role);
        }
        + line("Store:", status.path("store"))
        + line("Other store:", status.path("peer"))
        + line("Revision:", status.path("revision"))
        + line("Complete until:", status.path("complete_until"))
        + line("Lag (ms):", status.path("lag_ms"))
        + line("Problem:", status.path("problem"));
  }

  private static String line(String label, JsonNode value) {
    return value.isMissingNode()
        ? ""
        : "%n%-16s %s".formatted(label, TerminalText.printable(value.asText()));
  }

  @Command(
      name = "status",
      description = "Shows the role and the lag. The leader also shows why the other site fails.")
  final class Status implements Runnable {
    @Override
    public void run() {
      JsonNode status = status();
      cli.print(status, describe(status));
    }
  }

  @Command(
      name = "follow",
      description = {
        "Makes this cluster the standby of standby.peer or standby.from.",
        "The keys, leases and users of the other site replace those of this cluster."
      })
  final class Follow implements Runnable {
    @Option(names = "--discard", description = "also if this cluster has keys")
    private boolean discard;

    @Option(names = "--yes", description = "do not ask")
    private boolean yes;

    @Override
    public void run() {
      if (discard && !yes) {
        confirm("Replace all keys and users of this cluster with those of the other site?");
      }
      cli.print(
          change("/follow?discard=" + discard),
          "This cluster is a standby; kvcli standby status shows when its copy is complete");
    }
  }

  @Command(
      name = "promote",
      description = {
        "Makes this cluster the primary.",
        "It first stops the writes of the present primary and takes the last ones, so none is lost."
      })
  final class Promote implements Runnable {
    @Option(names = "--force", description = "do not wait for the primary; loses its last writes")
    private boolean force;

    @Option(
        names = "--now",
        description = "with --force: also loses the writes that are still in the primary's bucket")
    private boolean now;

    @Option(names = "--yes", description = "do not ask")
    private boolean yes;

    @Override
    public void run() {
      warnAndAsk(yes && force ? MissingNode.getInstance() : status());
      JsonNode reply = change("/promote?force=" + force + (now ? "&now=true" : ""));
      String text = "This cluster is the primary, at revision " + reply.path("revision").asLong();
      if (force && reply.has("had_writes_until")) {
        text +=
            "%nIt has all writes up to %s; later ones may be lost"
                    .formatted(reply.path("had_writes_until").asText())
                + "%nKeep clients away from the former primary until it is demoted".formatted();
      }
      cli.print(reply, text);
    }

    private void warnAndAsk(JsonNode status) {
      if (!yes) {
        cli.hint(describe(status));
      }
      if (force || status.path("own_revisions").asBoolean()) {
        cli.hint(
            "Warning: this promotion ends the history, so earlier changes can no longer be undone");
      }
      if (!yes) {
        cli.confirm(
            force
                ? "Writes that this cluster lacks are lost, and both sites may take writes. Promote?"
                : "Stop the writes of the other site, and make this cluster the primary?");
      }
    }
  }

  @Command(
      name = "demote",
      description = "Stops the writes of this cluster, until it is promoted again.")
  final class Demote implements Runnable {
    @Option(names = "--yes", description = "do not ask")
    private boolean yes;

    @Override
    public void run() {
      if (!yes) {
        confirm("Stop all writes of this cluster?");
      }
      cli.print(change("/demote"), "This cluster takes no more writes");
    }
  }
}
