package io.raftkv.client.cli.command.kv;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.CommandModel;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The {@code kvcli get} command, which prints values. */
public final class GetCommand implements Runnable {
  static final String STALE = "allow an old answer, which works even without a leader";

  private final CliContext cli;

  private List<String> keys = List.of();
  private boolean raw;
  private boolean details;
  private boolean stale;
  private @Nullable String at;
  private String revisionText = "0";
  private boolean base64;

  public GetCommand(CliContext cli) {
    this.cli = cli;
  }

  public CommandSpec spec() {
    return new CommandModel(
            this,
            "get",
            "Prints the value of a key.",
            "Of several keys, it prints one value after the other. If a key does not exist, the exit code"
                + " is 1.")
        .parameters("KEY", true, given -> keys = given, "keys to read")
        .flag(
            "--raw",
            raw,
            given -> raw = given,
            "print only the bytes of the value, without a line break after them")
        .flag(
            "--details",
            details,
            given -> details = given,
            "also print the version, which cas expects, and RaftKV's revision")
        .flag("--stale", stale, given -> stale = given, STALE)
        .option(
            "--revision",
            "N",
            String.class,
            revisionText,
            given -> revisionText = given,
            "read the value as of this revision, " + Revisions.OF_ETCD + "; default: the newest")
        .option("--at", "TIME", String.class, at, given -> at = given, "read as of " + Moment.TIMES)
        .flag(KeyEncoding.OPTION, base64, given -> base64 = given, KeyEncoding.HELP)
        .spec();
  }

  @Override
  public void run() {
    long revision = Revisions.parse("--revision", revisionText);
    if (revision > 0 && cli.isTerminal()) {
      cli.hint(Revisions.bothCounts("--revision", revisionText));
    }
    if (revision > 0 && at != null) {
      throw new CliException(CliException.USAGE, "give one of --revision and --at");
    }
    if (raw && details) {
      throw new CliException(CliException.USAGE, "give one of --raw and --details");
    }
    List<String> missing = new ArrayList<>();
    try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
      if (at != null) {
        server.readAt(Moment.parseTime("--at", at, server::now));
      }
      for (String key : keys) {
        KvTransport.Found found = server.get(key, stale, revision);
        if (found == null) {
          missing.add(TerminalText.printable(key));
        } else {
          print(key, found);
        }
      }
    }
    if (!missing.isEmpty()) {
      cli.out().flush();
      throw new CliException(
          CliException.REFUSED,
          keys.size() == 1 ? "key not found" : "keys not found: " + String.join(", ", missing));
    }
  }

  private void print(String key, KvTransport.Found found) {
    byte[] value = found.value().toByteArray();
    if (cli.json()) {
      printJson(key, found, value);
      return;
    }
    if (details) {
      cli.out().println("Version " + found.version() + ", revision " + found.revision() + ":");
    }
    cli.out().write(value, 0, value.length);
    if (!raw && (cli.isForReading() || TerminalText.isText(value))) {
      cli.out().println();
    }
  }

  private void printJson(String key, KvTransport.Found found, byte[] value) {
    Map<String, Object> fields = PlainJson.fields("key", key, "size", value.length);
    addValue(fields, value);
    if (details) {
      fields.put("version", found.version());
      fields.put("revision", found.revision());
    }
    cli.print(fields);
  }

  /** Adds the value to the fields, as text if it is UTF-8. */
  static void addValue(Map<String, Object> fields, byte[] value) {
    String text = TerminalText.utf8(value);
    if (text == null) {
      fields.put("value_base64", Base64.getEncoder().encodeToString(value));
    } else {
      fields.put("value", text);
    }
  }
}
