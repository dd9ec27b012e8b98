# The configuration of RaftKV. All settings are shown with their defaults. Uncomment the settings
# that you change, and start the server with
#   bin/kvstore --config config/kvstore.yaml
# Flags have priority over environment variables (RAFTKV_SERVER__HTTP_ADDR), and these over this
# file. ${VAR} and ${VAR:-default} are replaced by environment variables. The command
# bin/kvstore --help explains every setting.

#server:
#  http_addr: ":8080"
#  grpc_addr: ":9090"
#  enable_grpc: true
#  enable_http: true
#  trusted_proxies: ""
#  cors_origins: ""

#storage:
#  data_dir: ./data
#  sync_on_write: true
#  lease_checkpoint_interval: 0s
#  history_retention: auto
#  history_revisions: auto
#  history_bytes: 67108864
#  quota_bytes: 0
#  disk_quota_bytes: auto
#  erase_interval: 168h
#  defrag_keeps_history: false
#  scrub_bytes_per_second: 4194304
#  snapshot_every: auto

#wal:
#  batch_enabled: true
#  batch_size: 100
#  batch_bytes: 1048576
#  batch_wait_time: 10ms
#  segment_size: 67108864
#  compaction_enabled: true
#  compaction_margin: 100

#cache:
#  enabled: true
#  max_size: 10000
#  ttl: 0s

# ":2379" serves clients of etcd at their usual port. Leave it empty on machines that run etcd.
#etcd:
#  addr: ""
#  listen_urls: ""
#  metrics_urls: ""
#  http_urls: ""
#  gateway: true
#  cors_origins: ""
#  allowed_hosts: "*"
#  max_streams: 20000
#  keepalive_min_time: 5s
#  keepalive_interval: 30s
#  keepalive_timeout: 20s
#  max_request_bytes: 1572864
#  advertise_urls: ""
#  advertise_peer_urls: ""
#  max_txn_ops: 128
#  max_learners: 1
#  progress_interval: 5s
#  certificate_logins: true
#  token_key_file: ""
#  token_algorithm: rs256
#  strict_reconfig_check: false
#  renew_tokens: true
#  name: ""

#raft:
#  enabled: false
#  node_id: node1
#  raft_addr: localhost:7000
#  raft_dir: ./data/raft
#  bootstrap: false
#  join_addr: ""
#  initial_cluster: ""
#  cluster_token: ""
#  heartbeat_timeout: 1.8s
#  election_timeout: 2.4s
#  listen_addrs: ""
#  cluster_name: ""
#  follow_list: false
#  await_admission: false
#  learner: false
#  stop_when_removed: false
#  leader_preference: neutral

#shards:                           # 0 switches a rule off; see docs/shard-operations.md
#  replicas: 3
#  replace_after: 10m
#  balance_every: 1m
#  balance_leaders_every: 5s
#  moves_at_once: 4
#  split_bytes: 0
#  split_load: 0
#  merge_after: 10m
#  zone: ""

#auth:                             # if enabled, clients need credentials; see docs/security.md
#  enabled: auto                   # auto: only this machine is served; false: everybody is
#  jwt_secret: ""                  # required if enabled: at least 32 random bytes, the same on all
#                                  # nodes; in a list, the first signs and all verify
#  token_expiry: 1h0m0s
#  bcrypt_cost: 10
#  admin_key: ""                   # like the password, used whenever the store has no admin
#  admin_password: ""              # if "", the password is admin and works on this machine only
#  reset_admin: false              # true for one start sets the password of admin to the one above
#  allow_anonymous: false          # true: requests without credentials are served too, while clients get theirs

#tls:                              # if enabled, all connections use TLS; see docs/security.md
#  enabled: false
#  cert_file: certs/server-cert.pem
#  key_file: certs/server-key.pem
#  ca_file: certs/ca-cert.pem
#  enable_mtls: false
#  strict_transport: false         # true: browsers use only HTTPS for this host, at all of its ports
#  allow_plain: false              # true: plain connections are accepted too, while a running cluster switches
#  min_version: 1.2
#  max_version: 1.3
#  cipher_suites: ""
#  crl_file: ""
#  client_hosts: ""
#  self_signed: false
#  start_if_invalid: false
#  peer_enabled: auto
#  peer_cert_file: ""
#  peer_key_file: ""
#  peer_ca_file: ""
#  peer_crl_file: ""
#  peer_names: ""
#  peer_hosts: ""
#  peer_self_signed: false
#  peer_system_cas: false
#  peer_client_cert_file: ""
#  peer_client_key_file: ""
#  peer_check_address: false
#  peer_bind_source: false
#  peer_allow_plain: false

#encryption:                       # of the node's files; see docs/encryption.md
#  key: ""                         # file:PATH, env:NAME, aws-kms:KEY or vault:URL
#  enabled: auto                   # auto: if key is set; false decrypts the files at the start
#  check_every: 1m0s               # how often a key service is asked about a rotation

#observability:
#  log_level: info
#  log_format: json                # if not set, text on a terminal
#  audit_file: ""
#  metrics_enabled: true
#  metrics_auth: auto              # true: /metrics needs credentials; auto: only with tenants
#  ui_enabled: true                # the web console, at /ui
#  log_outputs: stdout
#  log_file_bytes: 0
#  log_files_kept: 0

#performance:
#  read_timeout: 10s
#  write_timeout: 10s
#  memory_budget: 0
#  max_request_size: 1048576
#  max_key_size: 4096
#  max_connections: 10000
#  enable_rate_limit: false
#  rate_limit: 1000

#backup:                           # if to is set, the server takes backups; see docs/backup.md
#  to: ""                          # an existing folder, or s3://bucket/prefix
#  every: 24h0m0s
#  keep: 7                         # the number of newest backups to keep
#  keep_days: 30                   # the number of days whose last backup is kept as well
#  continuous: false               # also stores every change; see docs/continuous-backup.md
#  continuous_window: 168h0m0s     # for how long any moment can be restored
#  recipients: ""                  # public age keys that encrypt the backups
#  s3_endpoint: ""                 # the URL of S3-compatible storage that is not Amazon's
#  s3_region: ""
#  s3_virtual_hosted: false
#  s3_access_key_id: ""            # credentials that only backups use; if empty, those of the AWS tools
#  s3_secret_access_key: ""
#  s3_session_token: ""

#standby:                          # the other site; see docs/standby.md
#  peer: ""                        # the URLs of its nodes
#  token: ""                       # the secret of both sites
#  follow_when_empty: false
#  api_key: ""                     # in place of the token, that of an admin of the primary
#  ca_file: ""
#  cert_file: ""
#  key_file: ""
#  from: ""                        # its continuous backup: a folder, or s3://bucket/prefix
#  identity_file: ""               # the age secret key of that backup
#  s3_endpoint: ""
#  s3_region: ""
#  s3_virtual_hosted: false
