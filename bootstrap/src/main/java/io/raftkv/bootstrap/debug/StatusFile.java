package io.raftkv.bootstrap.debug;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.bootstrap.config.NodeVersion;
import java.time.Instant;
import java.util.Objects;

/**
 * A node's view of itself and its cluster, as JSON. Each field is chosen here: hashes would help to
 * guess values and secrets, ranges name keys, and messages may quote anything.
 */
public record StatusFile(NodeStatusProvider node, Cluster cluster, Shards shards) {
  String text() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("time", Instant.now().toString())
        .put("version", NodeVersion.withCommit())
        .put("java", System.getProperty("java.vendor") + " " + Runtime.version())
        .put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"))
        .put("architecture", System.getProperty("os.arch"))
        .put("cores", Runtime.getRuntime().availableProcessors());
    addHealth(json);
    StoreStatistics store = node.statistics();
    json.putObject("store")
        .put("revision", store.revision())
        .put("key_count", store.keyCount())
        .put("size_bytes", store.memoryBytes())
        .put("limit_bytes", store.limitBytes());
    addCluster(json);
    ArrayNode groups = json.putArray("shards");
    for (Shards.View shard : shards.recentList()) {
      ObjectNode one =
          groups
              .addObject()
              .put("id", shard.id())
              .put("stage", Objects.toString(shard.stage(), ""))
              .put("leader", shard.leader())
              .put("revision", shard.revision())
              .put("size_bytes", shard.memoryBytes());
      shard.nodes().forEach(one.putArray("nodes")::add);
    }
    return json.toPrettyString() + "\n";
  }

  private void addHealth(ObjectNode json) {
    NodeStatus status = node.status();
    json.put("not_ready", status.notReady() == null ? null : status.notReady().code())
        .put("fatal", status.fatalCondition() == null ? null : status.fatalCondition().code());
    NodeCondition condition = node.condition();
    if (condition != null) {
      json.put("uptime_seconds", condition.uptimeMillis() / 1_000)
          .put("disk_free_bytes", condition.diskFreeBytes());
      ArrayNode alarms = json.putArray("alarms");
      for (Alarm alarm : condition.alarms()) {
        alarms.addObject().put("code", alarm.code()).put("since", time(alarm.sinceMillis()));
      }
    }
  }

  private void addCluster(ObjectNode json) {
    Leadership raft = cluster.leadership();
    json.putObject("raft")
        .put("state", raft.role())
        .put("leader_id", raft.leaderId())
        .put("term", raft.term())
        .put("last_log_index", raft.lastLogIndex())
        .put("last_log_term", raft.lastLogTerm())
        .put("commit_index", raft.commitIndex())
        .put("applied_index", raft.appliedIndex())
        .put("snapshot_index", raft.snapshotIndex());
    ArrayNode members = json.putArray("members");
    for (Cluster.Member member : cluster.lastReported()) {
      members
          .addObject()
          .put("id", member.id())
          .put("address", member.address())
          .put("voter", member.voter())
          .put("state", member.state())
          .put("version", member.version())
          .put("match_index", member.matchIndex())
          .put("applied_index", member.appliedIndex())
          .put("obstacle", member.unavailableReason());
    }
    ArrayNode elections = json.putArray("elections");
    for (Cluster.Election election : cluster.elections()) {
      elections
          .addObject()
          .put("time", time(election.atMillis()))
          .put("term", election.term())
          .put("leader_id", election.newLeaderId())
          .put("cause", election.cause().name());
    }
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
