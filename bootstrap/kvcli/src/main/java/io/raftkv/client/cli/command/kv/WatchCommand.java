package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.RetriedCalls;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.ChangeFeed;
import io.raftkv.client.cli.transport.CompactedException;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli watch} command, which prints changes of keys as they happen. */
@Command(
    name = "watch",
    customSynopsis = "kvcli watch [OPTIONS] [KEY] [--exec COMMAND...]",
    description = {
      "Prints changes of keys as they happen, one per line, until Ctrl-C.",
      "If a connection is lost, the watch continues with the next server. No change"
          + " is missing or printed twice. A value is shown only if it is short and"
          + " printable; --json shows every value.",
      "With --exec, a command runs for each change, one after the other. It gets the"
          + " value as its standard input, or the whole change with --json. The variables"
          + " KVCLI_WATCH_KEY, KVCLI_WATCH_OPERATION, KVCLI_WATCH_VERSION and"
          + " KVCLI_WATCH_REVISION describe the change.",
      "With --to-file, a file follows the value of KEY, beginning with the current value."
          + " The command of --exec then runs after each change of the file."
    })
public final class WatchCommand implements Runnable {
  private static final long RESTART_MILLIS = 200;

  private final CliContext cli;
  private long taken;
  private @Nullable WatchExec command;
  private boolean hasCurrentKeys;
  private boolean hasSeenKey;

  @Parameters(
      arity = "0..1",
      paramLabel = "KEY",
      description = "only this key; default all keys, or those of --prefix")
  private @Nullable String key;

  @Option(names = "--prefix", description = "only keys that begin with this text; default all keys")
  private String prefix = "";

  @Option(
      names = "--operations",
      paramLabel = "LIST",
      description =
          "only these changes, separated by commas: put, delete, expire, ttl; default all")
  private String operations = "";

  @Option(
      names = "--start-revision",
      paramLabel = "N",
      description =
          "start with this revision ("
              + Revisions.OF_ETCD
              + "), if the server still has it; default: new changes only")
  private String start = "0";

  private long startRevision;

  @Option(names = "--initial", description = "first show the current keys")
  private boolean initial;

  @Option(names = "--count", paramLabel = "N", description = "stop after N changes; default: never")
  private @Nullable Long count;

  @Option(
      names = "--exec",
      paramLabel = "COMMAND...",
      preprocessor = WatchExec.RestOfLine.class,
      description = "run this command for each change; the last option, as it takes the whole line")
  private @Nullable List<String> exec;

  @Option(
      names = "--stop-on-error",
      description = "end the watch when the command fails; default: report it and go on")
  private boolean stopOnError;

  @Option(
      names = "--to-file",
      paramLabel = "FILE",
      description = "keep the value of KEY in this file, which is replaced atomically")
  private @Nullable Path toFile;

  @Option(
      names = "--mode",
      description = "mode of the file, such as 644; default: its old mode, or 600 if it is new")
  private @Nullable String mode;

