package io.raftkv.adapters.http.routes.watch;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.message.HttpRemedies;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.application.syntax.WatchOperations;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.time.GoDuration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the signals of a watch into server-sent events.
 *
 * <p>The id of an event is its revision. If more events of the same revision follow, the id ends in
 * a dot and the number of the revision's changes up to this one. So a client that reconnects
 * continues exactly after its last event. While the keys are in several shards, the id is a resume
 * token.
 */
final class SseEvents {
  private final WatchQuery query;
  private final boolean previous;
  private final Deadlines deadlines;

  /**
   * Creates the converter for one watch.
   *
   * @param previous whether changes show the version of the key that they replaced or removed
   */
  SseEvents(WatchQuery query, boolean previous, Deadlines deadlines) {
    this.query = query;
    this.previous = previous;
    this.deadlines = deadlines;
  }

  /**
   * A position at which a watch resumes.
   *
   * @param seen the number of the revision's changes that the client already has
   */
  record Position(long revision, int seen) {
    /** Returns the position after the event with this id, or null if the id is malformed. */
    static @Nullable Position of(String id) {
      if (!id.matches("[0-9]{1,18}(\\.[0-9]{1,9})?")) {
        return null;
      }
      int dot = id.indexOf('.');
      return dot < 0
          ? new Position(Long.parseLong(id) + 1, 0)
          : new Position(
              Long.parseLong(id.substring(0, dot)), Integer.parseInt(id.substring(dot + 1)));
    }
  }

  boolean showsPrevious() {
    return previous;
  }

  /** Returns the events for a signal, in UTF-8. The token is null within one shard. */
  byte[] of(WatchSignal signal, @Nullable ResumeToken after) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(256);
    switch (signal) {
      // The watch cannot be resumed before all initial values are sent, so this has no id then.
      case WatchSignal.Opened(long revision) ->
          event(out, "open", query.initial() ? null : idAfter(revision, after), position(revision));
      case WatchSignal.Progress(long revision) ->
          event(out, "progress", idAfter(revision, after), position(revision));
      case WatchSignal.Initial(long revision, List<KeyEntry> entries, boolean last) -> {
        for (KeyEntry entry : entries) {
          event(
              out,
              "watch",
              null,
              json -> change(json, KeyChange.Kind.PUT, entry.key(), entry.versioned()));
        }
        if (last) {
          event(out, "progress", idAfter(revision, after), position(revision));
        }
      }
      case WatchSignal.Changed part -> changed(out, part, after);
      case WatchSignal.Ended ended -> {
        Problem problem = Problems.of(ended);
        event(
            out,
            "error",
            null,
            json -> {
              json.writeStringField("error", HttpRemedies.text(problem));
              json.writeStringField("code", problem.code());
              for (var detail : problem.details().entrySet()) {
                json.writeNumberField(detail.getKey(), Long.parseLong(detail.getValue()));
              }
            });
      }
    }
    return out.toByteArray();
  }

  /**
   * Returns the id at which everything up to the revision was sent. If the client already has a
   * part of the next revision, the id says so. Otherwise a client that reconnects now would get
   * this part again.
   */
  private String idAfter(long revision, @Nullable ResumeToken after) {
    if (after != null) {
      return ResumeTokens.text(after, query.range());
    }
    return query.delivered() > 0 && revision == query.startRevision() - 1
        ? query.startRevision() + "." + query.delivered()
        : Long.toString(revision);
  }

  private String idWithin(long revision, int delivered, @Nullable ResumeToken after) {
    return after == null
        ? revision + "." + delivered
        : ResumeTokens.text(after.partly(delivered), query.range());
  }

  private static Json.Fields position(long revision) {
    return json -> json.writeNumberField("revision", revision);
  }

  private void changed(
      ByteArrayOutputStream out, WatchSignal.Changed part, @Nullable ResumeToken after) {
    Changes of = part.of();
    for (int i = 0; i < part.shown().size(); i++) {
      KeyChange change = part.shown().get(i);
      String id =
          i == part.shown().size() - 1 && !part.hasMore()
              ? idAfter(of.revision(), after)
              : idWithin(of.revision(), part.positions().get(i) + 1, after);
      event(
          out,
          "watch",
          id,
          json -> {
            change(json, change.kind(), change.key(), change.now());
            if (previous && change.before() != null) {
              previous(json, change.before());
            }
            json.writeNumberField("raft_index", of.index());
            json.writeNumberField("raft_term", of.term());
            json.writeNumberField("timestamp", of.atMillis() / 1000);
          });
    }
  }

  private void change(JsonGenerator json, KeyChange.Kind kind, Key key, VersionedValue now)
      throws IOException {
    EntryJson.writeKey(json, key);
    if (!now.isTombstone()) {
      value(json, now);
    }
    json.writeStringField("operation", WatchOperations.word(kind));
    json.writeNumberField("version", now.version());
    json.writeNumberField("revision", now.modRevision());
    if (!now.isTombstone() && now.hasDeadline()) {
      Duration left = deadlines.remaining(now.deadlineMillis());
      json.writeStringField("ttl", GoDuration.format(left));
      json.writeNumberField("ttl_seconds", left.toSeconds());
    }
    EntryJson.writeLease(json, now);
  }

  private static void previous(JsonGenerator json, VersionedValue before) throws IOException {
    json.writeObjectFieldStart("previous");
    value(json, before);
    json.writeNumberField("version", before.version());
    json.writeNumberField("revision", before.modRevision());
    EntryJson.writeLease(json, before);
    json.writeEndObject();
  }

  private static void value(JsonGenerator json, VersionedValue versioned) throws IOException {
    byte[] bytes = versioned.value().toByteArray();
    String text = PercentDecoding.utf8(bytes);
    if (text != null) {
      json.writeStringField("value", text);
    } else {
      json.writeBinaryField("value_base64", bytes);
    }
  }

  private static void event(
      ByteArrayOutputStream out, String name, @Nullable String id, Json.Fields data) {
    StringBuilder head = new StringBuilder("event: ").append(name).append('\n');
    if (id != null) {
      head.append("id: ").append(id).append('\n');
    }
    out.writeBytes(head.append("data: ").toString().getBytes(StandardCharsets.US_ASCII));
    ByteBuffer json = Json.object(data); // one line, with its line end
    out.write(json.array(), json.arrayOffset() + json.position(), json.remaining());
    out.write('\n');
  }
}
