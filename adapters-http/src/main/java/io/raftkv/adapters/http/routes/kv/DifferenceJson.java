package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.undo.Survey;
import io.raftkv.domain.mvcc.VersionedValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the keys of a diff or plan, in the form that {@code POST /revert} takes. The field {@code
 * old} has the wanted version, and {@code new} the present one.
 *
 * @param hasWanted whether the wanted values are included
 * @param hasPresent whether the present versions are included, with their values
 */
record DifferenceJson(boolean hasWanted, boolean hasPresent) {
  /** The most bytes of JSON for a key's fields, beyond those of an entry. */
  private static final int FIELD_BYTES = 384;

  /** Returns the most bytes that a key takes. */
  long printedBytes(Difference each) {
    boolean isKept = each.action() == Difference.Action.KEEP;
    long values =
        (hasWanted ? Difference.sizeOf(each.wanted()) : 0)
            + (hasPresent ? Difference.sizeOf(each.now()) : 0);
    return FIELD_BYTES
        + EntryJson.printedBytes(each.key().utf8(), isKept ? 0 : Math.toIntExact(values));
  }

  /** Writes the fields of a key, into an open object. */
  void write(JsonGenerator json, Difference each) throws IOException {
    VersionedValue wanted = each.wanted();
    VersionedValue now = each.now();
    EntryJson.writeKey(json, each.key());
    boolean isKept = each.action() == Difference.Action.KEEP;
    json.writeStringField(
        "kind",
        isKept ? "unchanged" : wanted == null ? "created" : now == null ? "deleted" : "changed");
    if (each.action() == Difference.Action.OVERWRITE) {
      json.writeStringField("mod_revision", "any");
    } else {
      json.writeNumberField("mod_revision", each.modRevision());
    }
    if (isKept) {
      return;
    }
    if (now != null) {
      json.writeNumberField("size", now.value().size());
    }
    write(json, "old", wanted, hasWanted, each.timeToLiveMillis());
    if (hasPresent) {
      write(json, "new", now, true, 0);
    }
    if (each.obstacle() != null) {
      json.writeStringField("obstacle", UndoRoutes.word(each.obstacle()));
    }
  }

  private static void write(
      JsonGenerator json,
      String field,
      @Nullable VersionedValue version,
      boolean hasValue,
      long ttl)
      throws IOException {
    if (version == null) {
      json.writeNullField(field);
      return;
    }
    json.writeObjectFieldStart(field);
    json.writeNumberField("size", version.value().size());
    if (hasValue) {
      json.writeBinaryField("value_base64", version.value().toByteArray());
    }
    if (version.hasDeadline()) {
      json.writeNumberField("deadline_millis", version.deadlineMillis());
    }
    if (ttl > 0) {
      json.writeNumberField("ttl_millis", ttl);
    }
    EntryJson.writeLease(json, version);
    json.writeEndObject();
  }

  /** Writes what an undo cannot know. The survey is null on all pages but the first. */
  static void write(JsonGenerator json, @Nullable Survey survey) throws IOException {
    if (survey != null && survey.isIncomplete()) {
      json.writeBooleanField("incomplete", true);
    }
    if (survey != null && !survey.partly().isEmpty()) {
      Json.writeStrings(json, "steps_of", survey.partly());
    }
  }

  static long printedBytes(@Nullable Survey survey) {
    return survey == null ? 0 : 32L * survey.partly().size();
  }

  /** Returns a clause for people on why a plan skips the key, or leaves it out. */
  static String reason(HttpCall call, Difference each, Obstacle obstacle) {
    int keyBytes = call.options().maxKeyBytes();
    int valueBytes = call.options().maxRequestBytes();
    if (obstacle == Obstacle.TOO_LARGE && each.key().size() > keyBytes) {
      return "it has "
          + each.key().size()
          + " bytes, and the server's performance.max_key_size is "
          + keyBytes;
    }
    if (obstacle == Obstacle.TOO_LARGE && Difference.sizeOf(each.wanted()) > valueBytes) {
      return "its value has "
          + Difference.sizeOf(each.wanted())
          + " bytes, and the server's performance.max_request_size is "
          + valueBytes;
    }
    return obstacle == Obstacle.CHANGED ? "it has changed again since" : reason(obstacle);
  }

  /** Returns a clause for people on why a step has not written a key. */
  static String reason(Obstacle obstacle) {
    return switch (obstacle) {
      case CHANGED -> "it has changed since the plan";
      case LEASE_ENDED -> "its lease has ended";
      case EXPIRED -> "its time to live is over";
      case FORBIDDEN -> "you may not write it";
      case TOO_LARGE -> "it exceeds the server's limits";
      case LOCK -> "it belongs to a lock";
      case LEASED -> "it belongs to a lease";
      case EXISTS -> "it exists with another value, time to live or lease";
      case ONLY_COPY -> "it may be the new name of a key that cannot come back";
      case HIDDEN -> "its name is hidden";
    };
  }
}
