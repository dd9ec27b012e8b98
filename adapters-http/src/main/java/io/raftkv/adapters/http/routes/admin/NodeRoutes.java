package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.AuthHandler;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.console.ConsoleRoutes;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.undertow.util.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Routes that show the state of the node: the overview, health, readiness, statistics and metrics.
 */
public final class NodeRoutes {
  /** The samples that have the label shard. Quotes within the value of a label are escaped. */
  private static final Pattern OF_ONE_SHARD = Pattern.compile("(?m)^.*[{,]shard=\".*\n");

  private final AdmissionControl admissionControl;
  private final NodeStatusProvider node;
  private final Cluster cluster;
  private final Shards shards;
  private final Standby standby;
  private final Supplier<String> metrics;

  public NodeRoutes(UseCases useCases, Supplier<String> metrics) {
    this.admissionControl = useCases.admissionControl();
    this.node = useCases.node();
    this.cluster = useCases.cluster();
    this.shards = useCases.shards();
    this.standby = useCases.standby();
    this.metrics = metrics;
  }

  public void root(HttpCall call, Map<String, String> endpoints) {
    if (call.options().edge().console() && ConsoleRoutes.isPageRequest(call)) {
      ConsoleRoutes.redirectFromRoot(call);
      return;
    }
    NodeStatus status = node.status();
    call.json(
        200,
        json -> {
          json.writeStringField("service", "RaftKV");
          json.writeStringField("version", call.options().version());
          json.writeStringField("mode", status.mode());
          writeStatus(json, status);
          writeAlarms(json);
          json.writeObjectFieldStart("endpoints");
          for (Map.Entry<String, String> endpoint : endpoints.entrySet()) {
            json.writeStringField(endpoint.getKey(), endpoint.getValue());
          }
          json.writeEndObject();
        });
  }

  /** Answers the liveness check. It fails only for errors that a restart can repair. */
  public void health(HttpCall call) {
    NodeStatus status = node.status();
    NodeStatus.FatalCondition fatal = status.fatalCondition();
    if (fatal != null) {
      refuse(call, status, fatal.code(), fatal.message());
      return;
    }
    call.json(
        200,
        json -> {
          json.writeStringField("status", "healthy");
          writeStatus(json, status);
          writeWarning(json);
        });
  }

  public void ready(HttpCall call) {
    NodeStatus status = node.status();
    NodeStatus.NotReady notReady = status.notReady();
    if (!standby.status().takesWrites() && call.query().flag("primary")) {
      Problem problem = Problems.of(Refusal.NOT_PRIMARY);
      notReady = new NodeStatus.NotReady(problem.code(), problem.message());
    }
    if (notReady == null) {
      call.json(
          200,
          json -> {
            json.writeStringField("status", "ready");
            writeStatus(json, status);
            writeWarning(json);
          });
      return;
    }
    refuse(call, status, notReady.code(), notReady.message());
  }

  private void writeWarning(JsonGenerator json) throws IOException {
    String warning = node.warning();
    if (warning != null) {
      json.writeStringField("warning", warning);
    }
    writeAlarms(json);
  }

  private void writeAlarms(JsonGenerator json) throws IOException {
    NodeCondition condition = node.condition();
    if (condition != null) {
      ConditionJson.writeCodes(json, condition);
    }
  }

  private static void refuse(HttpCall call, NodeStatus status, String code, String message) {
    call.header(Headers.RETRY_AFTER, "1");
    call.json(
        503,
        json -> {
          json.writeStringField("error", message);
          json.writeStringField("code", code);
          writeStatus(json, status);
        });
  }

  /** Writes role and leader. An unknown leader is an empty text, as in the first RaftKV. */
  private static void writeStatus(JsonGenerator json, NodeStatus status) throws IOException {
    String leader = status.leaderHttpAddress();
    json.writeStringField("state", status.role());
    json.writeStringField("leader", leader == null ? "" : leader);
  }

