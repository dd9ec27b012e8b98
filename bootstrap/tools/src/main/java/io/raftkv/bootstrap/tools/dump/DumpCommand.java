package io.raftkv.bootstrap.tools.dump;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.inspect.Dump;
import io.raftkv.adapters.storage.offline.inspect.DumpSink;
import io.raftkv.adapters.storage.offline.restore.StoredShards;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that prints the records of the log, or the keys of a snapshot. */
@Command(
    name = "dump",
    header = "Prints the records of the log, or the keys of a snapshot.",
    description = {
      "Prints the log of a data folder that no server uses, or one segment or snapshot, with a line"
          + " for each command or key. Values may be secret, so they are printed only with"
          + " --values. A damaged file is printed up to the damage. Changes nothing.",
      ""
    },
    footer = {
      "",
      "Keys and values are in quotes: \\xHH stands for a byte that is not UTF-8, and \\u{H} for a"
          + " character that is not printable.",
      "",
      "Exit codes: 0 everything was printed (up to a torn tail, which a start cuts off); 1 damaged,"
          + " not readable, or in use; 2 usage.",
      "",
      "Examples:",
      "  raftkv dump --data-dir /var/lib/raftkv --from-index 1200 --limit 10",
      "  raftkv dump --from /var/lib/raftkv/snapshots/snapshot-00000000000000001200.rkv --json"
    })
public final class DumpCommand implements Callable<Integer> {
  private final ToolContext tools;

  @ArgGroup(multiplicity = "1")
  private Location location = new Location();

  @Option(
      names = "--from-index",
      paramLabel = "N",
      description = "the index of the first log entry to print")
  private long fromIndex;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "the largest number of records, or of a snapshot's keys, to print")
  private long limit = Long.MAX_VALUE;

  @Option(names = "--history", description = "print a snapshot's history instead of its keys")
  private boolean history;

  @Option(names = "--values", description = "print values, not only their sizes")
  private boolean values;

  @Option(names = "--json", description = "print one JSON object for each line")
  private boolean json;

  @Mixin private KeyOptions key = new KeyOptions();

  public DumpCommand(ToolContext tools) {
    this.tools = tools;
  }

  /** The source of the dump: exactly one of the two options. */
  static final class Location {
    @Option(
        names = "--data-dir",
        required = true,
        paramLabel = "DIR",
        description = "the data folder of the stopped server (its storage.data_dir)")
    private @Nullable Path dataDir;

    @Option(
        names = "--from",
        required = true,
        paramLabel = "FILE",
        description =
            "one segment, snapshot or backup, or a folder in lost-writes, even of a running server")
    private @Nullable Path file;
  }

  @Override
  public Integer call() throws IOException {
    if (fromIndex < 0 || limit < 1) {
      throw new ToolException(
          ToolException.USAGE,
          "--from-index must be at least 0, and --limit at least 1; see raftkv dump --help");
    }
    Path file = location.file;
    if (history && file == null) {
      throw new ToolException(
          ToolException.USAGE, "--history needs a snapshot, by --from; see raftkv dump --help");
    }
    if (file != null
        && Files.exists(file)
        && Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
      // A dump opens its file several times, and each opening of a pipe waits for a new writer.
      throw ToolException.failed(file + " is a pipe or a device; save it to a file, and dump that");
    }
    DataKeys keys = file == null ? key.ofFolder(dataDir()).keys() : key.ofFile(file);
    if (file != null && Files.isDirectory(file) && !history) {
      dumpRaftSegments(file, keys);
      return 0;
    }
    Dump.Result result;
    try (TerminalProgress progress = tools.progressBesideOutput("Dumping")) {
      result = dump(new Dump.Range(fromIndex, limit, history), keys, tools.out(), progress);
      tools.flush();
    }
    return switch (result) {
      case Dump.Result.Whole _ -> {
        if (file != null && !history && StoredShards.isPartial(file, keys)) {
          tools.say(
              "raftkv dump",
              file
                  + " is the snapshot of one group: it lacks the keys of other shards, or has outdated copies of them; dump a backup to see all keys");
        }
        yield 0;
      }
      case Dump.Result.Torn(String segment, long offset, long bytes) -> {
        tools.say(
            "raftkv dump",
            segment
                + " has a torn tail at offset "
                + offset
                + ": "
                + bytes
                + " bytes of a write that was never acknowledged; a start cuts it off");
        yield 0;
      }
      case Dump.Result.Damaged(String reason) ->
          throw ToolException.failed(
              reason + "; everything before it was printed: see raftkv verify");
      case Dump.Result.Unusable(String reason) -> throw ToolException.failed(reason);
    };
  }

  private Dump.Result dump(Dump.Range range, DataKeys keys, Writer out, Progress progress)
      throws IOException {
    DumpSink sink = printer(out);
    Path file = location.file;
    return file == null
        ? Dump.ofFolder(MemberFolder.dataIn(dataDir()), keys, range, sink, progress)
        : Dump.ofFile(file, keys, range, sink, progress);
  }

  private void dumpRaftSegments(Path folder, DataKeys keys) throws IOException {
    DumpSink sink = printer(tools.out());
    sink.segment(folder.toString());
    AtomicLong shown = new AtomicLong();
    String failure;
    try {
      failure =
          OfflineRaftMember.readSegments(
              folder,
              new StorageBatchCodec(),
              keys,
              fromIndex - 1,
              entry -> {
                if (shown.getAndIncrement() < limit) {
                  sink.record(entry, -1, -1);
                }
              });
    } catch (UnreadableBytesException e) {
      failure = String.valueOf(e.getMessage());
    }
    tools.flush();
    if (failure != null) {
      throw ToolException.failed(failure);
    }
  }

  private DumpSink printer(Writer out) throws IOException {
    return new DumpPrinter(json ? new JsonFormat(out) : new TextFormat(out), values);
  }

  private Path dataDir() {
    return Objects.requireNonNull(location.dataDir, "picocli requires one of the two options");
  }
}
