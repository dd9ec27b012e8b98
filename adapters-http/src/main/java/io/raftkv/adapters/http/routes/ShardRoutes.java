package io.raftkv.adapters.http.routes;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.Call;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestFault;
import io.raftkv.application.api.Shards;
import io.raftkv.application.problem.ClusterProblems;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Routes of {@code /cluster/shards}, which show and change the shards. */
final class ShardRoutes {
  private static final Set<String> FIELDS = Set.of("prefix", "from", "to");

  private final Shards shards;

  ShardRoutes(Shards shards) {
    this.shards = shards;
  }

  void list(Call call) {
    List<Shards.View> all = shards.list();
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
    json.writeNumberField("revision", shard.revision());
    json.writeStringField("leader_id", shard.leader() == null ? "" : shard.leader());
    json.writeArrayFieldStart("nodes");
    for (String node : shard.nodes()) {
      json.writeString(node);
    }
    json.writeEndArray();
  }

  void split(Call call) {
    KeyDetailRoutes.parseBody(
        call,
        body -> {
          Requests.refuseUnknown(body, FIELDS);
          answer(call, shards.split(Ranges.of(call, body)), "the keys move to the shard");
        });
  }

  void merge(Call call) {
    String text = String.valueOf(PercentDecoding.utf8(call.rawKey()));
    if (!text.matches("[0-9]{1,18}")) {
      throw RequestFault.badRequest(
          "invalid_request", "the id of a shard is a number; GET /cluster/shards lists them");
    }
    answer(call, shards.merge(Long.parseLong(text)), "the keys return to the first group");
  }

  private static void answer(Call call, CompletableFuture<Shards.Reply> future, String message) {
    call.await(
        future,
        reply -> {
          switch (reply) {
            case Shards.Reply.Begun(long id) ->
                call.json(
                    202,
                    json -> {
                      json.writeNumberField("id", id);
                      json.writeStringField("message", message);
                    });
            case Shards.Reply.Failed(var why) ->
                call.fail(RequestFault.of(ClusterProblems.of(why)));
          }
        });
  }
}
