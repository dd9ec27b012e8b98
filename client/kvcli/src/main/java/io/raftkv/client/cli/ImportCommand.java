package io.raftkv.client.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli import} command, which writes the keys of an exported file to the server. */
@Command(
    name = "import",
    description = {
      "Writes the keys of a file from kvcli export, or of etcd, to the server.",
      "The whole file is checked before the first key is written. Other keys of the"
          + " server do not change, and times to live start again. Each batch of keys is"
          + " written in one step. If an import stops, the error message says how to"
          + " continue it.",
      "With --from-etcd, the command copies the keys and leases of a running etcd, follows"
          + " the changes there until you press Ctrl-C, and compares both sides. It exits with"
          + " 1 if a key is missing or different. With --from-etcd-snapshot, it copies the"
          + " latest version of each key in a file of etcdctl snapshot save.",
      "If RaftKV has no keys, its revisions go on above those of etcd. Users and roles of"
          + " etcd stay behind."
    })
final class ImportCommand implements Runnable {
  private static final String FROM = "--from-etcd";
  private static final String FROM_FILE = "--from-etcd-snapshot";
  private static final String NOTHING_WRITTEN = "; nothing was written";

  private final KvCli cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "file or pipe to import; - for the standard input")
  private @Nullable Path named;

  private Path file = Path.of("");

  @Option(
      names = FROM,
      paramLabel = "URL",
      description = "copy the keys of a running etcd, such as http://localhost:2379")
  private @Nullable String running;

  @Option(
      names = FROM_FILE,
      paramLabel = "FILE",
      description = "copy the keys of a file from etcdctl snapshot save")
  private @Nullable Path snapshot;

  @Option(names = "--prefix", description = "only keys of etcd that begin with this text")
  private String prefix = "";

  @Option(
      names = "--no-follow",
      description = "end after the copy, instead of following the changes in etcd until Ctrl-C")
  private boolean noFollow;

  @Mixin private final EtcdAccess etcd = new EtcdAccess();

  @Option(names = "--dry-run", description = "only check the file, and write nothing")
  private boolean dryRun;

  @Option(
      names = "--skip",
      paramLabel = "N",
      description = "skip the first N lines, which are imported already; default 0")
  private long skip;

  ImportCommand(KvCli cli) {
    this.cli = cli;
  }

  /** The consumer of the records in a file. */
  @FunctionalInterface
  private interface RecordConsumer {
    void take(KeyRecord record);
  }

  @Override
  public void run() {
    if (running != null) {
      refuseIf(named != null || dryRun || skip != 0, "FILE, --dry-run and --skip do not", FROM);
      refuseIf(snapshot != null, FROM_FILE + " does not", FROM);
      importStore(running);
    } else if (snapshot != null) {
      refuseIf(named != null || skip != 0, "another FILE and --skip do not", FROM_FILE);
      refuseIf(noFollow || etcd.isGiven(), "--no-follow and --etcd-… do not", FROM_FILE);
      importSnapshot(snapshot);
    } else if (!prefix.isEmpty() || noFollow || etcd.isGiven()) {
      throw new CliFault(
          CliFault.USAGE, "--prefix, --no-follow and --etcd-… go with " + FROM + " URL");
    } else if (named == null) {
      throw new CliFault(
          CliFault.USAGE, "name the FILE to import, or a running etcd with --from-etcd URL");
    } else {
      file = named;
      importFile();
    }
  }

  private static void refuseIf(boolean given, String what, String option) {
    if (given) {
      throw new CliFault(CliFault.USAGE, what + " go with " + option);
    }
  }

  private void importStore(String address) {
    try (RaftKvStore to = new RaftKvStore(cli::connect);
        EtcdStore from = etcd.connect(cli, FROM, address, to.timeout())) {
      StoreCopy.live(cli, from, to, prefix, !noFollow);
    }
  }

  private void importSnapshot(Path path) {
    try (EtcdSnapshot from = EtcdSnapshot.open(cli, path)) {
      if (dryRun) {
        KeyScan keys = from.scan(prefix, 0);
        long count = 0;
        for (; keys.hasNext(); count++) {
          var _ = keys.next();
        }
        reportFile(path, count);
        return;
      }
      try (RaftKvStore to = new RaftKvStore(cli::connect)) {
        StoreCopy.Copied copied = StoreCopy.once(cli, from, to, prefix);
        if (cli.json()) {
          reportFile(path, copied.keys());
        }
      }
    }
  }

  private void importFile() {
    if (skip < 0) {
      throw new CliFault(CliFault.USAGE, "--skip must be a number of lines, not " + skip);
    }
    // One open file serves both readings, even if another file takes its name meanwhile.
    try (FileChannel input = SeekableInput.open(file, cli.in())) {
      reportFile(file, importLines(input));
    } catch (IOException e) {
      throw unreadable(e, NOTHING_WRITTEN);
    }
  }

  /** Returns the number of keys that the server has acknowledged, or that a dry run has checked. */
  private long importLines(FileChannel input) throws IOException {
    long start = input.position();
    long lines = readFile(input, record -> {}, () -> NOTHING_WRITTEN);
    if (skip > lines) {
      throw new CliFault(
          CliFault.USAGE, file + " has " + lines + " lines, fewer than --skip " + skip);
    }
    long wanted = lines - skip;
    if (dryRun) {
      return wanted;
    }
    try (ServerCalls server = cli.connect();
        TaskProgress progress = cli.progress("Import", TaskProgress.Unit.KEYS)) {
      progress.setTotal(wanted);
      Batches batches = new Batches(server, progress, lines);
      long again = readFile(input.position(start), batches::take, batches::howToContinue);
      if (again != lines) {
        throw new CliFault(
            CliFault.REFUSED,
            "%s changed during the import, from %d to %d lines; %d keys were written; import it again once it is complete"
                .formatted(file, lines, again, batches.written));
      }
      batches.send();
      return batches.written;
    }
  }

  private void reportFile(Path path, long keys) {
    if (cli.json()) {
      cli.print(
          KeyCommands.fields(
              "file", path.toString(), "count", keys, "dry_run", dryRun, "status", "success"));
    } else {
      cli.out()
          .println(
              dryRun
                  ? "'%s' is sound: %d keys would be imported".formatted(path, keys)
                  : "Imported %d keys from '%s'".formatted(keys, path));
    }
  }

  /**
   * Reads the file, passes on the records after {@code --skip}, and returns the number of lines.
   *
   * @param consequence the end of an error message, which tells how much is written
   */
  private long readFile(FileChannel input, RecordConsumer lines, Supplier<String> consequence) {
    long number = 0;
    // The reader stays open, because closing it would close the input.
    BufferedReader reader = new BufferedReader(Channels.newReader(input, StandardCharsets.UTF_8));
    try {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        number++;
        KeyRecord record = KeyRecord.parse(line);
        if (number > skip) {
          lines.take(record);
        }
      }
      return number;
    } catch (KeyRecord.BadLine e) {
      throw new CliFault(
          CliFault.USAGE,
          "line %d of %s: %s".formatted(number, file, e.getMessage()) + consequence.get());
    } catch (CharacterCodingException e) {
      throw new CliFault(
          CliFault.USAGE,
          "%s is not UTF-8 text after line %d".formatted(file, number) + consequence.get());
    } catch (IOException e) {
      throw unreadable(e, consequence.get());
    }
  }

  private CliFault unreadable(IOException why, String consequence) {
    return new CliFault(
        CliFault.USAGE, file + " could not be read: " + FileFault.reason(why) + consequence);
  }

  /** The batches of an import. */
  private final class Batches {
    private final ServerCalls server;
    private final TaskProgress progress;
    private final long lines;
    private final KeyBatches batches = new KeyBatches(this::send);
    private long written;

    Batches(ServerCalls server, TaskProgress progress, long lines) {
      this.server = server;
      this.progress = progress;
      this.lines = lines;
    }

    void take(KeyRecord record) {
      batches.put(record);
    }

    void send() {
      batches.send();
    }

    private void send(List<Map<String, Object>> operations) {
      try {
        byte[] body = JsonText.of(Map.of("operations", operations));
        var _ = server.call("POST", "/batch", body).orFail();
      } catch (CliFault fault) {
        throw new CliFault(fault.exitCode(), fault.text() + howToContinue());
      }
      written += operations.size();
      progress.setDone(written);
    }

    /**
     * Returns how to continue. A batch with an unknown outcome is written again, which does no
     * harm.
     */
    private String howToContinue() {
      long done = skip + written;
      String input = SeekableInput.isStream(file) ? file + " and the same input" : file.toString();
      return done == 0
          ? "; stopped at the first lines, start again with kvcli import " + input
          : "; stopped after line %d of %d, continue with kvcli import --skip %d %s"
              .formatted(done, lines, done, input);
    }
  }
}
