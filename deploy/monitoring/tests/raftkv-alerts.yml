# Tests for "promtool test rules". Each alert has a case in which it fires, and a similar case in which it must not.
rule_files:
  - ../rules/raftkv-recording.yml
  - ../rules/raftkv-alerts.yml

evaluation_interval: 1m

tests:
  - name: ServiceDown
    interval: 1m
    input_series:
      - {series: 'up{job="raftkv", instance="n1"}', values: "1x5 0x5"}
      - {series: 'up{job="raftkv", instance="n2"}', values: "1x10"}
      - {series: 'up{job="another", instance="x"}', values: "0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="ServiceDown", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="ServiceDown", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: ServiceDown, not for a restart
    interval: 15s
    input_series:
      - {series: 'up{job="raftkv", instance="n1"}', values: "1x10 0 0 1x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ServiceDown", alertstate="firing"}[10m])
        eval_time: 8m
        exp_samples: []

  - name: NoNodeReady, of a server alone
    interval: 1m
    input_series:
      - {series: 'raftkv_ready{job="raftkv", instance="n1"}', values: "1x3 0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="NoNodeReady", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="NoNodeReady", alertstate="firing", severity="critical", job="raftkv"}', value: 1}
  - name: NoNodeReady, not while one is, nor for a cluster without a leader
    interval: 1m
    input_series:
      - {series: 'raftkv_ready{job="raftkv", instance="n1"}', values: "0x10"}
      - {series: 'raftkv_ready{job="raftkv", instance="n2"}', values: "1x10"}
      - {series: 'raftkv_ready{job="raftkv-b", instance="b1"}', values: "0x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv-b", instance="b1"}', values: "0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="NoNodeReady", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: ConnectionsExhausted
    interval: 1m
    input_series:
      - {series: 'raftkv_connections_excess_total{job="raftkv", instance="n1", port="http"}', values: "0x3 1+1x17"}
      - {series: 'raftkv_connections_excess_total{job="raftkv", instance="n1", port="grpc"}', values: "7x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="ConnectionsExhausted", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConnectionsExhausted", alertstate="firing", severity="warning", job="raftkv", instance="n1", port="http"}', value: 1}

  - name: ConnectionsExhausted, not for a moment that has passed
    interval: 1m
    input_series:
      - {series: 'raftkv_connections_excess_total{job="raftkv", instance="n1", port="http"}', values: "0x3 5x16"}
    promql_expr_test:
      - expr: ALERTS{alertname="ConnectionsExhausted", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: NodeNotReady
    interval: 1m
    input_series:
      - {series: 'raftkv_ready{job="raftkv", instance="n1"}', values: "0x10"}
      - {series: 'raftkv_ready{job="raftkv", instance="n2"}', values: "1x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="NodeNotReady", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="NodeNotReady", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: NodeNotReady, not for one that catches up for a while, nor for one that is down
    interval: 1m
    input_series:
      - {series: 'raftkv_ready{job="raftkv", instance="n1"}', values: "0x3 1x10"}
      - {series: 'raftkv_ready{job="raftkv", instance="n2"}', values: "0 stale"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="NodeNotReady", alertstate="firing"}[12m])
        eval_time: 12m
        exp_samples: []

  - name: NodeNeedsRestart
    interval: 1m
    input_series:
      - {series: 'raftkv_healthy{job="raftkv", instance="n1"}', values: "1x3 0x10"}
      - {series: 'raftkv_healthy{job="raftkv", instance="n2"}', values: "1x13"}
    promql_expr_test:
      - expr: ALERTS{alertname="NodeNeedsRestart", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="NodeNeedsRestart", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: NodeNeedsRestart, not where a supervisor does it at once
    interval: 15s
    input_series:
      - {series: 'raftkv_healthy{job="raftkv", instance="n1"}', values: "1x10 0 0 stale _ 1x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="NodeNeedsRestart", alertstate="firing"}[10m])
        eval_time: 8m
        exp_samples: []

  - name: HighErrorRate, of both protocols together
    interval: 1m
    input_series:
      - {series: 'kvstore_http_requests_total{job="raftkv", instance="n1", method="GET", endpoint="/keys/{key}", status="200"}', values: "0+540x20"}
      - {series: 'kvstore_http_requests_total{job="raftkv", instance="n1", method="PUT", endpoint="/keys/{key}", status="503"}', values: "0+30x20"}
      - {series: 'kvstore_grpc_requests_total{job="raftkv", instance="n1", method="/kvstore.KVStore/Put", code="UNAVAILABLE"}', values: "0+30x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighErrorRate", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="HighErrorRate", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
      - expr: instance:raftkv_request_errors:ratio_rate5m
        eval_time: 15m
        exp_samples:
          - {labels: 'instance:raftkv_request_errors:ratio_rate5m{job="raftkv", instance="n1"}', value: 0.1}
  - name: The error ratio counts the puts of a PutEach, and the call itself only if it fails
    interval: 1m
    input_series:
      - {series: 'kvstore_grpc_requests_total{job="raftkv", instance="n1", method="/raftkv.v1.KV/PutEach", code="OK"}', values: "0+240x20"}
      - {series: 'kvstore_grpc_requests_total{job="raftkv", instance="n1", method="/raftkv.v1.KV/PutEach", code="UNAVAILABLE"}', values: "0+60x20"}
      - {series: 'kvstore_grpc_requests_total{job="raftkv", instance="n1", method="/raftkv.v1.KV/Put", code="OK"}', values: "0+360x20"}
      - {series: 'kvstore_grpc_requests_total{job="raftkv", instance="n1", method="/raftkv.v1.KV/Put", code="UNAVAILABLE"}', values: "0+60x20"}
    promql_expr_test:
      - expr: instance:raftkv_request_errors:ratio_rate5m
        eval_time: 15m
        exp_samples:
          - {labels: 'instance:raftkv_request_errors:ratio_rate5m{job="raftkv", instance="n1"}', value: 0.25}
  - name: HighErrorRate, not for clients' mistakes, for probes, for a single failure, nor where nothing is asked
    interval: 1m
    input_series:
      - {series: 'kvstore_http_requests_total{job="raftkv", instance="n1", method="GET", endpoint="/keys/{key}", status="404"}', values: "0+600x20"}
      - {series: 'kvstore_http_requests_total{job="raftkv", instance="n1", method="GET", endpoint="/ready", status="503"}', values: "0+600x20"}
      - {series: 'kvstore_grpc_requests_total{job="raftkv", instance="n1", method="/kvstore.KVStore/Get", code="NOT_FOUND"}', values: "0+600x20"}
      - {series: 'kvstore_http_requests_total{job="raftkv", instance="n2", method="PUT", endpoint="/keys/{key}", status="503"}', values: "0x10 1x10"}
      - {series: 'kvstore_http_requests_total{job="raftkv", instance="n3", method="PUT", endpoint="/keys/{key}", status="503"}', values: "7x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="HighErrorRate", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []
      - expr: instance:raftkv_request_errors:ratio_rate5m{instance="n1"}
        eval_time: 15m
        exp_samples:
          - {labels: 'instance:raftkv_request_errors:ratio_rate5m{job="raftkv", instance="n1"}', value: 0}

  - name: HighWriteLatency
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_operations_total{job="raftkv", instance="n1", operation="put", status="success"}', values: "0+600x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="put", le="0.1"}', values: "0+580x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="put", le="0.25"}', values: "0+600x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="put", le="+Inf"}', values: "0+600x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighWriteLatency", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="HighWriteLatency", alertstate="firing", severity="warning", job="raftkv", instance="n1", operation="put"}', value: 1}
  - name: HighWriteLatency, not for one slow put in a quiet hour, nor for slow scans
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_operations_total{job="raftkv", instance="n1", operation="put", status="success"}', values: "0x5 1x15"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="put", le="0.1"}', values: "0x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="put", le="+Inf"}', values: "0x5 1x15"}
      - {series: 'kvstore_storage_operations_total{job="raftkv", instance="n1", operation="scan", status="success"}', values: "0+600x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="scan", le="0.1"}', values: "0x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="scan", le="+Inf"}', values: "0+600x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="HighWriteLatency", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: HighReadLatency
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_operations_total{job="raftkv", instance="n1", operation="get", status="success"}', values: "0+600x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="get", le="0.05"}', values: "0+300x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="get", le="0.1"}', values: "0+600x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="get", le="+Inf"}', values: "0+600x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighReadLatency", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="HighReadLatency", alertstate="firing", severity="warning", job="raftkv", instance="n1", operation="get"}', value: 1}
  - name: HighReadLatency, not where only one of a thousand is slow, nor where nothing is read
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_operations_total{job="raftkv", instance="n1", operation="get", status="success"}', values: "0+1000x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="get", le="0.05"}', values: "0+999x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n1", operation="get", le="+Inf"}', values: "0+1000x20"}
      - {series: 'kvstore_storage_operations_total{job="raftkv", instance="n2", operation="get", status="success"}', values: "100x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n2", operation="get", le="0.05"}', values: "0x20"}
      - {series: 'kvstore_storage_operation_duration_seconds_bucket{job="raftkv", instance="n2", operation="get", le="+Inf"}', values: "100x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="HighReadLatency", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: LowCacheHitRate
    interval: 1m
    input_series:
      - {series: 'raftkv_cache_hits_total{job="raftkv", instance="n1"}', values: "0+100x30"}
      - {series: 'raftkv_cache_misses_total{job="raftkv", instance="n1"}', values: "0+900x30"}
    promql_expr_test:
      - expr: ALERTS{alertname="LowCacheHitRate", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="LowCacheHitRate", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: LowCacheHitRate, not with few reads, without a cache, nor while it fills
    interval: 1m
    input_series:
      - {series: 'raftkv_cache_hits_total{job="raftkv", instance="n1"}', values: "0x30"}
      - {series: 'raftkv_cache_misses_total{job="raftkv", instance="n1"}', values: "0+60x30"}
      - {series: 'raftkv_cache_hits_total{job="raftkv", instance="n2"}', values: "0x30"}
      - {series: 'raftkv_cache_misses_total{job="raftkv", instance="n2"}', values: "0x30"}
      - {series: 'raftkv_cache_hits_total{job="raftkv", instance="n3"}', values: "0x6 0+6000x23"}
      - {series: 'raftkv_cache_misses_total{job="raftkv", instance="n3"}', values: "0+6000x6 36000x23"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="LowCacheHitRate", alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: HeapAlmostFull
    interval: 1m
    input_series:
      - {series: 'jvm_gc_live_data_size_bytes{job="raftkv", instance="n1"}', values: "900x10"}
      - {series: 'jvm_memory_max_bytes{job="raftkv", instance="n1", area="heap", id="Tenured Gen"}', values: "1000x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="HeapAlmostFull", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="HeapAlmostFull", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: HeapAlmostFull, not for half of it, nor for the heap of another program
    interval: 1m
    input_series:
      - {series: 'jvm_gc_live_data_size_bytes{job="raftkv", instance="n1"}', values: "500x10"}
      - {series: 'jvm_memory_max_bytes{job="raftkv", instance="n1", area="heap", id="Tenured Gen"}', values: "1000x10"}
      - {series: 'jvm_gc_live_data_size_bytes{job="another", instance="x"}', values: "900x10"}
      - {series: 'jvm_memory_max_bytes{job="another", instance="x", area="heap", id="Tenured Gen"}', values: "1000x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="HeapAlmostFull", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: StandbyBehind
    interval: 1m
    input_series:
      - {series: 'raftkv_standby_lag_seconds{job="a", instance="n1"}', values: "1+60x10"}
      - {series: 'raftkv_standby_role{job="b", instance="n1", role="copying"}', values: "1x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="StandbyBehind", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="StandbyBehind", alertstate="firing", severity="warning", job="a"}', value: 1}
          - {labels: 'ALERTS{alertname="StandbyBehind", alertstate="firing", severity="warning", job="b"}', value: 1}
  - name: StandbyBehind, not for a second, nor for a short copy
    interval: 1m
    input_series:
      - {series: 'raftkv_standby_lag_seconds{job="a", instance="n1"}', values: "1x10"}
      - {series: 'raftkv_standby_role{job="b", instance="n1", role="copying"}', values: "0x5 1x4"}
    promql_expr_test:
      - expr: ALERTS{alertname="StandbyBehind", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: FormerPrimaryNotDemoted
    interval: 1m
    input_series:
      - {series: 'raftkv_standby_role{job="b", instance="n1", role="promoted"}', values: "1x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="FormerPrimaryNotDemoted", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="FormerPrimaryNotDemoted", alertstate="firing", severity="warning", job="b"}', value: 1}
  - name: FormerPrimaryNotDemoted, not once it is reached
    interval: 1m
    input_series:
      - {series: 'raftkv_standby_role{job="b", instance="n1", role="promoted"}', values: "1x6 0x3"}
    promql_expr_test:
      - expr: ALERTS{alertname="FormerPrimaryNotDemoted", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: WaitingForOtherSite
    interval: 1m
    input_series:
      - {series: 'raftkv_standby_role{job="b", instance="n1", role="waiting"}', values: "1x10"}
      - {series: 'raftkv_standby_role{job="b", instance="n2", role="waiting"}', values: "0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="WaitingForOtherSite", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="WaitingForOtherSite", alertstate="firing", severity="critical", job="b", instance="n1"}', value: 1}
  - name: WaitingForOtherSite, not during a start
    interval: 1m
    input_series:
      - {series: 'raftkv_standby_role{job="b", instance="n1", role="waiting"}', values: "0x6 1x3"}
    promql_expr_test:
      - expr: ALERTS{alertname="WaitingForOtherSite", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: StoreAlmostFull
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_memory_bytes{job="raftkv", instance="n1"}', values: "800x10"}
      - {series: 'kvstore_storage_quota_bytes{job="raftkv", instance="n1"}', values: "1000x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="StoreAlmostFull", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="StoreAlmostFull", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: StoreAlmostFull, for the heap of a store with values on disk
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_memory_bytes{job="raftkv", instance="n1"}', values: "900x10"}
      - {series: 'kvstore_storage_quota_bytes{job="raftkv", instance="n1"}', values: "20000x10"}
      - {series: 'raftkv_storage_heap_bytes{job="raftkv", instance="n1"}', values: "800x10"}
      - {series: 'raftkv_storage_heap_quota_bytes{job="raftkv", instance="n1"}', values: "1000x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="StoreAlmostFull", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="StoreAlmostFull", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: StoreAlmostFull, not for two thirds of it, nor for a moment
    interval: 1m
    input_series:
      - {series: 'kvstore_storage_memory_bytes{job="raftkv", instance="n1"}', values: "660x10"}
      - {series: 'kvstore_storage_quota_bytes{job="raftkv", instance="n1"}', values: "1000x10"}
      - {series: 'kvstore_storage_memory_bytes{job="raftkv", instance="n2"}', values: "500x4 900x2 500x4"}
      - {series: 'kvstore_storage_quota_bytes{job="raftkv", instance="n2"}', values: "1000x10"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="StoreAlmostFull", alertstate="firing"}[10m])
        eval_time: 10m
        exp_samples: []

  - name: ContinuousBackupBehind
    interval: 1m
    input_series:
      - {series: 'raftkv_backup_lag_seconds{job="raftkv", instance="n1"}', values: "2x5 62+60x10"}
      - {series: 'raftkv_backup_lag_seconds{job="raftkv", instance="n2"}', values: "0x16"}
    promql_expr_test:
      - expr: ALERTS{alertname="ContinuousBackupBehind"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertname="ContinuousBackupBehind", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="ContinuousBackupBehind", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: BackupTooOld
    interval: 1m
    input_series:
      - {series: 'raftkv_backup_age_seconds{job="raftkv", instance="n1"}', values: "5000+60x30"}
      - {series: 'raftkv_backup_age_seconds{job="raftkv", instance="n2"}', values: "5400+60x30"}
      - {series: 'raftkv_backup_interval_seconds{job="raftkv", instance="n1"}', values: "3600x30"}
      - {series: 'raftkv_backup_interval_seconds{job="raftkv", instance="n2"}', values: "3600x30"}
    promql_expr_test:
      - expr: ALERTS{alertname="BackupTooOld", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="BackupTooOld", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: BackupTooOld, not where another node has taken one
    interval: 1m
    input_series:
      - {series: 'raftkv_backup_age_seconds{job="raftkv", instance="n1"}', values: "60+60x30"}
      - {series: 'raftkv_backup_age_seconds{job="raftkv", instance="n2"}', values: "5400+60x30"}
      - {series: 'raftkv_backup_interval_seconds{job="raftkv", instance="n1"}', values: "3600x30"}
      - {series: 'raftkv_backup_interval_seconds{job="raftkv", instance="n2"}', values: "3600x30"}
    promql_expr_test:
      - expr: ALERTS{alertname="BackupTooOld"}
        eval_time: 25m
        exp_samples: []
  - name: BackupTooOld, also while a node that was started again has not seen one
    interval: 1m
    input_series:
      - {series: 'raftkv_backup_age_seconds{job="raftkv", instance="n1"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN"}
      - {series: 'raftkv_backup_age_seconds{job="raftkv", instance="n2"}', values: "5400+60x15"}
      - {series: 'raftkv_backup_interval_seconds{job="raftkv", instance="n1"}', values: "3600x15"}
      - {series: 'raftkv_backup_interval_seconds{job="raftkv", instance="n2"}', values: "3600x15"}
    promql_expr_test:
      - expr: ALERTS{alertname="BackupTooOld", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="BackupTooOld", alertstate="firing", severity="warning", job="raftkv"}', value: 1}

  # The server restarts at 30m, while the place of backups cannot be reached.
  - name: BackupsFail
    interval: 1m
    input_series:
      - {series: 'raftkv_backups_total{job="raftkv", instance="n1", result="failure"}', values: "0x9 1x9 2x9 0x9 1x9 2x9 3x9 4x9 5x9 6x9"}
      - {series: 'raftkv_backups_total{job="raftkv", instance="n1", result="success"}', values: "4x29 0x70"}
    promql_expr_test:
      - expr: ALERTS{alertname="BackupsFail", alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="BackupsFail", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: BackupsFail, not where one was taken at last
    interval: 1m
    input_series:
      - {series: 'raftkv_backups_total{job="raftkv", instance="n1", result="failure"}', values: "0x9 1x9 2x9 3x9 4x9 4x50"}
      - {series: 'raftkv_backups_total{job="raftkv", instance="n1", result="success"}', values: "4x49 5x50"}
    promql_expr_test:
      - expr: ALERTS{alertname="BackupsFail", alertstate="firing"}
        eval_time: 80m
        exp_samples: []

  # Time starts at 0 in these tests, so a certificate that expires at 864000 is valid for ten days.
  - name: CertificateExpiresSoon
    interval: 1m
    input_series:
      - {series: 'raftkv_tls_certificate_expiry_timestamp_seconds{job="raftkv", instance="n1"}', values: "864000x20"}
      - {series: 'raftkv_tls_certificate_expiry_timestamp_seconds{job="raftkv", instance="n2"}', values: "7776000x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpiresSoon", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="CertificateExpiresSoon", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: CertificateExpiresSoon, not once it was renewed
    interval: 1m
    input_series:
      - {series: 'raftkv_tls_certificate_expiry_timestamp_seconds{job="raftkv", instance="n1"}', values: "864000x12 7776000x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpiresSoon"}
        eval_time: 15m
        exp_samples: []

  - name: CertificateExpiresNow
    interval: 1m
    input_series:
      - {series: 'raftkv_tls_certificate_expiry_timestamp_seconds{job="raftkv", instance="n1"}', values: "600x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpiresNow", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="CertificateExpiresNow", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: CertificateExpiresNow, not with ten days left
    interval: 1m
    input_series:
      - {series: 'raftkv_tls_certificate_expiry_timestamp_seconds{job="raftkv", instance="n1"}', values: "864000x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpiresNow", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: MasterKeyUnusable
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="master_key_unusable"}', values: "1x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="MasterKeyUnusable", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="MasterKeyUnusable", alertstate="firing", severity="warning", job="raftkv", instance="n1", code="master_key_unusable"}', value: 1}
  - name: MasterKeyUnusable, not for a short outage
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="master_key_unusable"}', values: "0x3 1x2 0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="MasterKeyUnusable", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: WritesLost
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="writes_lost"}', values: "1x5"}
    promql_expr_test:
      - expr: ALERTS{alertname="WritesLost", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - {labels: 'ALERTS{alertname="WritesLost", alertstate="firing", severity="critical", job="raftkv", instance="n1", code="writes_lost"}', value: 1}
  - name: WritesLost, not after the folder is removed
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="writes_lost"}', values: "1x2 0x5"}
    promql_expr_test:
      - expr: ALERTS{alertname="WritesLost", alertstate="firing"}
        eval_time: 5m
        exp_samples: []

  - name: RaftNoLeader, with one node left of three
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n1"}', values: "1x3 0x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n2"}', values: "1x3 stale"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n3"}', values: "1x3 stale"}
    promql_expr_test:
      - expr: ALERTS{alertname="RaftNoLeader", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNoLeader", alertstate="firing", severity="critical", job="raftkv"}', value: 1}
  - name: RaftNoLeader, not for an election, nor where one node alone is cut off
    interval: 15s
    input_series:
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n1"}', values: "1x10 0 1x20"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n2"}', values: "1x10 0 1x20"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n3"}', values: "1x10 0x21"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="RaftNoLeader", alertstate="firing"}[10m])
        eval_time: 8m
        exp_samples: []

  - name: RaftClusterUnhealthy, when one of three is down
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n1"}', values: "1x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n2"}', values: "1x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n3"}', values: "1x3 stale"}
      - {series: 'raftkv_raft_peers{job="raftkv", instance="n1"}', values: "2x10"}
      - {series: 'raftkv_raft_peers{job="raftkv", instance="n2"}', values: "2x10"}
      - {series: 'raftkv_raft_peers{job="raftkv", instance="n3"}', values: "2x3 stale"}
    promql_expr_test:
      - expr: ALERTS{alertname="RaftClusterUnhealthy", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftClusterUnhealthy", alertstate="firing", severity="critical", job="raftkv"}', value: 1}
  - name: RaftClusterUnhealthy, not when one of five is down, nor for a cluster of one
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n1"}', values: "1x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n2"}', values: "1x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n3"}', values: "1x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv", instance="n4"}', values: "1x10"}
      - {series: 'raftkv_raft_peers{job="raftkv", instance="n1"}', values: "4x10"}
      - {series: 'raftkv_raft_has_leader{job="raftkv-one", instance="o1"}', values: "1x10"}
      - {series: 'raftkv_raft_peers{job="raftkv-one", instance="o1"}', values: "0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="RaftClusterUnhealthy", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: FrequentLeaderElections
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_leader_changes_total{job="raftkv", instance="n1"}', values: "1+1x20"}
      - {series: 'raftkv_raft_leader_changes_total{job="raftkv", instance="n2"}', values: "1+1x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="FrequentLeaderElections", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="FrequentLeaderElections", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: FrequentLeaderElections, not for a restart of all nodes in turn, which sets counters back
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_leader_changes_total{job="raftkv", instance="n1"}', values: "40x5 1 1 2x20"}
      - {series: 'raftkv_raft_leader_changes_total{job="raftkv", instance="n2"}', values: "40x5 41 1 2x20"}
      - {series: 'raftkv_raft_leader_changes_total{job="raftkv", instance="n3"}', values: "40x5 41 42 1x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="FrequentLeaderElections", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: HighReplicationLag
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_replication_lag_entries{job="raftkv", instance="n1", peer="n2"}', values: "0x20"}
      - {series: 'raftkv_raft_replication_lag_entries{job="raftkv", instance="n1", peer="n3"}', values: "0+1000x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighReplicationLag", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="HighReplicationLag", alertstate="firing", severity="warning", job="raftkv", instance="n1", peer="n3"}', value: 1}
  - name: HighReplicationLag, not for a follower that catches up after a restart
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_replication_lag_entries{job="raftkv", instance="n1", peer="n3"}', values: "90000-30000x3 0x10"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="HighReplicationLag", alertstate="firing"}[12m])
        eval_time: 12m
        exp_samples: []

  - name: HighRaftLogSize
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_log_size_bytes{job="raftkv", instance="n1"}', values: "3e9x30"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n1"}', values: "1e6x30"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighRaftLogSize", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="HighRaftLogSize", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: HighRaftLogSize, not when the next snapshot cuts it off, nor for large data
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_log_size_bytes{job="raftkv", instance="n1"}', values: "3e9x10 1e8x20"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n1"}', values: "1e6x30"}
      - {series: 'raftkv_raft_log_size_bytes{job="raftkv", instance="n2"}', values: "3e9x30"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n2"}', values: "1.5e9x30"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="HighRaftLogSize", alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: StateDiverged
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_state_mismatches{job="raftkv", instance="n1"}', values: "0x3 1x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="StateDiverged", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="StateDiverged", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: NodeSick
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="node_slow"}', values: "0x2 1x10"}
      - {series: 'raftkv_alarm{job="raftkv", instance="alone", code="clock_wrong"}', values: "0x2 1x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="NodeSick", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="NodeSick", alertstate="firing", severity="warning", job="raftkv", instance="n1", code="node_slow"}', value: 1}
          - {labels: 'ALERTS{alertname="NodeSick", alertstate="firing", severity="warning", job="raftkv", instance="alone", code="clock_wrong"}', value: 1}
  - name: NodeSick, not for a short alarm, nor for the clock of a member
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="node_slow"}', values: "0x2 1x2 0x14"}
      - {series: 'raftkv_alarm{job="raftkv", instance="n2", code="clock_wrong"}', values: "1x20"}
      - {series: 'raftkv_raft_clock_ahead_seconds{job="raftkv", instance="n2"}', values: "90x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="NodeSick", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []
  - name: SettingsDiffer
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="settings_differ"}', values: "0x2 1x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="SettingsDiffer", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="SettingsDiffer", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: SettingsDiffer, not without its alarm
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="settings_differ"}', values: "0x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="SettingsDiffer", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []
  - name: MemberDuplicated
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="member_duplicated"}', values: "0x2 1x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="MemberDuplicated", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - {labels: 'ALERTS{alertname="MemberDuplicated", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: MemberDuplicated, not without its alarm
    interval: 1m
    input_series:
      - {series: 'raftkv_alarm{job="raftkv", instance="n1", code="member_duplicated"}', values: "0x20"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="MemberDuplicated", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []
  - name: ClockWrong, ahead or behind
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_clock_ahead_seconds{job="raftkv", instance="n1"}', values: "0.001x3 17280000x10"}
      - {series: 'raftkv_raft_clock_ahead_seconds{job="raftkv", instance="n2"}', values: "0x3 -90x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="ClockWrong", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="ClockWrong", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
          - {labels: 'ALERTS{alertname="ClockWrong", alertstate="firing", severity="warning", job="raftkv", instance="n2"}', value: 1}
  - name: ClockWrong, not for what goes by between two clocks, nor for one that is set right at once
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_clock_ahead_seconds{job="raftkv", instance="n1"}', values: "2x20"}
      - {series: 'raftkv_raft_clock_ahead_seconds{job="raftkv", instance="n2"}', values: "0x5 17280000 0x14"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ClockWrong", alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: StateDiverged, not while all are the same
    interval: 1m
    input_series:
      - {series: 'raftkv_raft_state_mismatches{job="raftkv", instance="n1"}', values: "0x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="StateDiverged", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: DiskReserveReached, also if the node leaves it for a moment
    interval: 1m
    input_series:
      - {series: 'raftkv_disk_reserve_reached{job="raftkv", instance="n1"}', values: "0x4 1 1 0 0 1"}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskReserveReached", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="DiskReserveReached", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: DiskReserveReached, not once the disk has room
    interval: 1m
    input_series:
      - {series: 'raftkv_disk_reserve_reached{job="raftkv", instance="n1"}', values: "1 1 0x8"}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskReserveReached", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: ValuesDamaged
    interval: 1m
    input_series:
      - {series: 'raftkv_value_scrub_damaged{job="raftkv", instance="n1"}', values: "0x5 2x5"}
    promql_expr_test:
      - expr: ALERTS{alertname="ValuesDamaged", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="ValuesDamaged", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: ValuesDamaged, not after a repair
    interval: 1m
    input_series:
      - {series: 'raftkv_value_scrub_damaged{job="raftkv", instance="n1"}', values: "2x5 0x5"}
    promql_expr_test:
      - expr: ALERTS{alertname="ValuesDamaged", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: DiskSpaceCritical, of the disk and of the log
    interval: 1m
    input_series:
      - {series: 'raftkv_disk_free_bytes{job="raftkv", instance="n1"}', values: "5e9x10"}
      - {series: 'raftkv_disk_size_bytes{job="raftkv", instance="n1"}', values: "1e11x10"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n2"}', values: "1.1e10x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskSpaceCritical", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="DiskSpaceCritical", alertstate="firing", severity="critical", cause="disk", job="raftkv", instance="n1"}', value: 1}
          - {labels: 'ALERTS{alertname="DiskSpaceCritical", alertstate="firing", severity="critical", cause="log", job="raftkv", instance="n2"}', value: 1}
  - name: DiskSpaceCritical, not at 85 percent, nor for a log of 6 GB
    interval: 1m
    input_series:
      - {series: 'raftkv_disk_free_bytes{job="raftkv", instance="n1"}', values: "1.5e10x10"}
      - {series: 'raftkv_disk_size_bytes{job="raftkv", instance="n1"}', values: "1e11x10"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n1"}', values: "6e9x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskSpaceCritical", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: DiskSpaceWarning, of the disk and of the log
    interval: 1m
    input_series:
      - {series: 'raftkv_disk_free_bytes{job="raftkv", instance="n1"}', values: "1.5e10x10"}
      - {series: 'raftkv_disk_size_bytes{job="raftkv", instance="n1"}', values: "1e11x10"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n2"}', values: "6e9x10"}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskSpaceWarning", alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="DiskSpaceWarning", alertstate="firing", severity="warning", cause="disk", job="raftkv", instance="n1"}', value: 1}
          - {labels: 'ALERTS{alertname="DiskSpaceWarning", alertstate="firing", severity="warning", cause="log", job="raftkv", instance="n2"}', value: 1}
  - name: DiskSpaceWarning, not at 60 percent, nor for a log of 1 GB, nor before the disk was looked at
    interval: 1m
    input_series:
      - {series: 'raftkv_disk_free_bytes{job="raftkv", instance="n1"}', values: "4e10x10"}
      - {series: 'raftkv_disk_size_bytes{job="raftkv", instance="n1"}', values: "1e11x10"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n1"}', values: "1e9x10"}
      - {series: 'raftkv_disk_free_bytes{job="raftkv", instance="n2"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN NaN"}
      - {series: 'raftkv_disk_size_bytes{job="raftkv", instance="n2"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN NaN"}
    promql_expr_test:
      - expr: ALERTS{alertname="DiskSpaceWarning", alertstate="firing"}
        eval_time: 8m
        exp_samples: []

  - name: WALCompactionStalled
    interval: 1m
    input_series:
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n1"}', values: "1.2e9+1e8x60"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n1"}', values: "1e6x60"}
      - {series: 'raftkv_wal_entries_compacted_total{job="raftkv", instance="n1"}', values: "5000x60"}
    promql_expr_test:
      - expr: ALERTS{alertname="WALCompactionStalled", alertstate="firing"}
        eval_time: 45m
        exp_samples:
          - {labels: 'ALERTS{alertname="WALCompactionStalled", alertstate="firing", severity="critical", job="raftkv", instance="n1"}', value: 1}
  - name: WALCompactionStalled, not for a short log, for one that is cut off, nor for one of large data, though they were deleted
    interval: 1m
    input_series:
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n1"}', values: "3e8x60"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n1"}', values: "1e6x60"}
      - {series: 'raftkv_wal_entries_compacted_total{job="raftkv", instance="n1"}', values: "0x60"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n2"}', values: "1.5e9x60"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n2"}', values: "1e6x60"}
      - {series: 'raftkv_wal_entries_compacted_total{job="raftkv", instance="n2"}', values: "0+1000x60"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n3"}', values: "3e9x60"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n3"}', values: "2e9x60"}
      - {series: 'raftkv_wal_entries_compacted_total{job="raftkv", instance="n3"}', values: "0x60"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n4"}', values: "3e9x60"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n4"}', values: "2e9x5 1e6x54"}
      - {series: 'raftkv_wal_entries_compacted_total{job="raftkv", instance="n4"}', values: "0x60"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="WALCompactionStalled", alertstate="firing"}[1h])
        eval_time: 60m
        exp_samples: []

  - name: HighWALSegmentCount
    interval: 1m
    input_series:
      - {series: 'raftkv_wal_segments_total{job="raftkv", instance="n1"}', values: "101x20"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n1"}', values: "1e9x20"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n1"}', values: "1e6x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighWALSegmentCount", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="HighWALSegmentCount", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: HighWALSegmentCount, not for a hundred, nor for large data
    interval: 1m
    input_series:
      - {series: 'raftkv_wal_segments_total{job="raftkv", instance="n1"}', values: "100x20"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n1"}', values: "1e9x20"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n1"}', values: "1e6x20"}
      - {series: 'raftkv_wal_segments_total{job="raftkv", instance="n2"}', values: "150x20"}
      - {series: 'raftkv_wal_size_bytes{job="raftkv", instance="n2"}', values: "1e9x20"}
      - {series: 'raftkv_snapshot_size_bytes{job="raftkv", instance="n2"}', values: "6e8x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="HighWALSegmentCount", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: SlowSnapshot
    interval: 1m
    input_series:
      - {series: 'raftkv_snapshot_creation_duration_seconds_sum{job="raftkv", instance="n1"}', values: "100x10 190x20"}
      - {series: 'raftkv_snapshot_creation_duration_seconds_count{job="raftkv", instance="n1"}', values: "100x10 101x20"}
    promql_expr_test:
      - expr: ALERTS{alertname="SlowSnapshot", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="SlowSnapshot", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: SlowSnapshot, not for many short ones, nor where none is taken
    interval: 1m
    input_series:
      - {series: 'raftkv_snapshot_creation_duration_seconds_sum{job="raftkv", instance="n1"}', values: "0+20x30"}
      - {series: 'raftkv_snapshot_creation_duration_seconds_count{job="raftkv", instance="n1"}', values: "0+10x30"}
      - {series: 'raftkv_snapshot_creation_duration_seconds_sum{job="raftkv", instance="n2"}', values: "900x30"}
      - {series: 'raftkv_snapshot_creation_duration_seconds_count{job="raftkv", instance="n2"}', values: "1x30"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="SlowSnapshot", alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: SlowDisk
    interval: 1m
    input_series:
      - {series: 'raftkv_wal_fsync_duration_seconds_count{job="raftkv", instance="n1"}', values: "0+600x30"}
      - {series: 'raftkv_wal_fsync_duration_seconds_bucket{job="raftkv", instance="n1", le="0.05"}', values: "0+500x30"}
      - {series: 'raftkv_wal_fsync_duration_seconds_bucket{job="raftkv", instance="n1", le="0.1"}', values: "0+600x30"}
      - {series: 'raftkv_wal_fsync_duration_seconds_bucket{job="raftkv", instance="n1", le="+Inf"}', values: "0+600x30"}
    promql_expr_test:
      - expr: ALERTS{alertname="SlowDisk", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="SlowDisk", alertstate="firing", severity="warning", job="raftkv", instance="n1"}', value: 1}
  - name: SlowDisk, not for one slow sync of an idle server
    interval: 1m
    input_series:
      - {series: 'raftkv_wal_fsync_duration_seconds_count{job="raftkv", instance="n1"}', values: "0x5 1x25"}
      - {series: 'raftkv_wal_fsync_duration_seconds_bucket{job="raftkv", instance="n1", le="0.05"}', values: "0x30"}
      - {series: 'raftkv_wal_fsync_duration_seconds_bucket{job="raftkv", instance="n1", le="+Inf"}', values: "0x5 1x25"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="SlowDisk", alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: ShardNoLeader
    interval: 1m
    input_series:
      - {series: 'raftkv_shards_leaderless{job="raftkv", instance="n1"}', values: "1x70"}
    promql_expr_test:
      - expr: ALERTS{alertname="ShardNoLeader", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="ShardNoLeader", alertstate="firing", severity="critical", job="raftkv"}', value: 1}
  - name: ShardNoLeader, not for an election
    interval: 1m
    input_series:
      - {series: 'raftkv_shards_leaderless{job="raftkv", instance="n1"}', values: "0x5 1 0x64"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ShardNoLeader", alertstate="firing"}[1h])
        eval_time: 1h
        exp_samples: []

  - name: ShardReplicasMissing
    interval: 1m
    input_series:
      - {series: 'raftkv_shards_missing_replicas{job="raftkv", instance="n1"}', values: "3x70"}
    promql_expr_test:
      - expr: ALERTS{alertname="ShardReplicasMissing", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="ShardReplicasMissing", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: ShardReplicasMissing, not if the cluster replaces them
    interval: 1m
    input_series:
      - {series: 'raftkv_shards_missing_replicas{job="raftkv", instance="n1"}', values: "3x12 0x58"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ShardReplicasMissing", alertstate="firing"}[1h])
        eval_time: 1h
        exp_samples: []

  - name: ShardMoveStuck
    interval: 1m
    input_series:
      - {series: 'raftkv_shards_longest_move_seconds{job="raftkv", instance="n1"}', values: "0+60x70"}
    promql_expr_test:
      - expr: ALERTS{alertname="ShardMoveStuck", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="ShardMoveStuck", alertstate="firing", severity="warning", job="raftkv"}', value: 1}
  - name: ShardMoveStuck, not for many short moves
    interval: 1m
    input_series:
      - {series: 'raftkv_shards_longest_move_seconds{job="raftkv", instance="n1"}', values: "20x70"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ShardMoveStuck", alertstate="firing"}[1h])
        eval_time: 1h
        exp_samples: []

  - name: ShardAlmostFull
    interval: 1m
    input_series:
      - {series: 'raftkv_shard_memory_bytes{job="raftkv", instance="n1", shard="1"}', values: "90x70"}
      - {series: 'raftkv_shard_quota_bytes{job="raftkv", instance="n1", shard="1"}', values: "100x70"}
    promql_expr_test:
      - expr: ALERTS{alertname="ShardAlmostFull", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="ShardAlmostFull", alertstate="firing", severity="warning", job="raftkv", shard="1"}', value: 1}
  - name: ShardAlmostFull, not without a quota
    interval: 1m
    input_series:
      - {series: 'raftkv_shard_memory_bytes{job="raftkv", instance="n1", shard="1"}', values: "90x70"}
      - {series: 'raftkv_shard_quota_bytes{job="raftkv", instance="n1", shard="1"}', values: "0x70"}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ShardAlmostFull", alertstate="firing"}[1h])
        eval_time: 1h
        exp_samples: []
