package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.health.ClusterHealth;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Routes below {@code /cluster} that show the members and the leader. */
public final class ClusterRoutes {
  private final Cluster cluster;
  private final NodeStatusProvider node;
  private final Standby standby;

  public ClusterRoutes(Cluster cluster, NodeStatusProvider node, Standby standby) {
    this.standby = standby;
    this.cluster = cluster;
    this.node = node;
  }

  public void nodes(HttpCall call) {
    call.await(
        cluster.members().thenApply(call.admission().statusFilter()::of),
        members ->
            call.json(
                200,
                json -> {
                  json.writeArrayFieldStart("nodes");
                  for (Member member : members) {
                    json.writeStartObject();
                    writeMember(json, member);
                    NodeCondition condition = member.condition();
                    if (condition != null) {
                      if (!condition.commit().isEmpty()) {
                        json.writeStringField("commit", condition.commit());
                      }
                      json.writeNumberField("term", condition.term());
                      ConditionJson.write(json, condition, call.seesStateHash());
                    }
                    json.writeEndObject();
                  }
                  json.writeEndArray();
                  json.writeNumberField("count", members.size());
                  writeHealth(json, members);
                }));
  }

  private void writeHealth(JsonGenerator json, List<Member> members) throws IOException {
    ClusterHealth health =
        ClusterHealth.of(cluster.leadership(), node.status().notReady(), standby.status(), members);
    json.writeStringField("health", health.state().name().toLowerCase(Locale.ROOT));
    json.writeArrayFieldStart("problems");
    for (ClusterHealth.Problem problem : health.problems()) {
      json.writeStartObject();
      json.writeStringField("code", problem.code());
      json.writeStringField("message", problem.message());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeMember(JsonGenerator json, Member member) throws IOException {
    json.writeStringField("id", member.id());
    json.writeStringField("address", member.address());
    json.writeStringField("suffrage", member.voter() ? "Voter" : "Nonvoter");
    json.writeStringField("state", member.state());
    json.writeStringField("http_addr", orEmpty(member.httpAddress()));
    json.writeNumberField("match_index", member.matchIndex());
    json.writeNumberField("lag", member.lag());
    json.writeNumberField("applied_index", member.appliedIndex());
    json.writeStringField("version", orEmpty(member.version()));
    LeaderPreference preference = LeaderPreference.of(member.condition());
    if (preference != LeaderPreference.NEUTRAL) {
      json.writeStringField("leader_preference", preference.code());
    }
    if (member.unavailableReason() != null) {
      json.writeStringField("obstacle", member.unavailableReason());
    }
  }

  public void leader(HttpCall call) {
    Leadership leadership = cluster.leadership();
    call.json(
        200,
        json -> {
          json.writeStringField("leader", orEmpty(leadership.leaderHttpAddress()));
          json.writeStringField("state", leadership.role());
          json.writeStringField("leader_id", orEmpty(leadership.leaderId()));
          json.writeStringField("leader_address", orEmpty(leadership.leaderAddress()));
          json.writeBooleanField("is_leader", leadership.isLeader());
          json.writeStringField("node_id", leadership.nodeId());
        });
  }

  public void leadership(HttpCall call) {
    StatusFilter statusFilter = call.admission().statusFilter();
    Leadership leadership = statusFilter.of(cluster.leadership());
    call.json(
        200,
        json -> {
          json.writeStringField("node_id", leadership.nodeId());
          json.writeBooleanField("is_leader", leadership.isLeader());
          json.writeStringField("state", leadership.role());
          json.writeStringField("leader_id", orEmpty(leadership.leaderId()));
          json.writeStringField("leader_address", orEmpty(leadership.leaderAddress()));
          json.writeNumberField("term", leadership.term());
          json.writeNumberField("commit_index", leadership.commitIndex());
          json.writeNumberField("applied_index", leadership.appliedIndex());
          json.writeNumberField("last_log_index", leadership.lastLogIndex());
          json.writeNumberField("last_log_term", leadership.lastLogTerm());
          json.writeNumberField("num_peers", leadership.peers());
          json.writeNumberField("leadership_changes", leadership.leaderChanges());
          NodeCondition condition = statusFilter.of(node.condition());
          if (condition != null) {
            ConditionJson.write(json, condition, call.seesStateHash());
          }
        });
  }

  /** Returns the text, or an empty text if it is unknown: clients expect every field. */
  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }
}
