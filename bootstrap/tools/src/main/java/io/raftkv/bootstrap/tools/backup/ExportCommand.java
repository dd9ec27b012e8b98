package io.raftkv.bootstrap.tools.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.adapters.storage.offline.restore.ShardRestorer;
import io.raftkv.bootstrap.tools.backup.BackupOptions.Backup;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that prints the keys of a backup in the format of kvcli import. */
@picocli.CommandLine.Command(
    name = "export",
    header = "Prints keys of a backup, for kvcli import.",
    description = {
      "Prints the keys of a backup as lines of JSON, which kvcli import can write into a running"
          + " store. Keys with a lease, and keys that have expired since the backup, are left out. The others keep the rest"
          + " of their time to live.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 everything was printed; 1 the backup is damaged, and the output must not be"
          + " used; 2 usage.",
      "",
      "Example:",
      "  raftkv export --from monday.rkv --prefix team-a/ > keys.jsonl && kvcli import keys.jsonl"
    })
public final class ExportCommand implements Callable<Integer> {
  private final ToolContext tools;
  private final InstantSource clock;

  @Option(names = "--from", required = true, paramLabel = "PLACE", description = BackupOptions.FROM)
  private String from = "";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "print only keys that begin with this. Default: all keys")
  private String prefix = "";

  @Option(
      names = "--with-leases",
      description = "also print the keys that have a lease, with the lease's time to live")
  private boolean withLeases;

  @Mixin private MomentOptions moment = new MomentOptions();
  @Mixin private BackupOptions backupOptions = new BackupOptions();

  public ExportCommand(ToolContext tools, InstantSource clock) {
    this.tools = tools;
    this.clock = clock;
  }

  @Override
  public Integer call() throws IOException {
    Lines lines = new Lines(tools.out(), clock.millis());
    byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
    try (Backup backup = open();
        TerminalProgress progress = tools.progressBesideOutput("Exporting")) {
      SnapshotContents contents =
          BackupReading.of(
              backup,
              progress,
              (key, value, deadlineMillis, leaseMillis) -> {
                if (key.startsWith(start) && (withLeases || leaseMillis == 0)) {
                  lines.write(key, value, deadlineMillis, leaseMillis);
                }
              },
              "do not use the keys that were printed");
      if (!contents.layout().ownedRanges().covers(KeyRange.prefix(start))) {
        tools.flush();
        throw new ToolException(ToolException.FAILED, ShardRestorer.partial(backup.name()));
      }
    }
    lines.end();
    tools.flush();
    return 0;
  }

  private Backup open() throws IOException {
    if (!moment.isGiven()) {
      return backupOptions.open(from, tools.in());
    }
    ContinuousBackup continuous = ContinuousBackup.at(from, tools, backupOptions);
    return continuous.open(moment.find(continuous.points(), tools), null);
  }

  /** The output, with a line for each key. Marks in the first and the last line show a cut. */
  private static final class Lines {
    private final Writer out;
    private final long nowMillis;
    private final JsonGenerator json;
    private long keys; // of which the last has not been ended

    Lines(Writer out, long nowMillis) throws IOException {
      this.out = out;
      this.nowMillis = nowMillis;
      this.json = new JsonFactory().createGenerator(out);
      json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
      json.setPrettyPrinter(new MinimalPrettyPrinter("")); // line breaks are written here
    }

    /** Writes a key. A key with a lease gets the lease's time to live, since leases stay behind. */
    void write(Key key, Value value, long deadlineMillis, long leaseMillis) {
      long left =
          deadlineMillis == Command.NO_DEADLINE ? Long.MAX_VALUE : deadlineMillis - nowMillis;
      if (left <= 0) {
        return;
      }
      long ttl = leaseMillis == 0 ? left : Math.min(left, leaseMillis);
      try {
        endLine(keys++ == 1 ? "first" : null);
        json.writeStartObject();
        text("key", key.asReadOnlyBuffer());
        text("value", value.asReadOnlyBuffer());
        if (ttl != Long.MAX_VALUE) {
          json.writeNumberField("ttl", ttl);
        }
      } catch (IOException e) {
        throw ToolException.ofOutput(e);
      }
    }

    void end() {
      try {
        endLine(keys > 1 ? "last" : null);
      } catch (IOException e) {
        throw ToolException.ofOutput(e);
      }
    }

    private void endLine(@Nullable String mark) throws IOException {
      if (json.getOutputContext().inObject()) {
        if (mark != null) {
          json.writeStringField("mark", mark);
        }
        json.writeEndObject();
        json.flush();
        out.write('\n');
      }
    }

    private void text(String name, ByteBuffer bytes) throws IOException {
      try {
        json.writeStringField(
            name, StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString());
      } catch (CharacterCodingException binary) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        json.writeStringField(name + "_base64", Base64.getEncoder().encodeToString(copy));
      }
    }
  }
}
