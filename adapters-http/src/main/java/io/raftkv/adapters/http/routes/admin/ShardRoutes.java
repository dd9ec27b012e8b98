package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.Ranges;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.problem.ClusterProblems;
import io.undertow.util.Methods;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Routes of {@code /cluster/shards}, which show and change the shards. */
public final class ShardRoutes {
  private static final Set<String> FIELDS = Ranges.fieldsAnd();

  private final Shards shards;

  public ShardRoutes(Shards shards) {
    this.shards = shards;
  }

  public void addTo(Routes routes) {
    routes.add(
        Route.at("/cluster/shards")
            .on(Methods.GET, Rule.READ_SHARDS, "list the shards", this::list)
            .on(
                Methods.POST,
                Rule.MANAGE_CLUSTER,
                "give a range of keys a shard of its own",
                this::split));
    routes.add(
        Route.at("/cluster/shards/{id}")
            .on(
                Methods.DELETE,
                Rule.MANAGE_CLUSTER,
                "merge a shard into another group",
                this::merge,
                "into"));
    routes.add(
        Route.at("/cluster/shards/{id}/split")
            .on(Methods.POST, Rule.MANAGE_CLUSTER, "halve a shard", this::halve));
    routes.add(
        Route.at("/cluster/shards/{id}/move")
            .on(Methods.POST, Rule.MANAGE_CLUSTER, "move a replica to another node", this::move));
    routes.add(
        Route.at("/cluster/shards/{id}/cancel")
            .on(Methods.POST, Rule.MANAGE_CLUSTER, "cancel a split, merge or move", this::cancel));
    routes.add(
        Route.at("/cluster/shards/balance")
            .on(
                Methods.POST,
                Rule.MANAGE_CLUSTER,
                "even out the nodes, or empty one",
                this::balance));
    routes.add(
        Route.at("/cluster/shards/together")
            .on(
                Methods.GET,
                Rule.MANAGE_CLUSTER,
                "list the ranges kept together",
                this::listNoSplitRanges)
            .on(
                Methods.POST,
                Rule.MANAGE_CLUSTER,
                "keep a range in one shard",
                this::keepTogether));
    routes.add(
        Route.at("/cluster/shards/together/remove")
            .on(Methods.POST, Rule.MANAGE_CLUSTER, "let a range be split again", this::allowSplit));
  }

