# The alerts of RaftKV. Each alert has a section in docs/runbook.md and tests in ../tests/. "critical" should
# wake somebody up; "warning" can wait for the next working day.
groups:
  - name: raftkv-service
    rules:
      - alert: ServiceDown
        expr: up{job=~"raftkv.*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "RaftKV at {{ $labels.instance }} does not answer"
          description: "Prometheus has received no metrics from this node for a minute. Check whether its process runs and how its log ends, then start it again."
          runbook_url: docs/runbook.md#servicedown

      # A cluster without a leader has an alert of its own.
      - alert: NoNodeReady
        expr: >
          max by (cluster, namespace, job) (raftkv_ready) == 0
          unless job:raftkv_members_led:sum == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No node of {{ $labels.job }} takes traffic"
          description: "All running nodes report on /ready that they are not ready. The response names the reason: curl http://NODE/ready."
          runbook_url: docs/runbook.md#nonodeready

      - alert: NodeNotReady
        expr: raftkv_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs, and takes no traffic"
          description: "The node has not been ready for five minutes. The response names the reason: curl http://{{ $labels.instance }}/ready."
          runbook_url: docs/runbook.md#nodenotready

      - alert: NodeNeedsRestart
        expr: raftkv_healthy == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has to be restarted"
          description: "The node has reported this on /health for a minute, with the reason. If the reason is its disk, repair the disk first."
          runbook_url: docs/runbook.md#nodeneedsrestart

      - alert: HighErrorRate
        expr: instance:raftkv_request_errors:ratio_rate5m > 0.05 and instance:raftkv_requests:rate5m > 0.1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} fails at {{ $value | humanizePercentage }} of its requests"
          description: "These are HTTP responses with status 500 and above, and similar gRPC errors. The codes in their bodies and the node's log name the reason."
          runbook_url: docs/runbook.md#higherrorrate

      - alert: HighWriteLatency
        expr: >
          instance_operation:kvstore_storage_operation_duration_seconds:p99_rate5m{operation="put"} > 0.1
          and instance_operation:kvstore_storage_operations:rate5m{operation="put"} > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "One put of a hundred at {{ $labels.instance }} takes over {{ $value | humanizeDuration }}"
          description: "Most often the disk of this node or of the leader syncs slowly, or there are more writes than the disk can take. Compare fsync time and operations on the storage dashboard."
          runbook_url: docs/runbook.md#highwritelatency

      - alert: HighReadLatency
        expr: >
          instance_operation:kvstore_storage_operation_duration_seconds:p99_rate5m{operation="get"} > 0.05
          and instance_operation:kvstore_storage_operations:rate5m{operation="get"} > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "One get of a hundred at {{ $labels.instance }} takes over {{ $value | humanizeDuration }}"
          description: "In a cluster, a read first asks the leader. Check which node leads, whether this node is behind, and how busy both are."
          runbook_url: docs/runbook.md#highreadlatency

      - alert: LowCacheHitRate
        expr: instance:raftkv_cache_hits:ratio_rate5m < 0.2 and instance:raftkv_cache_lookups:rate5m > 10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The cache of {{ $labels.instance }} answers {{ $value | humanizePercentage }} of its look-ups"
          description: "Clients read more different keys than the cache holds. Raise cache.max_size, or switch the cache off (cache.enabled) if your clients always read like this."
          runbook_url: docs/runbook.md#lowcachehitrate

      - alert: ConnectionsExhausted
        expr: increase(raftkv_connections_excess_total[5m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no connection left for clients of its {{ $labels.port }} port"
          description: "The node refuses new connections. Close unused connections, or raise performance.max_connections and the limit of open files."
          runbook_url: docs/runbook.md#connectionsexhausted

      - alert: HeapAlmostFull
        expr: >
          jvm_gc_live_data_size_bytes{job=~"raftkv.*"}
          / (sum without (area, id) (jvm_memory_max_bytes{job=~"raftkv.*", area="heap"}) > 0) > 0.55
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The data of {{ $labels.instance }} fill {{ $value | humanizePercentage }} of its heap"
          description: "All keys are in memory, and a server that runs out of memory ends. Give all nodes a larger heap (-Xmx), or delete keys that nobody needs."
          runbook_url: docs/runbook.md#heapalmostfull

      - alert: StoreAlmostFull
        expr: >
          kvstore_storage_memory_bytes{job=~"raftkv.*"} / kvstore_storage_quota_bytes > 0.75
          or raftkv_storage_heap_bytes{job=~"raftkv.*"} / raftkv_storage_heap_quota_bytes > 0.75
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The keys of {{ $labels.instance }} take {{ $value | humanizePercentage }} of what they may"
          description: "At 100 %, all nodes refuse writes that add data (507 store_full). Delete keys that nobody needs, or raise the limit that the alarm in kvcli cluster status names."
          runbook_url: docs/runbook.md#storealmostfull

      # If nodes share a place for backups, the node that looked last knows the age best, so the smallest age
      # counts. If each node has its own folder, the newest backup is good for the other nodes too. A node that
      # has not reached its place since its start reports NaN, which min ignores; BackupsFail then fires.
      - alert: BackupTooOld
        expr: >
          min by (job) (raftkv_backup_age_seconds)
          > 1.5 * max by (job) (raftkv_backup_interval_seconds)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The newest backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old"
          description: "No node has been able to take a backup since. The nodes' logs name the reason, at level ERROR or WARN."
          runbook_url: docs/runbook.md#backuptooold

      # Only the leader reports a lag, and the leader may change.
      - alert: ContinuousBackupBehind
        expr: max by (job) (raftkv_backup_lag_seconds) > 60
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The continuous backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind"
          description: "A restore would lack the writes of that time. GET /admin/backups on the leader names the reason."
          runbook_url: docs/runbook.md#continuousbackupbehind

      # The server repeats a failed backup within ten minutes.
      - alert: BackupsFail
        expr: >
          sum without (result) (increase(raftkv_backups_total{result="failure"}[20m])) > 0
          unless sum without (result) (increase(raftkv_backups_total{result="success"}[20m])) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has failed at backups for an hour"
          description: "The node cannot reach or use the place for backups, or cannot create a backup. Its log names the reason, at level ERROR or WARN."
          runbook_url: docs/runbook.md#backupsfail

      - alert: StandbyBehind
        expr: >
          min by (job) (raftkv_standby_lag_seconds) > 30
          or min by (job) (raftkv_standby_role{role="copying"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The standby {{ $labels.job }} is far behind its primary, or has no complete copy"
          description: "A promotion would lose writes, or is impossible. Run kvcli standby status at the standby's leader."
          runbook_url: docs/runbook.md#standbybehind

      - alert: FormerPrimaryNotDemoted
        expr: min by (job) (raftkv_standby_role{role="promoted"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} was promoted by force, and has not reached the former primary"
          description: "Both sites may take writes. Keep clients away from the former primary."
          runbook_url: docs/runbook.md#formerprimarynotdemoted

      - alert: WaitingForOtherSite
        expr: max by (job, instance) (raftkv_standby_role{role="waiting"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} takes no writes, because the other site may be the primary"
          description: "The node's log names the reason. Let it reach the other site, or choose the primary."
          runbook_url: docs/runbook.md#waitingforothersite

      - alert: CertificateExpiresSoon
        expr: raftkv_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Put a new certificate into tls.cert_file and tls.key_file. The node uses it without a restart."
          runbook_url: docs/runbook.md#certificateexpiressoon

      - alert: CertificateExpiresNow
        expr: raftkv_tls_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within two days, or has expired"
          description: "After that, neither clients nor other nodes can connect to the node. Put a new certificate into tls.cert_file and tls.key_file now. The node uses it without a restart."
          runbook_url: docs/runbook.md#certificateexpiresnow

      - alert: MasterKeyUnusable
        expr: raftkv_alarm{code="master_key_unusable"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use its master key"
          description: "The node serves, but cannot start again. Its log has the reason. Repair the source of the key before any restart."
          runbook_url: docs/runbook.md#masterkeyunusable

      # ClockWrong covers the clocks of members.
      - alert: NodeSick
        expr: >
          raftkv_alarm{code=~"node_slow|disk_stalled|log_stalled|group_stalled|cut_off|log_blocked|clocks_disagree"} == 1
          or (raftkv_alarm{code="clock_wrong"} == 1 unless on (job, instance) raftkv_raft_clock_ahead_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has the alarm {{ $labels.code }}"
          description: "The node's machine only half works. kvcli cluster status names the cause. The alarm ends by itself after the repair."
          runbook_url: docs/runbook.md#nodesick

      - alert: SettingsDiffer
        expr: max by (job) (raftkv_alarm{code=~"settings_differ|jwt_secret_differs"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The members of {{ $labels.job }} have different settings"
          description: "A protection or a backup may depend on which node leads. kvcli cluster status names the setting and the nodes."
          runbook_url: docs/runbook.md#settingsdiffer

      - alert: MemberDuplicated
        expr: max by (job) (raftkv_alarm{code="member_duplicated"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A second server has run with the files of a member of {{ $labels.job }}"
          description: "The cluster keeps it out. kvcli cluster status has its address; stop it."
          runbook_url: docs/runbook.md#memberduplicated

  - name: raftkv-cluster
    rules:
      - alert: RaftNoLeader
        expr: job:raftkv_members_led:sum == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no leader"
          description: "The cluster accepts no writes and serves only stale reads. A majority of the members must run and reach each other: start the members that are down."
          runbook_url: docs/runbook.md#raftnoleader

      # The cluster has lost as many members as it tolerates. If it loses another one, it has no majority.
      - alert: RaftClusterUnhealthy
        expr: >
          job:raftkv_members_led:sum < job:raftkv_members:max
          and job:raftkv_members_led:sum <= floor(job:raftkv_members:max / 2) + 1
          and job:raftkv_members_led:sum > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} cannot bear the loss of another member: {{ $value }} take part"
          description: "The other members are down, cut off or out of service; /cluster/nodes lists them. Bring them back, or replace them."
          runbook_url: docs/runbook.md#raftclusterunhealthy

      - alert: FrequentLeaderElections
        expr: max by (cluster, namespace, job) (increase(raftkv_raft_leader_changes_total[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: "The leader of {{ $labels.job }} has changed {{ $value | humanize }} times in 15 minutes"
          description: "Each time writes stand still for seconds. Look for long pauses of a node (disk, processor, memory) and for losses on the network between them."
          runbook_url: docs/runbook.md#frequentleaderelections

      - alert: HighReplicationLag
        expr: raftkv_raft_replication_lag_entries > 1000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The member {{ $labels.peer }} of {{ $labels.job }} is {{ $value | humanize }} entries behind"
          description: "If the member runs, its disk or its network is too slow for the current writes. Its stale reads return old data until it has caught up."
          runbook_url: docs/runbook.md#highreplicationlag

      - alert: HighRaftLogSize
        expr: raftkv_raft_log_size_bytes > 2 * 1024^3 and raftkv_raft_log_size_bytes > 4 * max_over_time(raftkv_snapshot_size_bytes[1d])
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The Raft log of {{ $labels.instance }} takes {{ $value | humanize1024 }}B"
          description: "A restart has to read the whole log. The log is shortened after each snapshot: check whether snapshots are taken, and whether the disk has room for them."
          runbook_url: docs/runbook.md#highraftlogsize

      - alert: StateDiverged
        expr: raftkv_raft_state_mismatches > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The data of {{ $labels.instance }} are not those of other members ({{ $value }}) after the same entry"
          description: "This must never happen. Follow the runbook: keep the folders of the node that says \"diverged\" on /ready, and replace it."
          runbook_url: docs/runbook.md#statediverged

      - alert: WritesLost
        expr: raftkv_alarm{code="writes_lost"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows of acknowledged writes that the cluster has lost"
          description: "A member's files were rolled back or damaged. The node keeps the writes in lost-writes in its data folder. Read them with raftkv dump, and repeat those that matter."
          runbook_url: docs/runbook.md#writeslost

      - alert: ClockWrong
        expr: abs(raftkv_raft_clock_ahead_seconds) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} away from the store's time"
          description: "The store ignores this clock, but with one more wrong clock there may be no majority with the right time. Correct the clock: chronyc makestep."
          runbook_url: docs/runbook.md#clockwrong

  - name: raftkv-storage
    rules:
      - alert: DiskSpaceCritical
        expr: instance:raftkv_disk_used:ratio > 0.9
        for: 2m
        labels:
          severity: critical
          cause: disk
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "The node refuses writes when the disk is full. Free some space, or give the node a larger disk; the node then accepts writes again by itself."
          runbook_url: docs/runbook.md#diskspacecritical

      - alert: DiskSpaceCritical
        expr: raftkv_wal_size_bytes > 10 * 1024^3
        for: 2m
        labels:
          severity: critical
          cause: log
        annotations:
          summary: "The log of {{ $labels.instance }} takes {{ $value | humanize1024 }}B"
          description: "The log should have been shortened after a snapshot long ago. Check whether snapshots are taken, and take one: curl -X POST http://{{ $labels.instance }}/admin/snapshot."
          runbook_url: docs/runbook.md#diskspacecritical

      - alert: DiskSpaceWarning
        expr: instance:raftkv_disk_used:ratio > 0.8
        for: 5m
        labels:
          severity: warning
          cause: disk
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "Find out what fills the disk, and how fast, before the node has to refuse writes."
          runbook_url: docs/runbook.md#diskspacewarning

      - alert: DiskSpaceWarning
        expr: raftkv_wal_size_bytes > 5 * 1024^3
        for: 5m
        labels:
          severity: warning
          cause: log
        annotations:
          summary: "The log of {{ $labels.instance }} takes {{ $value | humanize1024 }}B"
          description: "The log is shortened after each snapshot: check whether snapshots are taken."
          runbook_url: docs/runbook.md#diskspacewarning

      # A node that frees some room leaves its reserve for a moment, which must not end the alert.
      - alert: DiskReserveReached
        expr: max_over_time(raftkv_disk_reserve_reached[5m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has reached the reserve of its disk"
          description: "The node refuses writes that add data (disk_full), although it is ready. Make room, or delete keys and compact the history."
          runbook_url: docs/runbook.md#diskreservereached

      - alert: ValuesDamaged
        expr: raftkv_value_scrub_damaged > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot read {{ $value }} of its values on disk"
          description: "Reads of these values fail at this node, and so do its backups. Check the disk. In a cluster, let the node fetch its data again."
          runbook_url: docs/runbook.md#valuesdamaged

      # In order, the log holds what was written since the older of two snapshots, and one is taken at the
      # latest when 256 MiB, or as much as the last one took, have been written.
      - alert: WALCompactionStalled
        expr: >
          raftkv_wal_size_bytes > 1024^3
          and raftkv_wal_size_bytes > 4 * max_over_time(raftkv_snapshot_size_bytes[1d])
          unless increase(raftkv_wal_entries_compacted_total[30m]) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The log of {{ $labels.instance }} has grown to {{ $value | humanize1024 }}B, and nothing is cut off"
          description: "The log grows until the disk is full. The log messages of the node say why it could not take a snapshot or delete segments; wal.compaction_enabled must be true."
          runbook_url: docs/runbook.md#walcompactionstalled

      - alert: HighWALSegmentCount
        expr: raftkv_wal_segments_total > 100 and raftkv_wal_size_bytes > 4 * max_over_time(raftkv_snapshot_size_bytes[1d])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The log of {{ $labels.instance }} has {{ $value }} segments"
          description: "A restart has to read all segments. Check whether snapshots are taken, and whether wal.segment_size is very small."
          runbook_url: docs/runbook.md#highwalsegmentcount

      - alert: SlowSnapshot
        expr: >
          increase(raftkv_snapshot_creation_duration_seconds_sum[30m])
          / (increase(raftkv_snapshot_creation_duration_seconds_count[30m]) > 0) > 60
        labels:
          severity: warning
        annotations:
          summary: "A snapshot at {{ $labels.instance }} takes {{ $value | humanizeDuration }}"
          description: "During a snapshot, the log grows and the disk is busy. Check the size of the snapshots, and whether the disk has become slower."
          runbook_url: docs/runbook.md#slowsnapshot

      - alert: SlowDisk
        expr: >
          instance:raftkv_wal_fsync_duration_seconds:p99_rate5m > 0.05
          and rate(raftkv_wal_fsync_duration_seconds_count[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "One sync of a hundred at {{ $labels.instance }} takes over {{ $value | humanizeDuration }}"
          description: "Each write waits for a sync, and with even slower syncs a leader loses the leadership. Check what else uses the disk, and give the log a disk of its own (raft.raft_dir)."
          runbook_url: docs/runbook.md#slowdisk

  - name: raftkv-shards
    rules:
      - alert: ShardNoLeader
        expr: min by (job) (raftkv_shards_leaderless) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} shards of {{ $labels.job }} have no leader"
          description: "Their keys cannot be read or written. Start the nodes that kvcli shard list marks as silent. If they run, their logs say why they cannot open the shard."
          runbook_url: docs/runbook.md#shardnoleader

      - alert: ShardReplicasMissing
        expr: min by (job) (raftkv_shards_missing_replicas) > 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "The shards of {{ $labels.job }} lack {{ $value }} replicas"
          description: "One more failure may stop a shard. Start the silent node, or add a node that can take its replicas."
          runbook_url: docs/runbook.md#shardreplicasmissing

      - alert: ShardMoveStuck
        expr: min by (job) (raftkv_shards_longest_move_seconds) > 1800
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A shard of {{ $labels.job }} has been moving for {{ $value | humanizeDuration }}"
          description: "A split, a merge or the move of a replica does not end. See kvcli shard list, and the log of the leader of that shard."
          runbook_url: docs/runbook.md#shardmovestuck

      - alert: ShardAlmostFull
        expr: max by (job, shard) (raftkv_shard_memory_bytes / (raftkv_shard_quota_bytes > 0)) > 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota"
          description: "At the quota, the shard refuses writes that add data. Delete keys, or raise the quota."
          runbook_url: docs/runbook.md#shardalmostfull
