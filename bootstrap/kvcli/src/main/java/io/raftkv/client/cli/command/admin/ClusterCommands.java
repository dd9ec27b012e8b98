package io.raftkv.client.cli.command.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.DurationOption;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.HttpTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli cluster} commands, which show and change the members and the leader. */
@Command(
    name = "cluster",
    description = "Shows and changes the members and the leader of a cluster.")
public final class ClusterCommands {
  private static final String NODE_ID = "node_id";
  private static final String TARGET = "target_node_id";
  private static final String WIDE = "also show the commit from which each node was built";

  private final CliContext cli;

  public ClusterCommands(CliContext cli) {
    this.cli = cli;
  }

  public CommandLine group() {
    return new CommandLine(this)
        .addSubcommand(new Nodes())
        .addSubcommand(new Leader())
        .addSubcommand(new Status())
        .addSubcommand(new Transfer())
        .addSubcommand(new Join())
        .addSubcommand(new Promote())
        .addSubcommand(new Remove());
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  /** Adds a row. A wide one has the commit before its last cell, which may be empty. */
  private static void addRow(TextTable table, boolean wide, String commit, String... cells) {
    List<String> row = new ArrayList<>(List.of(cells));
    if (wide) {
      row.add(cells.length - 1, commit);
    }
    table.add(row.toArray(String[]::new));
  }

  @Command(
      name = "nodes",
      description = {
        "Lists the members of the cluster and the state of each.",
        "APPLIED is the index of the last log entry that the node has applied. LAG is"
            + " the number of entries that it still lacks. NOTE says why the node takes no"
            + " requests, or else whether it prefers or avoids leading."
      })
  final class Nodes implements Runnable {
    @Option(names = "--wide", description = WIDE)
    private boolean wide;

    @Override
    public void run() {
      JsonNode reply = cli.call("GET", "/cluster/nodes");
      if (cli.json()) {
        cli.out().println(reply);
        return;
      }
      TextTable table = new TextTable();
      addRow(
          table, wide, "COMMIT", "NODE", "STATE", "VOTE", "ADDRESS", "HTTP", "VERSION", "APPLIED",
          "LAG", "NOTE");
      for (JsonNode node : reply.path("nodes")) {
        addRow(
            table,
            wide,
            node.path("commit").asText("-"),
            node.path("id").asText(),
            node.path("state").asText(),
            node.path("suffrage").asText().equals("Voter") ? "yes" : "no",
            orDash(node.path("address").asText()),
            orDash(node.path("http_addr").asText()),
            orDash(node.path("version").asText()),
            node.path("applied_index").asText(),
            node.path("lag").asText(),
            node.path("obstacle").asText(preference(node)));
      }
      table.print(cli.out());
    }

    private static String preference(JsonNode node) {
      return switch (node.path("leader_preference").asText()) {
        case "prefer" -> "prefers to lead";
        case "avoid" -> "avoids leading";
        default -> "";
      };
    }
  }

  @Command(name = "leader", description = "Shows the leader. The exit code is 1 if none is known.")
  final class Leader implements Runnable {
    @Override
    public void run() {
      JsonNode reply = cli.call("GET", "/cluster/leader");
      String leader = reply.path("leader_id").asText();
      if (leader.isEmpty()) {
        throw new CliException(
            CliException.REFUSED,
            "no leader is known to the server; see kvcli cluster nodes, and try again");
      }
      if (cli.json()) {
        cli.out().println(reply);
        return;
      }
      TextTable table = new TextTable();
      table.add("LEADER", "ADDRESS", "HTTP");
      table.add(
          leader,
          orDash(reply.path("leader_address").asText()),
          orDash(reply.path("leader").asText()));
      table.print(cli.out());
    }
  }

  @Command(
      name = "status",
      description = {
        "Shows the state of one server, then that of each member, and all alarms.",
        "SIZE is the memory that keys and values take, QUOTA what they may take. HASH@ENTRY is the"
            + " beginning of the state's hash after that log entry: members with the same entry have"
            + " the same hash.",
        "With --check or --wait, shows only the problems, and exits with 1 if there are any."
      })
  final class Status implements Runnable {
    @Option(names = "--wide", description = WIDE)
    private boolean wide;

    @Option(names = "--check", description = "fail unless all members serve and have no alarm")
    private boolean check;

    @Option(
        names = "--wait",
        paramLabel = "DURATION",
        description = "as --check, but wait up to this long for a healthy cluster, such as 2m")
    private @Nullable String wait;

    @Option(
        names = "--ignore",
        paramLabel = "CODE",
        split = ",",
        description = "problems that do not fail the check, such as certificate_expiring")
    private Set<String> ignored = new HashSet<>();

    @Override
    public void run() {
      if (check || wait != null) {
        new HealthCheck(cli, ignored)
            .run(wait == null ? Duration.ZERO : DurationOption.parse("--wait", wait));
      } else if (!ignored.isEmpty()) {
        throw new CliException(CliException.USAGE, "--ignore needs --check or --wait");
      } else {
        show();
      }
    }

    private void show() {
      JsonNode reply;
      JsonNode nodes;
      try (HttpTransport server = cli.connect()) {
        reply = server.call("GET", "/cluster/leadership", new byte[0]).orFail().json();
        nodes =
            server.call("GET", "/cluster/nodes", new byte[0]).orFail().json().withArray("/nodes");
      }
      if (cli.json()) {
        ((ObjectNode) reply).putArray("nodes").addAll((ArrayNode) nodes);
        cli.out().println(reply);
        return;
      }
      TextTable table = new TextTable();
      for (var field : reply.properties()) {
        if (!field.getValue().isContainerNode()) {
          table.add(field.getKey(), orDash(field.getValue().asText()));
        }
      }
      table.print(cli.out());
      if (!nodes.isEmpty()) {
        cli.out().println();
        members(nodes).print(cli.out());
        printAlarms(nodes);
      }
    }

    private TextTable members(JsonNode nodes) {
      TextTable table = new TextTable();
      addRow(
          table,
          wide,
          "COMMIT",
          "NODE",
          "STATE",
          "TERM",
          "SIZE",
          "QUOTA",
          "DISK FREE",
          "LAST BACKUP",
          "HASH@ENTRY");
      for (JsonNode node : nodes) {
        String hash = node.path("state_hash").asText();
        addRow(
            table,
            wide,
            node.path("commit").asText("-"),
            node.path("id").asText(),
            node.path("state").asText(),
            orDash(node.path("term").asText()),
            size(node.path("size_bytes")),
            size(node.path(node.has("limit_bytes") ? "limit_bytes" : "quota_bytes")),
            size(node.path("disk_free_bytes")),
            orDash(node.path("last_backup_at").asText()),
            hash.isEmpty()
                ? "-"
                : hash.substring(0, Math.min(8, hash.length()))
                    + "@"
                    + node.path("state_index").asText());
      }
      return table;
    }

    /** Returns the size in MiB, rounded up; a dash if it is unknown. */
    private static String size(JsonNode bytes) {
      return bytes.isNumber() ? Math.ceilDiv(bytes.asLong(), 1 << 20) + " MiB" : "-";
    }

    private void printAlarms(JsonNode nodes) {
      for (JsonNode node : nodes) {
        for (JsonNode alarm : node.path("alarms")) {
          String text =
              node.path("id").asText()
                  + ": "
                  + alarm.path("message").asText()
                  + " ("
                  + alarm.path("code").asText()
                  + ", since "
                  + alarm.path("since").asText()
                  + ")";
          cli.out().println(TerminalText.printable(text));
        }
      }
    }
  }

  @Command(
      name = "transfer",
      description = {
        "Transfers the leadership to another node.",
        "Without NODE, the cluster chooses the new leader."
      })
  final class Transfer implements Runnable {
    @Parameters(
        arity = "0..1",
        paramLabel = "NODE",
        description = "ID of the new leader, as in kvcli cluster nodes")
    private @Nullable String node;

    @Override
    public void run() {
      JsonNode reply =
          node == null
              ? cli.call("POST", "/cluster/leadership/stepdown")
              : cli.call("POST", "/cluster/leadership/transfer", PlainJson.fields(TARGET, node));
      cli.print(reply, "Node '" + reply.path(TARGET).asText() + "' leads");
    }
  }

  @Command(
      name = "join",
      description = {
        "Adds a node, or changes the address of a member.",
        "Start the new node first: the cluster sends it all data. A node that is"
            + " started with --raft.join-addr joins by itself, unless it lacks the right"
            + " to."
      })
  final class Join implements Runnable {
    @Parameters(
        index = "0",
        paramLabel = "NODE",
        description = "ID of the node: its --raft.node-id")
    private String node = "";

    @Parameters(
        index = "1",
        paramLabel = "ADDRESS",
        description =
            "address where the other nodes reach it, such as node2:7000: its --raft.raft-addr")
    private String address = "";

    @Option(names = "--learner", description = "add the node without a vote")
    private boolean learner;

    @Override
    public void run() {
      Map<String, Object> fields =
          PlainJson.fields(NODE_ID, node, "addr", address, "learner", learner);
      JsonNode reply = cli.call("POST", "/cluster/join", fields);
      cli.print(reply, "Added node '" + node + "' at " + address);
    }
  }

  @Command(name = "promote", description = "Gives a learner a vote, if it has caught up.")
  final class Promote implements Runnable {
    @Parameters(paramLabel = "NODE", description = "ID of the learner, as in kvcli cluster nodes")
    private String node = "";

    @Override
    public void run() {
      JsonNode reply = cli.call("POST", "/cluster/promote", PlainJson.fields(NODE_ID, node));
      cli.print(reply, "Promoted node '" + node + "'");
    }
  }

  @Command(
      name = "remove",
      description = {
        "Removes a node from the cluster for good.",
        "The cluster never uses the node's data again. The removal is refused if the"
            + " remaining nodes would have no quorum."
      })
  final class Remove implements Runnable {
    @Parameters(paramLabel = "NODE", description = "ID of the node, as in kvcli cluster nodes")
    private String node = "";

    @Override
    public void run() {
      JsonNode reply = cli.call("POST", "/cluster/remove", PlainJson.fields(NODE_ID, node));
      cli.print(reply, "Removed node '" + node + "'");
    }
  }
}
