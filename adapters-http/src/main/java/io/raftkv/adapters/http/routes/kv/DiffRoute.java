package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.ListCursor;
import io.raftkv.application.undo.ChangeDiff;
import io.raftkv.application.undo.Diff;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.mvcc.VersionedValue;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /diff}: lists the keys that differ from an earlier state, or those that some changes
 * have made different. Each page is a request for {@code POST /revert}.
 */
final class DiffRoute {
  private static final Pattern CURSOR =
      Pattern.compile("([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,9})");

  private DiffRoute() {}

  static Route route() {
    return Route.at("/diff")
        .on(
            Methods.GET,
            Rule.READ_KEYS,
            "list the keys that differ from an earlier state",
            call -> call.onWorker(() -> get(call)),
            "prefix",
            "since",
            "revision",
            "change",
            "values",
            "new_values",
            "as_written",
            "keep_created",
            ValueEncoding.PARAMETER,
            "cursor");
  }

  private static void get(HttpCall call) {
    Query query = call.query();
    KeyRange all =
        KeyRange.prefix(ListRoute.bound(query, "prefix", call.options().storedKeyBytesMax()));
    long since = RequestParser.time(query, "since");
    long revision = RequestParser.revision(query);
    String change = query.get("change");
    if ((since == 0 && revision == 0) == (change == null)) {
      throw RequestException.badRequest("invalid_time", "give one of since, revision and change");
    }
    if (change != null) {
      ofChange(call, all, change);
    } else {
      if (revision > 0) {
        requireOneShard(call, all, "give a time");
      }
      withPresent(call, all, revision, since);
    }
  }

  static void requireOneShard(HttpCall call, KeyRange keys, String remedy) {
    if (!call.watches().isInOneShard(keys)) {
      throw new RequestException(
          409,
          "several_shards",
          "these keys are in several shards, which count their own revisions; " + remedy);
    }
  }

