package io.raftkv.bootstrap.tools;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.raftkv.adapters.storage.offline.DumpSink;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.application.backup.StoreIdentity;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.Lease;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Optional;

/** A printer of records for programs: a line with a JSON object in ASCII for each command. */
final class JsonRecords implements DumpSink {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII) // no control sequences for a terminal
          .build();

  private final Writer out;
  private final JsonGenerator json;
  private final JsonCommands parts;
  private String file = "";

  /**
   * Creates a printer.
   *
   * @param out a buffered writer, which the caller flushes
   * @param values whether to print values, not only their sizes
   */
  JsonRecords(Writer out, boolean values) throws IOException {
    this.out = out;
    this.json = FACTORY.createGenerator(out);
    this.parts = new JsonCommands(json, values);
    json.setPrettyPrinter(new MinimalPrettyPrinter("")); // line breaks are written here
  }

  /** A writer of an object's fields. */
  private interface Fields {
    void write() throws IOException;
  }

  private void line(Fields fields) {
    try {
      json.writeStartObject();
      fields.write();
      json.writeEndObject();
      json.flush();
      out.write('\n');
    } catch (IOException e) {
      throw ToolException.ofOutput(e);
    }
  }

  @Override
  public void segment(String segment) {
    file = segment;
  }

  @Override
  public void record(LogEntry entry, long offset, long durableIndex) {
    List<Command> commands = entry.batch().commands();
    for (int i = 0; i < commands.size(); i++) {
      int number = i + 1;
      line(
          () -> {
            json.writeStringField("file", file);
            json.writeNumberField("index", entry.index());
            json.writeNumberField("offset", offset);
            json.writeNumberField("durable_index", durableIndex);
            json.writeStringField(
                "proposed_at", JsonCommands.time(entry.batch().proposedAtMillis()));
            json.writeNumberField("command", number);
            json.writeNumberField("commands", commands.size());
            parts.command(commands.get(number - 1));
          });
    }
  }

  @Override
  public void snapshot(String snapshot, SnapshotSummary summary) {
    file = snapshot;
    line(
        () -> {
          json.writeStringField("file", file);
          json.writeStringField("type", "snapshot");
          json.writeNumberField("index", summary.index());
          json.writeNumberField("revision", summary.revision());
          json.writeNumberField("keys", summary.keys());
          json.writeStringField("state_hash", summary.hash().hex());
          json.writeStringField("created_at", JsonCommands.time(summary.createdAtMillis()));
          Optional<String> store = StoreIdentity.name(summary.storeId());
          if (store.isPresent()) {
            json.writeStringField("store", store.get());
          }
        });
  }

  @Override
  public void lease(Lease lease) {
    line(
        () -> {
          json.writeStringField("file", file);
          json.writeStringField("type", "lease");
          parts.lease(lease.id());
          json.writeNumberField("ttl_ms", lease.timeToLiveMillis());
          json.writeNumberField("granted_at_index", lease.grantIndex());
          parts.owner(lease.owner());
        });
  }

  @Override
  public void key(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    line(
        () -> {
          json.writeStringField("file", file);
          json.writeStringField("type", "key");
          parts.key(key);
          parts.value(value);
          json.writeNumberField("version", version);
          json.writeNumberField("create_revision", createRevision);
          json.writeNumberField("mod_revision", modRevision);
          parts.deadline(deadlineMillis);
          parts.lease(lease);
        });
  }
}
