package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.terminal.TaskProgress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writes that give some keys a wanted state, unless they have changed since they were read. The
 * plan lies in memory. Up to the size of a transaction, it is written atomically.
 */
final class KeyPlan {
  /** The most bytes of keys and values in one request, unless one key has more. */
  private static final int STEP_BYTES = 1 << 20;

  private static final long MEMORY_BYTES_MAX = 256L << 20;

  /** The memory of a write besides its key and value. */
  private static final int WRITE_BYTES = 200;

  private final CliContext cli;
  private final UndoCalls server;
  private final List<List<Write>> steps = new ArrayList<>();
  private long stepBytes;
  private long memoryBytes;
  private long keys;
  private @Nullable Instant began;

  /** The wanted state of a key that has this revision; 0 if it is absent. */
  record Write(KeyState wanted, long revision) {}

  /** Asks the server how many keys it changes at once. */
  KeyPlan(CliContext cli, UndoCalls server) {
    this.cli = cli;
    this.server = server;
    var _ = server.keySpace();
  }

  /** Adds writes that are applied together. */
  void add(List<Write> writes) {
    if (writes.isEmpty()) {
      return;
    }
    long bytes = writes.stream().mapToLong(write -> write.wanted.bytes()).sum();
    memoryBytes += bytes + (long) WRITE_BYTES * writes.size();
    if (memoryBytes > MEMORY_BYTES_MAX) {
      throw new CliException(
          CliException.REFUSED,
          "the plan needs more than %s MiB; take a smaller prefix at a time; nothing was written"
              .formatted(MEMORY_BYTES_MAX >> 20));
    }
    if (steps.isEmpty()
        || stepBytes + bytes > STEP_BYTES
        || steps.getLast().size() + writes.size() > server.atomicChanges()) {
      steps.add(new ArrayList<>());
      stepBytes = 0;
    }
    steps.getLast().addAll(writes);
    stepBytes += bytes;
    keys += writes.size();
  }

  void warnUnlessAtomic() {
    if (steps.size() > 1) {
      cli.out().flush();
      cli.hint(
          "Note: this is too large for one transaction, so readers can see each of its "
              + steps.size()
              + " steps");
    }
  }

  /** Writes the steps, and stops at the first that fails. */
  void write(CommandChange change) {
    server.refuseStandby();
    server.writing(change);
    long written = 0;
    try (Interruption _ = Interruption.ofThisThread();
        TaskProgress progress = cli.progress("Write", TaskProgress.Unit.KEYS)) {
      progress.setTotal(keys);
      for (List<Write> step : steps) {
        send(step);
        written += step.size();
        progress.setDone(written);
      }
    } catch (Conflict conflict) {
      throw written == 0
          ? new CliException(CliException.REFUSED, conflict.text() + "; nothing was written")
          : stopped(conflict, written, change);
    } catch (CliException error) {
      boolean isUntouched = written == 0 && error.exitCode() == CliException.NOT_AUTHORISED;
      throw isUntouched || change.id().isEmpty() ? error : stopped(error, written, change);
    }
  }

  private CliException stopped(CliException why, long written, CommandChange change) {
    return new CliException(
        why.exitCode(),
        "%s; at least %s of %s were written; repeat the command, or take them back with kvcli undo --change %s"
            .formatted(why.text(), written, Counts.keys(keys), change.id()));
  }

  private static final class Conflict extends CliException {
    private static final long serialVersionUID = 1L;

    Conflict(JsonNode skipped) {
      super(
          REFUSED,
          "the key "
              + UndoCalls.key(skipped)
              + " cannot be written: "
              + PlanPreview.reason(skipped, PlanPreview.CHANGED));
    }
  }

  private void send(List<Write> step) {
    ObjectNode request = JsonText.MAPPER.createObjectNode().put("atomic", true);
    ArrayNode changes = request.putArray("changes");
    for (Write write : step) {
      ObjectNode change =
          changes
              .addObject()
              .put("key_base64", base64(write.wanted.key()))
              .put("mod_revision", write.revision);
      long ttl = write.wanted.ttlMillis();
      if (ttl > 0 && began == null) {
        began = server.now();
      }
      change.set("old", version(write.wanted, began == null ? 0 : began.toEpochMilli()));
    }
    JsonNode skipped =
        server.revert(request.toString().getBytes(StandardCharsets.UTF_8)).path("skipped");
    if (!skipped.isEmpty()) {
      throw new Conflict(skipped.get(0));
    }
  }

  /** Returns a state in the form of a diff. Its time to live counts from the given time. */
  static JsonNode version(@Nullable KeyState state, long nowMillis) {
    if (state == null || state.value() == null) {
      return JsonText.MAPPER.nullNode();
    }
    ObjectNode json = JsonText.MAPPER.createObjectNode().put("value_base64", base64(state.value()));
    if (state.ttlMillis() > 0) {
      json.put("deadline_millis", nowMillis + state.ttlMillis());
    }
    return state.lease() == 0 ? json : json.put("lease", HexFormat.of().toHexDigits(state.lease()));
  }

  static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