  private static void withPresent(HttpCall call, KeyRange all, long revision, long since) {
    Shown values = call.query().flag("new_values") ? Shown.BOTH : Shown.OLD;
    Shown shown = call.query().flag("values") ? values : Shown.NONE;
    boolean keepCreated = call.query().flag("keep_created");
    Key last = ListRoute.cursor(call.query(), false);
    KeyRange rest = last == null ? all : all.from(last, false);
    Diff diff = new Diff(call.store(), call.worker());
    call.awaitOnWorker(
        call.reservation()
            .read(
                () -> diff.page(rest, revision, since),
                reply -> reply instanceof Diff.Page page ? Page.of(page, shown).bytes() : 0),
        granted -> {
          switch (LongResponses.granted(granted)) {
            case Diff.Page page ->
                Page.of(keepCreated ? page.withoutCreated() : page, shown).send(call);
            case Diff.Failed(ReadFailure why) -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static void ofChange(HttpCall call, KeyRange all, String change) {
    Query query = call.query();
    if (query.flag("keep_created")) {
      throw RequestException.badRequest("invalid_query", "change takes no keep_created");
    }
    ChangeSelection selection = SelectionText.parse(change, call, all);
    ChangeDiff.Cursor from = cursor(query.text("cursor"));
    Shown shown = query.flag("values") ? Shown.BOTH : Shown.NONE;
    call.awaitOnWorker(
        call.reservation()
            .read(
                () ->
                    new ChangeDiff(call.store(), call.worker(), all, selection)
                        .asWritten(query.flag("as_written"))
                        .page(from),
                reply -> reply instanceof ChangeDiff.Page page ? Page.of(page, shown).bytes() : 0),
        granted -> {
          switch (LongResponses.granted(granted)) {
            case ChangeDiff.Page page -> Page.of(page, shown).send(call);
            case ChangeDiff.Failed(ReadFailure why) ->
                call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static ChangeDiff.Cursor cursor(String text) {
    Matcher parts = CURSOR.matcher(text);
    if (!parts.matches()) {
      if (text.isEmpty()) {
        return ChangeDiff.Cursor.FIRST;
      }
      throw RequestException.of(Problems.invalidCursor());
    }
    long[] numbers =
        IntStream.rangeClosed(1, 5).mapToLong(i -> Long.parseLong(parts.group(i))).toArray();
    return new ChangeDiff.Cursor(
        new Position(numbers[0], numbers[1], numbers[2]), numbers[3] - 1, (int) numbers[4]);
  }

  private static String text(ChangeDiff.Cursor cursor) {
    return ChangesRoute.text(cursor.revision()) + "-" + (cursor.offset() + 1) + "-" + cursor.done();
  }

  /** The values that a response has. */
  private enum Shown {
    NONE,
    OLD,
    BOTH
  }

  /** A response. Its cursor is null if it is the last. */
  private record Page(
      List<Diff.Difference> differences,
      Shown shown,
      @Nullable String cursor,
      boolean isIncomplete,
      Set<ChangeId> partly) {
    static Page of(Diff.Page page, Shown shown) {
      Key last = page.last();
      return new Page(
          page.differences(),
          shown,
          last == null ? null : ListCursor.after(last, false),
          false,
          Set.of());
    }

    static Page of(ChangeDiff.Page page, Shown shown) {
      return new Page(
          page.differences(),
          shown,
          page.next() == null ? null : text(page.next()),
          page.isIncomplete(),
          page.partly());
    }

    long bytes() {
      long bytes = UndoRoutes.FRAME_BYTES + (cursor == null ? 0L : cursor.length());
      bytes += 32L * partly.size();
      for (Diff.Difference each : differences) {
        int size = shown != Shown.NONE && each.old() != null ? each.old().value().size() : 0;
        bytes += EntryJson.printedBytes(each.key().utf8(), size);
        if (shown == Shown.BOTH && each.now() != null) {
          bytes += EntryJson.printedBytes("", each.now().value().size());
        }
      }
      return bytes;
    }

    void send(HttpCall call) {
      LongResponses.json(
          call,
          bytes(),
          json -> {
            json.writeArrayFieldStart("changes");
            for (Diff.Difference each : differences) {
              write(json, each);
            }
            json.writeEndArray();
            if (isIncomplete) {
              json.writeBooleanField("incomplete", true);
            }
            if (!partly.isEmpty()) {
              Json.writeStrings(
                  json, "steps_of", partly.stream().map(ChangeId::toString).sorted().toList());
            }
            json.writeBooleanField("has_more", cursor != null);
            if (cursor != null) {
              json.writeStringField("next_cursor", cursor);
            }
          });
    }

    private void write(JsonGenerator json, Diff.Difference each) throws IOException {
      VersionedValue old = each.old();
      VersionedValue now = each.now();
      json.writeStartObject();
      EntryJson.writeKey(json, each.key());
      json.writeStringField("kind", old == null ? "created" : now == null ? "deleted" : "changed");
      json.writeNumberField("mod_revision", now == null ? 0 : now.modRevision());
      if (now != null) {
        json.writeNumberField("size", now.value().size());
      }
      write(json, "old", old);
      if (shown == Shown.BOTH) {
        write(json, "new", now);
      }
      if (each.obstacle() != null) {
        json.writeStringField("obstacle", UndoRoutes.word(each.obstacle()));
      }
      json.writeEndObject();
    }

    private void write(JsonGenerator json, String field, @Nullable VersionedValue version)
        throws IOException {
      if (version == null) {
        json.writeNullField(field);
        return;
      }
      json.writeObjectFieldStart(field);
      json.writeNumberField("size", version.value().size());
      if (shown != Shown.NONE) {
        json.writeBinaryField("value_base64", version.value().toByteArray());
      }
      if (version.hasDeadline()) {
        json.writeNumberField("deadline_millis", version.deadlineMillis());
      }
      EntryJson.writeLease(json, version);
      json.writeEndObject();
    }
  }
}
