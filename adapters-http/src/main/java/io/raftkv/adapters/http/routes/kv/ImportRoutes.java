package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Routes of {@code /import}. GET returns the limits for a program's writes, before it begins. POST
 * writes any key that one of the node's APIs would take, although its JSON is too long for a batch.
 */
public final class ImportRoutes {
  /** The most bytes of a request or of a log entry besides the key and the value. */
  private static final int FRAME_BYTES = 1_024;

  /** An entry of a shard's log has room for this much, and for as much or the largest request. */
  private static final int SHARD_BATCH_BYTES = 512 << 10;

  private final UseCases useCases;
  private final OperationParser operations;

  public ImportRoutes(UseCases useCases) {
    this.useCases = useCases;
    this.operations = new OperationParser(useCases.deadlines());
  }

  /** A limit for the memory of the caller's keys in the ranges, and its use, in bytes. */
  private record Quota(
      String name, long bytes, long usedBytes, List<KeyRange> ranges, boolean heapOnly) {
    Quota(String name, long bytes, long usedBytes, List<KeyRange> ranges) {
      this(name, bytes, usedBytes, ranges, false);
    }
  }

  public void addTo(Routes routes) {
    routes.add(
        Route.at("/import")
            .on(Methods.GET, Rule.WRITE_KEYS, "get the limits for your writes", this::limits)
            .on(Methods.POST, Rule.WRITE_KEYS, "write a key that no batch can hold", this::write));
    ParseRoute.addTo(routes);
  }

  /** Returns how large a key and its value may be together because etcd's API takes them. */
  static int etcdBytes(HttpCall call) {
    HttpOptions options = call.options();
    int entryBytes = Math.max(SHARD_BATCH_BYTES, options.maxRequestBytes()) + SHARD_BATCH_BYTES;
    return call.admission().callerShards().map().live().isEmpty()
        ? options.etcdRequestBytes()
        : Math.min(options.etcdRequestBytes(), entryBytes - FRAME_BYTES - rootBytes(call));
  }

  /** Returns the longest value that some API takes for the key; negative if none takes the key. */
  static int valueBytesMax(HttpCall call, Key key) {
    HttpOptions options = call.options();
    int usual = key.size() <= options.maxKeyBytes() ? options.maxRequestBytes() : -1;
    return Math.max(usual, etcdBytes(call) - key.size());
  }

  private static int rootBytes(HttpCall call) {
    Key root = call.admission().caller().root();
    return root == null ? 0 : root.size();
  }

  private void write(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    HttpOptions options = call.options();
    int decodedBytes = Math.max(options.maxRequestBytes() + options.maxKeyBytes(), etcdBytes(call));
    call.body(
        decodedBytes / 3 * 4 + FRAME_BYTES,
        bytes ->
            KeyDetailRoutes.parseBody(
                call,
                bytes,
                body ->
                    call.await(
                        call.store()
                            .batch(List.of(change(call, body)), RequestParser.id(call, bytes)),
                        reply ->
                            KeyRoutes.applied(call, reply, outcome -> respond(call, outcome)))));
  }

  static void respond(HttpCall call, Outcome outcome) {
    if (!(outcome instanceof Outcome.BatchApplied applied)) {
      throw KeyRoutes.unexpected(outcome);
    }
    call.header(KeyRoutes.VERSION, String.valueOf(applied.versions().getFirst()));
    call.empty(204);
  }

  private Command.Change change(HttpCall call, JsonNode body) {
    int keyBytes = call.options().maxKeyBytes();
    Key key =
        RequestParser.key(
            RequestParser.eitherBytes(body, "key", "key_base64"),
            Math.max(keyBytes, etcdBytes(call)));
    String name = RequestParser.text(body, "op");
    if ("delete".equals(name)) {
      RequestParser.refuseUnknown(body, OperationParser.KEY_FIELDS);
      return new Command.Delete(key, Precondition.NONE);
    }
    if (!"put".equals(name)) {
      throw RequestException.badRequest("invalid_request", "op is put or delete");
    }
    RequestParser.refuseUnknown(body, OperationParser.PUT_FIELDS);
    Command.Put put = operations.put(key, body);
    refuseTooLarge(call, put);
    return put;
  }

  static void refuseTooLarge(HttpCall call, Command.Put put) {
    int most = valueBytesMax(call, put.key());
    if (put.value().size() > most) {
      throw new RequestException(
          413,
          "request_too_large",
          "the value is longer than " + most + " bytes; see performance.max_request_size");
    }
  }