  private void list(HttpCall call) {
    StatusFilter statusFilter = call.admission().statusFilter();
    List<Shards.View> all = statusFilter.shards(shards);
    call.json(
        200,
        json -> {
          json.writeArrayFieldStart("shards");
          for (Shards.View shard : all) {
            json.writeStartObject();
            write(json, shard, call.reachesAllKeys());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeNumberField("count", all.size());
          writeHosts(json, statusFilter.hosts(shards));
        });
  }

  private static void write(JsonGenerator json, Shards.View shard, boolean showsKeys)
      throws IOException {
    json.writeNumberField("id", shard.id());
    if (shard.range() != null && showsKeys) {
      Ranges.write(json, shard.range());
    }
    if (shard.stage() != null) {
      json.writeStringField("stage", shard.stage().name().toLowerCase(Locale.ROOT));
      json.writeStringField("since", Instant.ofEpochMilli(shard.sinceMillis()).toString());
    }
    json.writeNumberField("keys", shard.keys());
    json.writeNumberField("memory_bytes", shard.memoryBytes());
    NodeRoutes.writeRevision(json, shard.revision());
    json.writeStringField("leader_id", shard.leader() == null ? "" : shard.leader());
    Json.writeStrings(json, "nodes", shard.nodes());
    Shards.Detail detail = shard.detail();
    Json.writeStrings(json, "members", detail.members());
    json.writeNumberField("missing_replicas", detail.missing());
    json.writeNumberField("requests_per_second", detail.requestsPerSecond());
    if (shard.stage() != null) {
      json.writeNumberField("partner", detail.partner());
      json.writeBooleanField("automatic", detail.automatic());
      json.writeNumberField("quota_bytes", detail.quotaBytes());
    }
  }

  private static void writeHosts(JsonGenerator json, List<Shards.Host> hosts) throws IOException {
    json.writeArrayFieldStart("nodes");
    for (Shards.Host node : hosts) {
      json.writeStartObject();
      json.writeStringField("id", node.id());
      json.writeStringField("zone", node.zone());
      json.writeBooleanField("answers", node.responds());
      json.writeNumberField("replicas", node.replicas());
      json.writeNumberField("leaders", node.leaders());
      json.writeNumberField("memory_bytes", node.memoryBytes());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void listNoSplitRanges(HttpCall call) {
    List<Shards.NoSplitRange> all = shards.noSplitRanges();
    call.json(
        200,
        json -> {
          json.writeArrayFieldStart("ranges");
          for (Shards.NoSplitRange noSplit : all) {
            json.writeStartObject();
            if (call.reachesAllKeys()) {
              Ranges.write(json, noSplit.range());
            }
            json.writeNumberField("quota_bytes", noSplit.quotaBytes());
            json.writeNumberField("shard", noSplit.shard());
            json.writeBooleanField("own_shard", noSplit.ownShard());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeNumberField("count", all.size());
        });
  }

  private void split(HttpCall call) {
    change(call, FIELDS, body -> new Shards.Split(Ranges.of(call, body)));
  }

  private void halve(HttpCall call) {
    change(call, new Shards.SplitInHalf(id(call)));
  }

  private void merge(HttpCall call) {
    String into = call.query().get("into");
    change(call, new Shards.Merge(id(call), into == null ? 0 : id(into)));
  }

  private void cancel(HttpCall call) {
    change(call, new Shards.Cancel(id(call)));
  }

  private void move(HttpCall call) {
    change(
        call,
        Set.of("from", "to"),
        body -> {
          String from = node(body, "from");
          if (from == null) {
            throw RequestException.badRequest(
                "invalid_request", "from must name the node that the replica leaves");
          }
          return new Shards.MoveReplica(id(call), from, node(body, "to"));
        });
  }

  private void balance(HttpCall call) {
    change(call, Set.of("drain"), body -> new Shards.Balance(node(body, "drain")));
  }

  private void keepTogether(HttpCall call) {
    change(
        call,
        Ranges.fieldsAnd("quota_bytes", "own_shard"),
        body ->
            new Shards.KeepTogether(
                Ranges.of(call, body),
                body.has("quota_bytes") ? RequestParser.number(body, "quota_bytes") : 0,
                RequestParser.flag(body, "own_shard")));
  }

  private void allowSplit(HttpCall call) {
    change(call, FIELDS, body -> new Shards.AllowSplit(Ranges.of(call, body)));
  }

  private static @Nullable String node(JsonNode body, String field) {
    String node = RequestParser.text(body, field);
    if (node != null && !Cluster.isNodeId(node)) {
      throw RequestException.badRequest(
          "invalid_request", field + " must be the id of a node; GET /cluster/shards lists them");
    }
    return node;
  }

  private static long id(HttpCall call) {
    return id(String.valueOf(PercentDecoding.utf8(call.rawKey())));
  }

  private static long id(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw RequestException.badRequest(
          "invalid_request", "the id of a shard is a number; GET /cluster/shards lists them");
    }
    return Long.parseLong(text);
  }

  private void change(HttpCall call, Set<String> fields, Function<JsonNode, Shards.Request> parse) {
    KeyDetailRoutes.parseBody(call, fields, body -> change(call, parse.apply(body)));
  }

  private void change(HttpCall call, Shards.Request request) {
    boolean isDone = request instanceof Shards.KeepTogether || request instanceof Shards.AllowSplit;
    call.await(
        shards.change(request),
        reply -> {
          switch (reply) {
            case Shards.Reply.Begun(long id) ->
                call.json(
                    isDone ? 200 : 202,
                    json -> {
                      json.writeNumberField("id", id);
                      json.writeStringField("message", message(request));
                    });
            case Shards.Reply.Pending(long id) -> call.json(202, json -> writePending(json, id));
            case Shards.Reply.Moves moves -> call.json(200, json -> writeMoves(json, moves));
            case Shards.Reply.Failed(var why) -> call.fail(error(request, why));
          }
        });
  }

  private static RequestException error(Shards.Request request, Cluster.ChangeReply why) {
    RequestException error = RequestException.of(ClusterProblems.of(why));
    return request instanceof Shards.MoveReplica && why instanceof Cluster.ChangeReply.NotMember
        ? error.adding("; add the node to the cluster first, then move the replica")
        : error;
  }

  private static String message(Shards.Request request) {
    return switch (request) {
      case Shards.Split _, Shards.SplitInHalf _ -> "the keys move to the shard";
      case Shards.Merge(_, long into) ->
          into == 0 ? "the keys return to the first group" : "the keys move to shard " + into;
      case Shards.MoveReplica _, Shards.Balance _ -> "the replica moves";
      case Shards.Cancel _ -> "the move is cancelled";
      case Shards.KeepTogether _ -> "the keys stay together";
      case Shards.AllowSplit _ -> "the keys may be split";
    };
  }

  private static void writePending(JsonGenerator json, long id) throws IOException {
    json.writeNumberField("id", id);
    json.writeBooleanField("pending", true);
    json.writeStringField(
        "message",
        "this node cancels the move once the group that has the keys has a quorum, unless they"
            + " were handed over; its log tells the result; ask again if this node restarts");
  }

  private static void writeMoves(JsonGenerator json, Shards.Reply.Moves moves) throws IOException {
    json.writeArrayFieldStart("moves");
    for (Shards.MoveReplica move : moves.moves()) {
      json.writeStartObject();
      json.writeNumberField("id", move.id());
      json.writeStringField("from", move.from());
      json.writeStringField("to", move.to());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeNumberField("waiting", moves.waiting());
  }
}
