package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.Target;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.application.undo.ChangeDiff;
import io.raftkv.application.undo.Diff;
import io.raftkv.application.undo.Survey;
import io.raftkv.domain.key.KeyRange;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /diff}: lists the keys that differ from an earlier state, or those that some changes
 * have made different. Each page is a request for {@code POST /revert}.
 */
final class DiffRoute {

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
            "with_leases",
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
    boolean keepsCreated = query.flag("keep_created");
    if (change != null && keepsCreated) {
      throw RequestException.badRequest("invalid_query", "change takes no keep_created");
    }
    if (revision > 0 && change == null) {
      requireOneShard(call, all, "give a time");
    }
    ChangeSelection selection = change == null ? null : SelectionText.parse(change, call, all);
    boolean isAsWritten = query.flag("as_written");
    boolean values = query.flag("values");
    respond(
        call,
        from ->
            selection == null
                ? new Diff(from, all, revision, since, keepsCreated)
                : new ChangeDiff(from, all, selection, isAsWritten),
        new DifferenceJson(values, values && (change != null || query.flag("new_values"))));
  }

  private static void respond(
      HttpCall call, Function<Cursor, Target> targets, DifferenceJson form) {
    String cursor = call.query().text("cursor");
    boolean withLeases = call.query().flag("with_leases");

    Supplier<CompletableFuture<Reads.Reply<Page>>> read =
        () -> {
          Target target = PlanRoute.atCursor(cursor, targets);
          KeyRules rules = new KeyRules(call.store(), WriteLimits.NONE, withLeases);
          return Reads.reply(
              target
                  .compare(new Reads(call.store(), call.worker()), rules)
                  .thenApply(keys -> new Page(target, keys, form)));
        };
    PlanRoute.respond(call, read, Page::bytes, page -> page::write);
  }

  /** A response. */
  private record Page(Target target, List<List<Difference>> keys, DifferenceJson form) {
    private @Nullable Survey survey() {
      return target instanceof ChangeDiff changes ? changes.survey() : null;
    }

    private String nextCursor() {
      Cursor next = new Cursor("");
      if (target.hasMore()) {
        target.save(next);
      }
      return next.toString();
    }

    long bytes() {
      return UndoRoutes.FRAME_BYTES
          + nextCursor().length()
          + DifferenceJson.printedBytes(survey())
          + keys.stream().map(List::getFirst).mapToLong(form::printedBytes).sum();
    }

    void write(JsonGenerator json) throws IOException {
      json.writeArrayFieldStart("changes");
      for (List<Difference> each : keys) {
        json.writeStartObject();
        form.write(json, each.getFirst());
        json.writeEndObject();
      }
      json.writeEndArray();
      DifferenceJson.write(json, survey());
      json.writeBooleanField("has_more", target.hasMore());
      if (target.hasMore()) {
        json.writeStringField("next_cursor", nextCursor());
      }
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
}
