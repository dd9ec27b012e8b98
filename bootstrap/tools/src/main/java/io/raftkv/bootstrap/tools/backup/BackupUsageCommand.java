package io.raftkv.bootstrap.tools.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.adapters.storage.offline.restore.ShardRestorer;
import io.raftkv.application.folder.SpaceUsage;
import io.raftkv.application.folder.UsageCounter;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that sums up a backup for kvcli, like {@code GET /usage} without the history. */
@Command(
    name = "du",
    header = "Prints the keys and bytes of a backup by folder, as JSON.",
    description = {"kvcli du --from runs this command, and shows the result as tables.", ""})
public final class BackupUsageCommand implements Callable<Integer> {
  private final ToolContext tools;

  @Option(names = "--from", required = true, paramLabel = "PLACE", description = BackupOptions.FROM)
  private String from = "";

  @Option(
      names = "--prefix-base64",
      paramLabel = "PREFIX",
      description = "count only keys that begin with these bytes. Default: all keys")
  private String encodedPrefix = "";

  @Option(
      names = "--delimiter",
      paramLabel = "TEXT",
      description = "the end of a folder's name. Default: /")
  private String delimiter = "/";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "the length of each list. Default: ${DEFAULT-VALUE}")
  private int limit = UsageCounter.LIMIT_DEFAULT;

  @Mixin private BackupOptions backupOptions = new BackupOptions();

  public BackupUsageCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    if (limit < 1 || limit > UsageCounter.LIMIT_MAX) {
      throw new ToolException(
          ToolException.USAGE, "--limit is a number from 1 to " + UsageCounter.LIMIT_MAX);
    }
    byte[] prefix = prefix();
    UsageCounter counter = new UsageCounter(prefix, delimiter, limit);
    try (BackupOptions.Backup backup = backupOptions.open(from, tools.in());
        TerminalProgress progress = tools.progress("Counting")) {
      SnapshotContents contents =
          BackupReading.of(
              backup,
              progress,
              (key, value, _, _) -> {
                if (key.startsWith(prefix)) {
                  counter.addKey(key, value.size());
                }
              },
              "use another backup");
      if (!contents.layout().ownedRanges().covers(KeyRange.prefix(prefix))) {
        throw new ToolException(ToolException.FAILED, ShardRestorer.partial(backup.name()));
      }
    }
    SpaceUsage usage = counter.result();
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.enable(JsonWriteFeature.ESCAPE_NON_ASCII.mappedFeature()); // terminals obey some of them
      json.writeStartObject();
      json.writeObjectFieldStart("total");
      endWith(json, usage.total());
      write(json, "entries", usage.entries());
      json.writeObjectFieldStart("rest");
      endWith(json, usage.rest());
      write(json, "largest_keys", usage.largestKeys());
      json.writeEndObject();
    }
    tools.print(List.of(text.toString()));
    return 0;
  }

  private byte[] prefix() {
    try {
      return Base64.getDecoder().decode(encodedPrefix);
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          ToolException.USAGE, "--prefix-base64 is not base64: " + e.getMessage());
    }
  }

  private static void write(JsonGenerator json, String field, List<SpaceUsage.Entry> entries)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (SpaceUsage.Entry entry : entries) {
      String name = entry.name().utf8();
      json.writeStartObject();
      json.writeStringField("key", name);
      if (!Key.of(name).equals(entry.name())) {
        json.writeBinaryField("key_base64", entry.name().toByteArray());
      }
      json.writeStringField("kind", entry.kind().name().toLowerCase(Locale.ROOT));
      endWith(json, entry.amount());
    }
    json.writeEndArray();
  }

  private static void endWith(JsonGenerator json, SpaceUsage.Amount amount) throws IOException {
    json.writeNumberField("keys", amount.keys());
    json.writeNumberField("bytes", amount.bytes());
    json.writeEndObject();
  }
}