  public void statistics(HttpCall call) {
    var filter = call.admission().statusFilter();
    call.await(
        filter.statistics(node, shards).thenCombine(filter.historyReach(node), Map::entry),
        both -> statistics(call, both.getKey(), both.getValue()));
  }

  private void statistics(HttpCall call, StoreStatistics statistics, HistoryReach reach) {
    StoreStatistics.Cache cache = statistics.cache();
    Leadership leadership = call.admission().statusFilter().of(cluster.leadership());
    call.json(
        200,
        json -> {
          writeCounts(json, statistics);
          json.writeObjectFieldStart("cache");
          json.writeNumberField("hits", cache.hits());
          json.writeNumberField("misses", cache.misses());
          json.writeNumberField("hit_rate", cache.hitRatePercent());
          json.writeNumberField("size", cache.size());
          json.writeNumberField("evictions", cache.evictions());
          json.writeEndObject();
          json.writeObjectFieldStart("store");
          writeCounts(json, statistics);
          json.writeEndObject();
          if (!leadership.role().equals(Leadership.STANDALONE)) {
            json.writeObjectFieldStart("raft");
            writeRaft(json, leadership);
            json.writeEndObject();
          }
          writeRevision(json, statistics.revision());
          json.writeNumberField("applied_index", statistics.appliedIndex());
          if (call.seesStateHash()) {
            json.writeStringField("state_hash", statistics.stateHash());
          }
          writeHistory(json, reach);
        });
  }

  private static void writeHistory(JsonGenerator json, HistoryReach reach) throws IOException {
    if (reach.isKnown()) {
      json.writeStringField("history_since", Instant.ofEpochMilli(reach.millis()).toString());
      json.writeNumberField("history_floor", reach.floor());
    }
  }

  /** Writes a revision that may be unknown. */
  static void writeRevision(JsonGenerator json, long revision) throws IOException {
    if (revision == StoreStatistics.UNKNOWN_REVISION) {
      json.writeNullField("revision");
    } else {
      json.writeNumberField("revision", revision);
    }
  }

  private static void writeCounts(JsonGenerator json, StoreStatistics statistics)
      throws IOException {
    json.writeNumberField("gets", statistics.gets());
    json.writeNumberField("puts", statistics.puts());
    json.writeNumberField("deletes", statistics.deletes());
    json.writeNumberField("key_count", statistics.keyCount());
  }

  /** Writes the Raft state. Numbers are texts here, as in the first RaftKV. */
  private static void writeRaft(JsonGenerator json, Leadership leadership) throws IOException {
    String role = leadership.role();
    String leader = leadership.leaderId();
    json.writeStringField("state", Character.toUpperCase(role.charAt(0)) + role.substring(1));
    json.writeStringField("term", Long.toString(leadership.term()));
    json.writeStringField("last_log_index", Long.toString(leadership.lastLogIndex()));
    json.writeStringField("last_log_term", Long.toString(leadership.lastLogTerm()));
    json.writeStringField("commit_index", Long.toString(leadership.commitIndex()));
    json.writeStringField("applied_index", Long.toString(leadership.appliedIndex()));
    json.writeStringField("last_snapshot_index", Long.toString(leadership.snapshotIndex()));
    json.writeStringField("num_peers", Integer.toString(leadership.peers()));
    json.writeStringField("leader_changes", Integer.toString(leadership.leaderChanges()));
    json.writeStringField("leader_id", leader == null ? "" : leader);
  }

  public void metrics(HttpCall call) {
    boolean showsShards =
        call.options().metricsAuth() != MetricsAuth.NEVER // then tenants have been refused
            || admissionControl.showsShardMetrics(AuthHandler.credentials(call), call.origin());
    call.onWorker(
        () -> {
          String all = metrics.get();
          String shown = showsShards ? all : OF_ONE_SHARD.matcher(all).replaceAll("");
          call.send(
              200,
              "text/plain; version=0.0.4; charset=utf-8",
              ByteBuffer.wrap(shown.getBytes(StandardCharsets.UTF_8)));
        });
  }
}
