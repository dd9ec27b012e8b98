package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.standby.StandbyState;
import io.undertow.util.Methods;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Routes that show and change the role of this cluster among two sites. */
public final class StandbyRoutes {
  private final Standby standby;

  public StandbyRoutes(Standby standby) {
    this.standby = standby;
  }

  public void addTo(Routes routes) {
    routes
        .add(
            Route.at("/admin/standby")
                .on(
                    Methods.GET,
                    Rule.MANAGE_CLUSTER,
                    "get this cluster's role among two sites",
                    call -> call.json(200, json -> write(json, standby.status()))))
        .add(
            Route.at("/admin/standby/report")
                .forOtherSite()
                .on(
                    Methods.GET,
                    Rule.READ_CHANGES,
                    "tell the other site whether this cluster takes writes",
                    this::report))
        .add(
            post(
                "follow",
                "make this cluster the standby of the other site",
                this::follow,
                "discard"))
        .add(post("promote", "make this cluster the primary", this::promote, "force", "now"))
        .add(
            post("demote", "stop the writes of this cluster", this::demote, "store", "successor")
                .forOtherSite());
  }

  private static Route post(
      String name, String purpose, Route.Action action, String... parameters) {
    return Route.at("/admin/standby/" + name)
        .longLived()
        .on(Methods.POST, Rule.MANAGE_CLUSTER, purpose, action, parameters);
  }

  private void report(HttpCall call) {
    call.await(
        CompletableFuture.supplyAsync(
            () -> Optional.ofNullable(standby.report()), Thread::startVirtualThread),
        reply ->
            reply.ifPresentOrElse(
                report -> call.json(200, json -> writeReport(json, report)),
                () -> call.refuse(Refusal.NO_LEADER)));
  }

  private static void writeReport(JsonGenerator json, SiteReport report) throws IOException {
    json.writeStringField("store", HexFormat.of().toHexDigits(report.storeId()));
    json.writeStringField("writes", report.writes().name());
    json.writeStringField("peer", HexFormat.of().toHexDigits(report.peer()));
    json.writeNumberField("revision", report.revision());
    json.writeBooleanField("has_shards", report.hasShards());
    json.writeNumberField("followed_revision", report.followedRevision());
    json.writeNumberField("lag_ms", report.lagMillis());
  }

  private void follow(HttpCall call) {
    boolean discard = call.query().flag("discard");
    change(call, () -> standby.follow(discard));
  }

  private void promote(HttpCall call) {
    boolean force = call.query().flag("force");
    boolean now = call.query().flag("now");
    if (now && !force) {
      throw RequestException.badRequest("invalid_query", "now loses writes, so it needs force");
    }
    Standby.Promotion forced = now ? Standby.Promotion.IMMEDIATE : Standby.Promotion.FORCED;
    change(call, () -> standby.promote(force ? forced : Standby.Promotion.PLANNED));
  }

  private void demote(HttpCall call) {
    long store = storeId(call, "store");
    long successor = storeId(call, "successor");
    change(call, () -> standby.demote(store, successor));
  }

  /** Returns the identity of a store in a query parameter; 0 if the parameter is missing. */
  static long storeId(HttpCall call, String parameter) {
    String text = call.query().get(parameter);
    if (text != null && !text.matches("[0-9a-f]{16}")) {
      throw RequestException.badRequest(
          "invalid_query", parameter + " is the identity of a store: 16 hexadecimal digits");
    }
    return text == null ? Command.NO_STORE_ID : HexFormat.fromHexDigitsToLong(text);
  }

  private static void change(HttpCall call, Supplier<Standby.Reply> change) {
    call.body(
        body -> {
          if (body.length > 0) {
            throw RequestException.badRequest(
                "invalid_query", "this request has no body; give its options in the query");
          }
          // A change may wait long for the other site, so it takes none of the few workers.
          call.await(
              CompletableFuture.supplyAsync(change, Thread::startVirtualThread),
              reply -> respond(call, reply));
        });
  }

  private static void respond(HttpCall call, Standby.Reply reply) {
    switch (reply) {
      case Standby.Reply.Done(Standby.Status status, long completeMillis) ->
          call.json(
              200,
              json -> {
                write(json, status);
                writeTime(json, "had_writes_until", completeMillis);
              });
      case Standby.Reply.Rejected(String why) ->
          call.fail(new RequestException(409, "role_rejected", why));
      case Standby.Reply.Failed(String why) ->
          call.fail(RequestException.unavailable("role_change_failed", why));
    }
  }

  private static void write(JsonGenerator json, Standby.Status status) throws IOException {
    json.writeStringField("role", status.role());
    writeId(json, "store", status.storeId());
    json.writeNumberField("revision", status.revision());
    StandbyState state = status.state();
    if (state != null) {
      writeId(json, "peer", state.peer());
      writeTime(json, "complete_until", state.completeMillis());
      if (state.role() == StandbyState.Role.FOLLOWING && state.hasOwnRevisions(status.revision())) {
        json.writeBooleanField("own_revisions", true);
      }
    }
    if (status.lag() != null) {
      json.writeNumberField("lag_ms", status.lag().toMillis());
    }
    if (status.problem() != null) {
      json.writeStringField("problem", status.problem());
    }
  }

  private static void writeId(JsonGenerator json, String name, long id) throws IOException {
    if (id != Command.NO_STORE_ID) {
      json.writeStringField(name, HexFormat.of().toHexDigits(id));
    }
  }

  private static void writeTime(JsonGenerator json, String name, long millis) throws IOException {
    if (millis != 0) {
      json.writeStringField(name, Instant.ofEpochMilli(millis).toString());
    }
  }
}
