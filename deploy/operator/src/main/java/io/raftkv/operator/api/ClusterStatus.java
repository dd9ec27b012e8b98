package io.raftkv.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a {@link RaftKVCluster}: the cluster as the operator last observed it. The file
 * {@code raftkvclusters.yaml} describes each field.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClusterStatus(
    long observedGeneration,
    int replicas,
    int readyReplicas,
    @Nullable String selector,
    @Nullable String leader,
    @Nullable String version,
    @Nullable Integer timeline,
    List<Member> members,
    @Nullable LastBackup lastBackup,
    @Nullable String restoredFrom,
    @Nullable String certificateExpiresAt,
    @Nullable String adminSecret,
    List<Condition> conditions) {

  /** A node of the cluster. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Member(
      String name,
      @Nullable String role,
      boolean ready,
      @Nullable String version,
      @Nullable String message) {}

  /** The newest backup. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record LastBackup(
      String name, String location, String takenAt, @Nullable String trigger) {}
}
