package io.raftkv.client.cli.command.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CallerEnvironment;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli du} command, which shows what fills a store or a backup. */
@Command(
    name = "du",
    description = {
      "Shows keys, bytes and history by folder, and the largest keys.",
      "Sizes are those of names and values. Only keys that you may read count."
    })
public final class DuCommand implements Runnable {
  private static final int LIMIT_MAX = 1_000;
  private static final Duration WALK_TIMEOUT = Duration.ofMinutes(10);
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "only keys that begin with this text; default all keys")
  private String prefix = "";

  @Option(
      names = "--delimiter",
      paramLabel = "TEXT",
      description = "the end of a folder's name; default /")
  private String delimiter = "/";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "rows of each table; default ${DEFAULT-VALUE}")
  private int limit = 20;

  @Option(
      names = "--history",
      paramLabel = "N",
      description = "examine the newest N changes of each shard, or all; default 500000")
  private String history = "";

  @Option(names = "--stale", description = "count what the node has, even without a quorum")
  private boolean stale;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  @Option(
      names = "--from",
      paramLabel = "BACKUP",
      description = "count a backup instead: a file, a folder, s3://bucket/prefix or -")
  private @Nullable String from;

  @Option(names = "--identity", paramLabel = "FILE", description = "the backup's age secret key")
  private @Nullable String identity;

  @Option(
      names = "--encryption.key",
      paramLabel = "SOURCE",
      description = "the backup's master key, such as file:PATH")
  private @Nullable String masterKey;

  @Option(
      names = "--store",
      paramLabel = "ID",
      description = "the backup's store, if its folder has several")
  private @Nullable String store;

  public DuCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    require(limit >= 1 && limit <= LIMIT_MAX, "--limit is a number from 1 to " + LIMIT_MAX);
    require(history.matches("all|[0-9]{0,18}"), "--history is a number of changes, or all");
    JsonNode usage = from == null ? ofServer() : ofBackup();
    for (String list : List.of("entries", "largest_keys")) {
      if (!(usage.path(list) instanceof ArrayNode rows)) {
        throw new CliException(CliException.REFUSED, "the response cannot be read");
      }
      for (int i = 0; i < rows.size(); i++) {
        rows.set(i, KeyEncoding.of(base64).recoded(rows.get(i)));
      }
    }
    if (cli.json()) {
      cli.out().println(usage);
    } else {
      print(usage);
    }
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CliException(CliException.USAGE, otherwise);
    }
  }

  private JsonNode ofServer() {
    require(
        identity == null && masterKey == null && store == null,
        "--identity, --encryption.key and --store need --from");
    String parameters =
        "&delimiter="
            + HttpTransport.escaped(delimiter)
            + "&limit="
            + limit
            + "&history="
            + history
            + (stale ? "&consistency=stale" : "");
    try (HttpTransport server = cli.connection().openForSlowCalls(WALK_TIMEOUT)) {
      HttpReply reply =
          server.call(
              "GET",
              KeyEncoding.of(base64).target("/usage?prefix=", prefix, parameters),
              new byte[0]);

      return reply.orFail().json();
    }
  }

  /** Runs the offline tool, since kvcli has none of the code that reads and decrypts backups. */
  private JsonNode ofBackup() {
    require(history.isEmpty() && !stale, "--history and --stale are for a server, not for --from");
    List<String> command =
        new ArrayList<>(List.of(System.getProperty("kvcli.tools", "raftkv"), "du"));
    String encoded = KeyEncoding.BASE64.format(KeyEncoding.of(base64).parse(prefix));
    PlainJson.fields(
            "--from",
            from,
            "--prefix-base64",
            encoded,
            "--delimiter",
            delimiter,
            "--limit",
            limit,
            "--identity",
            identity,
            "--encryption.key",
            masterKey,
            "--store",
            store)
        .forEach(
            (option, value) -> {
              if (value != null) {
                command.add(option + "=" + value);
              }
            });
    try {
      Process tool =
          CallerEnvironment.builder(command)
              .inheritIO()
              .redirectOutput(ProcessBuilder.Redirect.PIPE)
              .start();
      byte[] output = tool.getInputStream().readAllBytes();
      int code = tool.onExit().join().exitValue();
      if (code != 0) {
        throw new CliException(
            code == CliException.USAGE ? code : CliException.REFUSED, "the backup was not counted");
      }
      return PlainJson.read(output);
    } catch (IOException e) {
      throw new CliException(
          CliException.REFUSED, "--from needs the offline tools (bin/raftkv): " + e.getMessage());
    }
  }

  private void print(JsonNode usage) {
    TextTable folders = new TextTable();
    folders.add("KEYS", "SIZE", "OLD VERSIONS", "HISTORY", "NAME");
    usage.path("entries").forEach(entry -> add(folders, entry, name(entry)));
    JsonNode rest = usage.path("rest");
    if (rest.path("keys").asLong() + rest.path("versions").asLong() > 0) {
      add(folders, rest, "(the rest)");
    }
    add(folders, usage.path("total"), "(total)");
    folders.print(cli.out());
    if (!usage.path("largest_keys").isEmpty()) {
      TextTable keys = new TextTable();
      keys.add("SIZE", "LARGEST KEYS");
      usage.path("largest_keys").forEach(key -> keys.add(size(key.path("bytes")), name(key)));
      cli.out().println();
      keys.print(cli.out());
    }
    cli.out().flush();
    for (Map.Entry<String, JsonNode> gap : usage.path("history_gaps").properties()) {
      cli.hint(
          "Note: "
              + TerminalText.printable(gap.getValue().asText())
              + (gap.getKey().equals("limit") ? "; --history all counts everything" : ""));
    }
  }

  private static void add(TextTable table, JsonNode amount, String name) {
    table.add(
        amount.path("keys").asText(),
        size(amount.path("bytes")),
        amount.path("versions").asText("-"),
        size(amount.path("history_bytes")),
        name);
  }

  private static String name(JsonNode entry) {
    return entry.path("key").asText()
        + (entry.path("kind").asText().equals("truncated") ? "..." : "")
        + (entry.has("key_base64") ? " (base64 " + entry.path("key_base64").asText() + ")" : "");
  }

  private static String size(JsonNode number) {
    if (!number.isNumber()) {
      return "-";
    }
    double left = number.asLong();
    int unit = 0;
    for (; left >= 1024; unit++) {
      left /= 1024;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", left, UNITS.get(unit));
  }
}