  private void limits(HttpCall call) {
    call.await(
        useCases.cluster().members(),
        members -> call.json(200, json -> writeLimits(json, call, members)));
  }

  private void writeLimits(JsonGenerator json, HttpCall call, List<Cluster.Member> members)
      throws IOException {
    json.writeNumberField("max_request_size", call.options().maxRequestBytes());
    json.writeNumberField("max_key_size", call.options().maxKeyBytes());
    json.writeNumberField("etcd_request_size", etcdBytes(call));
    json.writeNumberField("root_size", rootBytes(call));
    writeRanges(json, "writable", call.admission().rights().writable().parts());
    json.writeArrayFieldStart("quotas");
    for (Quota quota : quotas(call.admission(), members)) {
      json.writeStartObject();
      json.writeStringField("name", quota.name());
      json.writeNumberField("quota_bytes", quota.bytes());
      json.writeNumberField("used_bytes", quota.usedBytes());
      if (quota.heapOnly()) {
        json.writeBooleanField("heap_only", true);
      }
      writeRanges(json, "ranges", quota.ranges());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /** Returns the quotas of shards and nodes. A tenant does not learn what other users store. */
  private List<Quota> quotas(Admission.Granted caller, List<Cluster.Member> members) {
    StoreStatistics own = useCases.node().statistics();
    ShardMap map = caller.callerShards().map();
    Shard ownShard = caller.callerShards().ownShard();
    if (caller.callerShards().isTenant()) {
      StatusFilter.Memory memory = caller.statusFilter().memory(own, useCases.shards());
      List<KeyRange> all = List.of(KeyRange.ALL);
      return List.of(
          ownShard != null && map.quotaOf(ownShard) > 0
              ? new Quota(nameOfQuota(ownShard), memory.quotaBytes(), memory.bytes(), all)
              : new Quota("storage.quota_bytes", own.quotaBytes(), memory.bytes(), all));
    }
    List<Quota> quotas = new ArrayList<>();
    for (Shards.View view : useCases.shards().list()) {
      Shard shard = map.find(view.id());
      List<KeyRange> ranges = shard == null ? List.of() : caller.readable(shard.range());
      if (shard != null && map.quotaOf(shard) > 0 && !ranges.isEmpty()) {
        quotas.add(new Quota(nameOfQuota(shard), map.quotaOf(shard), view.memoryBytes(), ranges));
      }
    }
    List<Shards.Host> hosts = map.live().isEmpty() ? List.of() : useCases.shards().hosts();
    members.forEach(member -> quotas.add(quotaOfNode(caller, member, hosts, own)));
    StoreStatistics.Heap heap = own.heap();
    // Nodes do not report their heaps to each other. Without shards, all have the same keys.
    if (map.live().isEmpty() && heap.quotaBytes() < own.quotaBytes()) {
      String name = "storage.quota_bytes (by default half of the heap)";
      quotas.add(
          new Quota(name, heap.quotaBytes(), heap.bytes(), caller.readable(KeyRange.ALL), true));
    }
    return quotas;
  }

  private static String nameOfQuota(Shard shard) {
    return "the quota of shard " + shard.id() + " (kvcli shard keep-together --quota)";
  }

  private static Quota quotaOfNode(
      Admission.Granted caller, Cluster.Member node, List<Shards.Host> hosts, StoreStatistics own) {
    KeyRanges held = KeyRanges.ALL;
    for (Shard shard : caller.callerShards().map().live()) {
      held = shard.replicas().containsKey(node.id()) ? held : held.without(shard.range());
    }
    NodeCondition condition = node.condition();
    return new Quota(
        "storage.disk_quota_bytes or storage.quota_bytes of the node " + node.id(),
        condition == null ? own.quotaBytes() : condition.quotaBytes(),
        hosts.stream()
            .filter(host -> host.id().equals(node.id()))
            .mapToLong(Shards.Host::memoryBytes)
            .findFirst()
            .orElse(own.memoryBytes()),
        held.parts().stream().flatMap(part -> caller.readable(part).stream()).toList());
  }

  private static void writeRanges(JsonGenerator json, String field, List<KeyRange> ranges)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (KeyRange range : KeyRanges.of(ranges).parts()) {
      json.writeStartObject();
      if (range.from() != null) {
        json.writeBinaryField("from_base64", range.from().toByteArray());
      }
      if (range.to() != null) {
        json.writeBinaryField("to_base64", range.to().toByteArray());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
