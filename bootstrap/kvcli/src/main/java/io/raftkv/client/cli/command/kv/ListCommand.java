package io.raftkv.client.cli.command.kv;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.CommandModel;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The {@code kvcli list} command, which prints keys, and their values if asked to. */
public final class ListCommand implements Runnable {
  private static final int LIMIT = 1_000;

  private final CliContext cli;

  private @Nullable String start;
  private String prefix = "";
  private String delimiter = "";
  private @Nullable Integer given;
  private boolean values;
  private boolean stale;
  private boolean keysOnly;
  private boolean nul;
  private @Nullable String at;
  private boolean base64;

  public ListCommand(CliContext cli) {
    this.cli = cli;
  }

  public CommandSpec spec() {
    return new CommandModel(this, "list", "Lists keys in ascending order.")
        .parameter(
            "PREFIX",
            false,
            given -> start = given,
            "only keys that begin with this text; default all keys")
        .option(
            "--prefix",
            "<prefix>",
            String.class,
            prefix,
            given -> prefix = given,
            "the same as PREFIX")
        .option(
            "--delimiter",
            "TEXT",
            String.class,
            delimiter,
            given -> delimiter = given,
            "show keys that have this text after PREFIX as folders; usually /")
        .option(
            "--limit",
            "N",
            Integer.class,
            given,
            number -> given = number,
            "maximum number of keys; 0 for all; default 1000 on a terminal and with --json")
        .flag(
            "--values",
            values,
            given -> values = given,
            "also show the values that are short and printable; --json shows every value")
        .flag(
            "--keys-only",
            keysOnly,
            given -> keysOnly = given,
            "print nothing but the keys, one per line, for pipes; all of them unless --limit is given")
        .flag(
            "--null",
            nul,
            given -> nul = given,
            "as --keys-only, but end each key with NUL, for xargs -0")
        .flag("--stale", stale, given -> stale = given, GetCommand.STALE)
        .option("--at", "TIME", String.class, at, given -> at = given, "read as of " + Moment.TIMES)
        .flag(KeyEncoding.OPTION, base64, given -> base64 = given, KeyEncoding.HELP)
        .spec();
  }

  @Override
  public void run() {
    if (start != null && !prefix.isEmpty()) {
      throw new CliException(CliException.USAGE, "give one of PREFIX and --prefix");
    }
    String begin = start == null ? prefix : start;
    boolean bare = keysOnly || nul;
    if (bare && (values || cli.json())) {
      throw new CliException(
          CliException.USAGE, "--keys-only and --null do not go with --values or --json");
    }
    boolean isPiped = bare || !(cli.isTerminal() || cli.json()); // no program notices a hint
    int limit = given != null ? given : isPiped ? 0 : LIMIT;
    KvTransport.Listing found;
    try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
      if (at != null) {
        server.readAt(Moment.parseTime("--at", at, server::now));
      }
      found = server.list(begin, delimiter, limit, stale, values);
    }
    if (bare) {
      printBare(found);
    } else if (cli.json()) {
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
      if (found.hasMore() && given == null) { // a user who sets a limit expects the list to be cut
        cli.out().flush();
        cli.hint("There are more keys; --limit 0 lists all");
      }
    }
  }

  /** Prints nothing if the next program would take one of the keys for other keys. */
  private void printBare(KvTransport.Listing found) {
    char end = nul ? '\0' : '\n';
    List<String> names = new ArrayList<>(found.folders());
    names.addAll(found.keys());
    for (String name : names) {
      if (name.indexOf('\0') >= 0 || name.indexOf('\ufffd') >= 0) {
        throw unfit(name, "is not text; use --base64-keys");
      }
      if (name.indexOf(end) >= 0) {
        throw unfit(name, "has a line break; use --null");
      }
    }
    names.forEach(name -> cli.out().print(cli.shown(name) + end));
  }

  private static CliException unfit(String key, String why) {
    return new CliException(
        CliException.REFUSED, "the key '" + TerminalText.printable(key) + "' " + why);
  }

  private void printValues(KvTransport.Listing found) {
    TextTable table = new TextTable();
    for (int i = 0; i < found.keys().size(); i++) {
      byte[] value = found.values().get(i).value().toByteArray();
      String shown = TerminalText.of(value);
      table.add(found.keys().get(i), shown == null ? "(" + value.length + " bytes)" : shown);
    }
    table.print(cli.out());
  }

  private void printJson(KvTransport.Listing found, String begin, int limit) {
    List<String> keys = found.keys();
    Map<String, Object> fields =
        PlainJson.fields("keys", keys, "count", keys.size(), "prefix", begin, "limit", limit);
    fields.put("has_more", found.hasMore());
    if (!delimiter.isEmpty()) {
      fields.put("folders", found.folders());
    }
    if (values) {
      List<Map<String, Object>> entries = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        KvTransport.Found value = found.values().get(i);
        Map<String, Object> entry = PlainJson.fields("key", keys.get(i));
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
