package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.ImportTarget;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.plan.PlanRefusal;
import io.raftkv.application.plan.Planner;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.Target;
import io.raftkv.application.plan.Totals;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.undo.Survey;
import io.raftkv.application.undo.UndoTarget;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * {@code POST /plan}: compares keys with a target, page by page, and says how {@code POST /revert}
 * can make them equal. It writes nothing.
 */
record PlanRoute(UseCases useCases) {
  /** The most bytes of JSON around the keys, without the cursor. */
  private static final int FRAME_BYTES = 2_048;

  Route route() {
    return Route.at("/plan")
        .on(
            Methods.POST,
            Rule.READ_KEYS,
            "plan an undo, revert, import, or the copy of a folder",
            call -> RevertRoute.receive(call, (_, body) -> plan(new PlanRequest(call, body))));
  }

  private void plan(PlanRequest request) {
    HttpCall call = request.call();
    Function<Cursor, Target> targets = request.targets();
    String cursor = Objects.requireNonNullElse(request.text("cursor"), "");
    String state = request.text("if_state");
    boolean withLeases = request.flag("with_leases");
    DifferenceJson form = new DifferenceJson(request.flag("values"), request.flag("new_values"));
    call.awaitOnWorker(
        limits(request),
        limits ->
            respond(
                call,
                () -> {
                  KeyRules rules = new KeyRules(call.store(), limits, withLeases);
                  Planner planner =
                      atCursor(cursor, from -> new Planner(from, targets, rules, state));
                  return planner.page(new Reads(call.store(), call.worker()));
                },
                page -> printedBytes(page, form),
                page -> json -> write(json, call, page, form)));
  }

  private CompletableFuture<WriteLimits> limits(PlanRequest request) {
    if (request.flag("compare_only")) {
      return CompletableFuture.completedFuture(WriteLimits.NONE);
    }
    return request.flag("ignore_quota")
        ? CompletableFuture.completedFuture(CallerLimits.of(request.call()))
        : CallerLimits.withQuotas(request.call(), useCases);
  }

  /** Creates something from the text of a cursor, which the client may have spoilt. */
  static <T> T atCursor(String text, Function<Cursor, T> create) {
    try {
      return create.apply(new Cursor(text));
    } catch (Cursor.Invalid _) {
      throw RequestException.of(Problems.invalidCursor());
    }
  }

  /** Reads a page once there is memory for its response, and sends it. */
  static <P> void respond(
      HttpCall call,
      Supplier<CompletableFuture<Reads.Reply<P>>> read,
      ToLongFunction<P> bytes,
      Function<P, Json.Fields> fields) {
    call.awaitOnWorker(
        call.reservation()
            .read(
                read,
                reply -> reply instanceof Reads.Done<P>(P page) ? bytes.applyAsLong(page) : 0),
        granted -> {
          switch (LongResponses.granted(granted)) {
            case Reads.Done<P>(P page) ->
                LongResponses.json(call, bytes.applyAsLong(page), fields.apply(page));
            case Reads.Failed<P>(ReadFailure why) ->
                call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static long printedBytes(Planner.Page page, DifferenceJson form) {
    return FRAME_BYTES
        + Objects.requireNonNullElse(page.next(), "").length()
        + DifferenceJson.printedBytes(
            page.target() instanceof UndoTarget undo ? undo.survey() : null)
        + page.lines().stream().map(Planner.Line::difference).mapToLong(form::printedBytes).sum();
  }

  private static void write(
      JsonGenerator json, HttpCall call, Planner.Page page, DifferenceJson form)
      throws IOException {
    json.writeArrayFieldStart("changes");
    for (Planner.Line line : page.lines()) {
      Difference each = line.difference();
      json.writeStartObject();
      form.write(json, each);
      json.writeStringField("action", UndoRoutes.word(Totals.Count.of(each)));
      Obstacle obstacle = each.obstacle();
      if (obstacle == null) {
        json.writeNumberField("step", line.step());
      } else {
        json.writeStringField("reason", DifferenceJson.reason(call, each, obstacle));
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("atomic", page.isAtomic());
    if (page.target() instanceof ImportTarget imported) {
      json.writeNumberField("entries_taken", imported.taken());
    }
    if (page.target() instanceof UndoTarget undo) {
      Survey survey = undo.survey();
      if (survey != null) {
        DifferenceJson.write(json, survey);
        json.writeBooleanField("may_be_step", survey.mayBeStep());
        json.writeNumberField("keys_outside", undo.keysOutside());
      }
    }
    json.writeBooleanField("has_more", page.next() != null);
    if (page.next() == null) {
      writeVerdict(json, page);
    } else {
      json.writeStringField("next_cursor", page.next());
    }
  }

  private static void writeVerdict(JsonGenerator json, Planner.Page page) throws IOException {
    json.writeObjectFieldStart("totals");
    for (Totals.Count count : Totals.Count.values()) {
      json.writeNumberField(UndoRoutes.word(count), page.totals().get(count));
    }
    json.writeEndObject();
    json.writeNumberField("steps", page.steps());
    json.writeBooleanField("partly_readable", page.target().isPartlyReadable());
    if (page.target() instanceof ImportTarget) {
      json.writeStringField("state", page.totals().state());
    }
    if (page.refusal() instanceof PlanRefusal(String code, String message)) {
      json.writeObjectFieldStart("refusal");
      json.writeStringField("code", code);
      json.writeStringField("error", message);
      json.writeEndObject();
    }
  }
}