  @Option(
      names = "--remove-on-delete",
      description = "remove the file while the key does not exist; default: keep the last value")
  private boolean removesFile;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  public WatchCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    startRevision = Revisions.parse("--start-revision", start);
    if (startRevision > 0 && cli.isTerminal()) {
      cli.hint(Revisions.bothCounts("--start-revision", start));
    }
    if (count != null && count <= 0) {
      throw new CliException(CliException.USAGE, "--count is a positive number");
    }
    if (initial && startRevision > 0) {
      throw new CliException(CliException.USAGE, "give one of --initial and --start-revision");
    }
    if (key != null && !prefix.isEmpty()) {
      throw new CliException(CliException.USAGE, "give one of KEY and --prefix");
    }
    if (stopOnError && exec == null) {
      throw new CliException(CliException.USAGE, "--stop-on-error needs --exec after it");
    }
    KeyEncoding encoding = KeyEncoding.of(base64);
    if (key != null) {
      key = encoding.format(encoding.parse(key)); // as the changes spell it
    }
    MirroredFile file = file();
    command = exec == null ? null : new WatchExec(exec, cli.json(), cli.environment());
    taken = 0;
    try (ChangeFeed changes = cli.changes();
        Interruption _ = Interruption.ofThisThread()) {
      String begin = key == null ? prefix : key;
      if (file == null) {
        changes.read(
            new ChangeFeed.Wanted(encoding, begin, operations, startRevision, initial),
            (type, data) -> take(type, encoding.recoded(data)));
      } else {
        mirror(changes, new ChangeFeed.Wanted(encoding, begin, "", 0, true), file);
      }
    } catch (InterruptedException ended) {
      cli.out().flush(); // Ctrl-C is the usual end of a watch
    }
  }

  /** Returns the file of {@code --to-file}, or null without that option. */
  private @Nullable MirroredFile file() {
    if (toFile == null) {
      if (mode != null || removesFile) {
        throw new CliException(CliException.USAGE, "--mode and --remove-on-delete need --to-file");
      }
      return null;
    }
    if (key == null || key.isEmpty() || startRevision > 0 || !operations.isEmpty()) {
      throw new CliException(
          CliException.USAGE,
          "--to-file needs a KEY, and takes no --start-revision or --operations");
    }
    return new MirroredFile(toFile, mode);
  }

  private void mirror(ChangeFeed changes, ChangeFeed.Wanted wanted, MirroredFile file)
      throws InterruptedException {
    while (true) {
      hasCurrentKeys = false;
      try {
        changes.read(wanted, (type, data) -> mirror(file, type, wanted.encoding().recoded(data)));
        return;
      } catch (CompactedException behind) { // the file needs only the current value
        cli.hint("The server no longer has all changes; reading the key again");
        RetriedCalls.pause(RESTART_MILLIS);
      }
    }
  }

  /** Takes an event. The current keys come between the events open and progress. */
  private boolean mirror(MirroredFile file, String type, JsonNode data) {
    if (type.equals("watch") && data.path("key").asText().equals(key)) {
      hasSeenKey = true;
      taken++;
      return update(file, data) && (count == null || taken < count);
    }
    if (type.equals("open") && !hasCurrentKeys) {
      hasSeenKey = false;
    } else if (type.equals("progress") && !hasCurrentKeys) {
      hasCurrentKeys = true;
      if (!hasSeenKey) {
        ObjectNode absence = JsonText.MAPPER.createObjectNode().put("key", key);
        absence.put("operation", "delete").put("version", 0).set("revision", data.path("revision"));
        return update(file, absence);
      }
    }
    return true;
  }

  /** Applies a change to the file. Returns false if the user has ended the watch. */
  private boolean update(MirroredFile file, JsonNode change) {
    byte[] value = ChangeFeed.value(change);
    if (value == null && !removesFile) {
      String shown = TerminalText.printable(change.path("key").asText());
      cli.hint("The key " + shown + " does not exist; " + file.path() + " stays as it is");
      return true;
    }
    if (!(value == null ? file.remove() : file.write(value))) {
      return true;
    }
    JsonNode revision = change.path("revision");
    if (cli.json()) {
      String action = value == null ? "removed" : "written";
      cli.print(
          PlainJson.fields(
              "file", file.path().toString(), "action", action, "key", key, "revision", revision));
    } else {
      String done = value == null ? "Removed " : "Wrote " + value.length + " bytes to ";
      cli.out().println(done + file.path() + " at revision " + revision);
    }
    cli.out().flush();
    return command == null || run(command, change);
  }

  private boolean take(String type, JsonNode data) {
    boolean other = key != null && !data.path("key").asText().equals(key);
    if (!type.equals("watch") || other) {
      return true;
    }
    taken++;
    boolean wantsMore = command == null ? print(data) : run(command, data);
    return wantsMore && (count == null || taken < count);
  }

  /** Prints a change. Returns false if nobody reads the output any longer. */
  private boolean print(JsonNode change) {
    cli.out().println(cli.json() ? change.toString() : text(change));
    return !cli.out().checkError(); // this also flushes
  }

  /** Runs the command for a change. Returns false if the user has ended the watch. */
  private boolean run(WatchExec command, JsonNode change) {
    String failure;
    try {
      failure = command.run(change);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    if (failure != null) {
      String text = headline(change) + ": " + failure;
      if (stopOnError) {
        throw new CliException(CliException.REFUSED, text);
      }
      cli.hint(text);
    }
    return true;
  }

  /** Returns the operation and the key, such as {@code PUT a}. */
  private static String headline(JsonNode change) {
    return change.path("operation").asText().toUpperCase(Locale.ROOT)
        + " "
        + TerminalText.printable(change.path("key").asText());
  }

  private static String text(JsonNode change) {
    StringBuilder line = new StringBuilder(headline(change));
    byte[] value = ChangeFeed.value(change);
    if (value != null) {
      line.append(" (").append(value.length).append(" bytes)");
    }
    line.append(" revision ").append(change.path("revision").asText());
    String shown = value == null ? null : TerminalText.of(value);
    return (shown == null ? line : line.append(": ").append(shown)).toString();
  }
}
