package io.raftkv.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli list} command, which prints keys, and their values if asked to. */
@Command(name = "list", description = "Lists keys in ascending order.")
final class ListCommand implements Runnable {
  private static final int LIMIT = 1_000;

  private final KvCli cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "only keys that begin with this text; default all keys")
  private @Nullable String start;

  @Option(names = "--prefix", description = "the same as PREFIX")
  private String prefix = "";

  @Option(
      names = "--delimiter",
      paramLabel = "TEXT",
      description = "show keys that have this text after PREFIX as folders; usually /")
  private String delimiter = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "maximum number of keys; 0 for all; default 1000")
  private @Nullable Integer given;

  @Option(
      names = "--values",
      description = "also show the values that are short and printable; --json shows every value")
  private boolean values;

  @Option(names = "--stale", description = GetCommand.STALE)
  private boolean stale;

  ListCommand(KvCli cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (start != null && !prefix.isEmpty()) {
      throw new CliFault(CliFault.USAGE, "give one of PREFIX and --prefix");
    }
    String begin = start == null ? prefix : start;
    int limit = given == null ? LIMIT : given;
    KeyServer.Listing found;
    try (KeyServer server = cli.keys()) {
      found = server.list(begin, delimiter, limit, stale, values);
    }
    if (cli.json()) {
      printJson(found, begin, limit);
    } else if (found.keys().isEmpty() && found.folders().isEmpty()) {
      cli.out().println("No keys found");
    } else {
      String folders = delimiter.isEmpty() ? "" : found.folders().size() + " folders and ";
      cli.out().println("Found " + folders + found.keys().size() + " keys:");
      found.folders().forEach(folder -> cli.out().println(cli.shown(folder)));
      if (values) {
        printValues(found);
      } else {
        found.keys().forEach(key -> cli.out().println(cli.shown(key)));
      }
      if (found.hasMore() && given == null) { // whoever sets a limit expects it
        cli.out().flush();
        cli.hint("There are more keys; --limit 0 lists all");
      }
    }
  }

  private void printValues(KeyServer.Listing found) {
    TextTable table = new TextTable();
    for (int i = 0; i < found.keys().size(); i++) {
      byte[] value = found.values().get(i).value().toByteArray();
      String shown = ShortText.of(value);
      table.add(found.keys().get(i), shown == null ? "(" + value.length + " bytes)" : shown);
    }
    table.print(cli.out());
  }

  private void printJson(KeyServer.Listing found, String begin, int limit) {
    List<String> keys = found.keys();
    Map<String, Object> fields =
        KeyCommands.fields("keys", keys, "count", keys.size(), "prefix", begin, "limit", limit);
    fields.put("has_more", found.hasMore());
    if (!delimiter.isEmpty()) {
      fields.put("folders", found.folders());
    }
    if (values) {
      List<Map<String, Object>> entries = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        KeyServer.Found value = found.values().get(i);
        Map<String, Object> entry = KeyCommands.fields("key", keys.get(i));
        GetCommand.addValue(entry, value.value().toByteArray());
        entry.put("version", value.version());
        entry.put("revision", value.revision());
        entries.add(entry);
      }
      fields.put("entries", entries);
    }
    cli.print(fields);
  }
}
