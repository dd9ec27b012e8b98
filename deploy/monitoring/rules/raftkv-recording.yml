# Series that both dashboards and alerts use. A ratio has no value if its divisor is 0, so that no
# alert can result from a division by zero.
groups:
  - name: raftkv-requests
    rules:
      # HTTP and gRPC requests, without the probes of orchestrators and of Prometheus itself.
      # A PutEach or Multiplex that ends with OK is left out, because each call that it carries counts by itself.
      - record: instance:raftkv_requests:rate5m
        expr: >
          sum without (method, endpoint, status, code) (
            rate(kvstore_http_requests_total{endpoint!~"/|/health|/ready|/metrics"}[5m])
            or rate(kvstore_grpc_requests_total{method!~"/grpc\\..*"}[5m])
            unless kvstore_grpc_requests_total{method=~"/raftkv.v1.KV/(PutEach|Multiplex)", code="OK"}
          )
      # The requests at which the server failed. Mistakes of clients do not count.
      - record: instance:raftkv_request_errors:rate5m
        expr: >
          sum without (method, endpoint, status, code) (
            rate(kvstore_http_requests_total{endpoint!~"/|/health|/ready|/metrics", status=~"5.."}[5m])
            or rate(kvstore_grpc_requests_total{method!~"/grpc\\..*", code=~"UNKNOWN|INTERNAL|UNAVAILABLE|DATA_LOSS|DEADLINE_EXCEEDED"}[5m])
          )
      - record: instance:raftkv_request_errors:ratio_rate5m
        expr: >
          (instance:raftkv_request_errors:rate5m or 0 * instance:raftkv_requests:rate5m)
          / (instance:raftkv_requests:rate5m > 0)

  - name: raftkv-storage
    rules:
      - record: instance_operation:kvstore_storage_operations:rate5m
        expr: sum without (status) (rate(kvstore_storage_operations_total[5m]))
      - record: instance_operation:kvstore_storage_operation_duration_seconds:p99_rate5m
        expr: histogram_quantile(0.99, rate(kvstore_storage_operation_duration_seconds_bucket[5m]))
      - record: instance:raftkv_wal_fsync_duration_seconds:p99_rate5m
        expr: histogram_quantile(0.99, rate(raftkv_wal_fsync_duration_seconds_bucket[5m]))
      - record: instance:raftkv_cache_lookups:rate5m
        expr: rate(raftkv_cache_hits_total[5m]) + rate(raftkv_cache_misses_total[5m])
      - record: instance:raftkv_cache_hits:ratio_rate5m
        expr: rate(raftkv_cache_hits_total[5m]) / (instance:raftkv_cache_lookups:rate5m > 0)
      - record: instance:raftkv_disk_used:ratio
        expr: 1 - raftkv_disk_free_bytes / (raftkv_disk_size_bytes > 0)

  # All nodes of a job form a cluster. A standalone server has none of these series.
  - name: raftkv-cluster
    rules:
      - record: job:raftkv_members:max
        expr: max by (cluster, namespace, job) (raftkv_raft_peers) + 1
      # The members that run and know the leader.
      - record: job:raftkv_members_led:sum
        expr: sum by (cluster, namespace, job) (raftkv_raft_has_leader)
