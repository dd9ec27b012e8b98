package io.raftkv.adapters.grpc.etcd.gateway;

import io.raftkv.adapters.grpc.etcd.call.EtcdVersion;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.health.HealthChecks;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.StoreStatistics;
import java.util.Locale;

/**
 * The metrics of etcd by which dashboards and alerts evaluate a member, in Prometheus' text format.
 * The HTTP API has all metrics of the node, under names of their own.
 */
final class EtcdMetrics {
  private final StringBuilder text = new StringBuilder(2_000);

  private EtcdMetrics() {}

  static String of(UseCases useCases) {
    Leadership leadership = useCases.cluster().leadership();
    StoreStatistics store = useCases.node().statistics();
    boolean isFull = new HealthChecks(useCases).isFull();
    EtcdMetrics metrics = new EtcdMetrics();
    metrics.add("server_has_leader", "gauge", leadership.leaderId() == null ? 0 : 1);
    metrics.add("server_is_leader", "gauge", leadership.isLeader() ? 1 : 0);
    metrics.add("server_leader_changes_seen_total", "counter", leadership.leaderChanges());
    metrics.add("server_is_learner", "gauge", useCases.cluster().isLearner() ? 1 : 0);
    metrics.add("server_proposals_committed_total", "gauge", leadership.commitIndex());
    metrics.add("server_proposals_applied_total", "gauge", leadership.appliedIndex());
    metrics.add("server_quota_backend_bytes", "gauge", quotaBytes(store, isFull));
    metrics.add("mvcc_db_total_size_in_bytes", "gauge", store.memoryBytes());
    metrics.add("mvcc_db_total_size_in_use_in_bytes", "gauge", store.memoryBytes());
    metrics.add("mvcc_put_total", "counter", store.puts());
    metrics.add("mvcc_delete_total", "counter", store.deletes());
    metrics.add("debugging_mvcc_keys_total", "gauge", store.keyCount());
    metrics.add(
        "debugging_mvcc_current_revision", "gauge", ResponseHeaders.toEtcd(store.revision()));
    String id = String.format(Locale.ROOT, "%x", useCases.cluster().numberOf(leadership.nodeId()));
    metrics.add("server_id", "server_id", id);
    metrics.add("server_version", "server_version", EtcdVersion.SERVER);
    metrics.add("cluster_version", "cluster_version", EtcdVersion.CLUSTER);
    return metrics.text.toString();
  }

  /**
   * Returns the size at which the node refuses writes, which alerts compare with the present size.
   */
  static long quotaBytes(StoreStatistics store, boolean isFull) {
    return isFull ? Math.min(store.quotaBytes(), store.memoryBytes()) : store.limitBytes();
  }

  private void add(String name, String type, long value) {
    text.append("# TYPE etcd_").append(name).append(' ').append(type).append('\n');
    text.append("etcd_").append(name).append(' ').append(value).append('\n');
  }

  /** Adds a text, which is a label of a series whose value is 1. */
  private void add(String name, String label, String value) {
    text.append("# TYPE etcd_").append(name).append(" gauge\n");
    text.append("etcd_").append(name).append('{').append(label).append("=\"").append(value);
    text.append("\"} 1\n");
  }
}
