package io.raftkv.bootstrap.config;

import io.raftkv.adapters.http.options.CorsOrigins;
import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.bootstrap.access.BucketRateLimiter;
import io.raftkv.bootstrap.config.Setting.Scope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of a server, except those with classes of their own: see {@link #all}. */
public final class Settings {
  private static final SettingTable TABLE = new SettingTable();

  public static final Setting<HostPort> HTTP_ADDR =
      TABLE.own(
          "server.http_addr",
          SettingType.ADDRESS,
          ":8080",
          "the address for HTTP; without a host, all interfaces");

  public static final Setting<HostPort> GRPC_ADDR =
      TABLE.own(
          "server.grpc_addr",
          SettingType.ADDRESS,
          ":9090",
          "the address for gRPC; without a host, all interfaces");

  public static final Setting<Boolean> ENABLE_GRPC =
      TABLE.own("server.enable_grpc", SettingType.BOOL, "true", "serve gRPC");

  public static final Setting<Boolean> ENABLE_HTTP =
      TABLE.own(
          "server.enable_http",
          SettingType.BOOL,
          "true",
          "serve the HTTP API, with the console and RaftKV's own metrics");

  public static final Setting<TrustedProxies> TRUSTED_PROXIES =
      TABLE.own(
          "server.trusted_proxies",
          EdgeTypes.PROXIES,
          "",
          "addresses and CIDR blocks of proxies whose X-Forwarded-For header is trusted");

  public static final Setting<CorsOrigins> CORS_ORIGINS =
      TABLE.own(
          "server.cors_origins",
          EdgeTypes.ORIGINS,
          "",
          "origins whose scripts may call from a browser, such as https://ui.example; * allows"
              + " all");

  public static final Setting<Boolean> WAL_BATCH_ENABLED =
      TABLE.own(
          "wal.batch_enabled",
          SettingType.BOOL,
          "true",
          "let concurrent writes share one sync to disk");

  public static final Setting<Long> WAL_BATCH_SIZE =
      TABLE.own(
          "wal.batch_size",
          SettingType.number("writes", 1, 100_000),
          "100",
          "the largest number of writes in one log entry");

  public static final Setting<Long> WAL_BATCH_BYTES =
      TABLE.own(
          "wal.batch_bytes",
          SettingType.size(1, 64L << 20),
          "1048576",
          "the size up to which writes share one log entry, in bytes, and in a shard at most 512"
              + " KiB; a larger write gets an entry of its own");

  public static final Setting<Duration> WAL_BATCH_WAIT_TIME =
      TABLE.own(
          "wal.batch_wait_time",
          SettingType.DURATION,
          "10ms",
          "how long writes may gather in a batch while the disk is busy");

  public static final Setting<Long> WAL_SEGMENT_SIZE =
      TABLE.own(
          "wal.segment_size",
          SettingType.size(1 << 20, 1 << 30),
          "67108864",
          "the size of a log segment, in bytes; only for a standalone server");

  public static final Setting<Boolean> WAL_COMPACTION_ENABLED =
      TABLE.own(
          "wal.compaction_enabled",
          SettingType.BOOL,
          "true",
          "delete log entries once both stored snapshots hold them; only for a standalone server");

  public static final Setting<Long> WAL_COMPACTION_MARGIN =
      TABLE.own(
          "wal.compaction_margin",
          SettingType.number("entries", 0, Long.MAX_VALUE),
          "100",
          "how many log entries are kept although both stored snapshots hold them; only for a"
              + " standalone server");

  public static final Setting<Boolean> CACHE_ENABLED =
      TABLE.own(
          "cache.enabled",
          SettingType.BOOL,
          "true",
          "cache the results of reads of single keys, except those in shards");

  public static final Setting<Long> CACHE_MAX_SIZE =
      TABLE.own(
          "cache.max_size",
          SettingType.number("entries", 0, Long.MAX_VALUE),
          "10000",
          "the largest number of keys in the cache");

  public static final Setting<Duration> CACHE_TTL =
      TABLE.own(
          "cache.ttl",
          SettingType.DURATION,
          "0s",
          "how long a key stays in the cache; 0 means no limit");

  public static final Setting<Optional<HostPort>> ETCD_ADDR =
      TABLE.own(
          "etcd.addr",
          EdgeTypes.OPTIONAL_ADDRESS,
          "",
          "the address for clients of etcd, such as :2379; if empty, they are not served");

  public static final Setting<Path> DATA_DIR =
      TABLE.own("storage.data_dir", SettingType.PATH, "./data", "the folder for all data");

  public static final Setting<Boolean> SYNC_ON_WRITE =
      TABLE.shared(
          "storage.sync_on_write",
          SettingType.BOOL,
          "true",
          "sync each write to disk before it is acknowledged; with false, a power cut loses"
              + " writes");

  public static final Setting<Duration> LEASE_CHECKPOINT_INTERVAL =
      TABLE.shared(
          "storage.lease_checkpoint_interval",
          SettingType.INTERVAL_OR_NEVER,
          "0s",
          "how often the leader logs the remaining time of a lease that nobody renews,"
              + " so that restarts and new leaders keep it; at least 1s, or 0 for never");

  public static final Setting<Optional<Duration>> HISTORY_RETENTION =
      TABLE.shared(
          "storage.history_retention",
          SettingType.DURATION.orAuto(),
          SettingType.AUTO,
          "the age at which history is compacted; 0 means never; auto means 24h");

  public static final Setting<Optional<Long>> HISTORY_REVISIONS =
      TABLE.shared(
          "storage.history_revisions",
          SettingType.number("revisions", 0, Long.MAX_VALUE).orAuto(),
          SettingType.AUTO,
          "how many past revisions can still be read; auto means no limit");

  public static final Setting<Long> HISTORY_BYTES =
      TABLE.own(
          "storage.history_bytes",
          SettingType.size(0, Long.MAX_VALUE),
          "67108864",
          "the most memory for the history, in bytes; never more than an eighth of the heap,"
              + " besides what the keys leave of theirs; if storage.disk_quota_bytes is a number"
              + " above 0, the default is 256 MiB");

  public static final Setting<Long> QUOTA_BYTES =
      TABLE.shared(
          "storage.quota_bytes",
          SettingType.size(0, Long.MAX_VALUE),
          "0",
          "the most memory for keys and for values in the heap, in bytes, with 140 bytes added for each key; beyond"
              + " it, writes that add data are refused; 0 means as much as the heap allows");

  public static final Setting<Optional<Long>> DISK_QUOTA_BYTES =
      TABLE.shared(
          "storage.disk_quota_bytes",
          SettingType.size(0, 1L << 50).orAuto(),
          SettingType.AUTO,
          "keeps values of 1 KiB and more on disk, and limits all keys and values to so many bytes;"
              + " 0 keeps all values in memory; auto means a quarter of the room on the disk,"
              + " at most 20 GiB; see docs/limits.md#disk");

  public static final Setting<Duration> ERASE_INTERVAL =
      TABLE.shared(
          "storage.erase_interval",
          SettingType.DURATION,
          "168h",
          "how often a node erases the compacted values from its files; 0 means never");

  public static final Setting<Boolean> DEFRAG_KEEPS_HISTORY =
      TABLE.shared(
          "storage.defrag_keeps_history",
          SettingType.BOOL,
          "false",
          "let etcdctl defrag only take a snapshot; otherwise it also erases the compacted history,"
              + " which ends the undo of it");

  public static final Setting<Long> SCRUB_BYTES_PER_SECOND =
      TABLE.own(
          "storage.scrub_bytes_per_second",
          SettingType.size(0, 1L << 40),
          "4194304",
          "how fast a node reads its values on disk to find damage, once a day; 0 means never");

  public static final Setting<Optional<Long>> SNAPSHOT_EVERY =
      TABLE.own(
          "storage.snapshot_every",
          SettingType.number("writes", 1, Long.MAX_VALUE).orAuto(),
          SettingType.AUTO,
          "about how many writes there are between snapshots; auto goes by the size of the log");

  public static final Setting<Boolean> RAFT_ENABLED =
      TABLE.own("raft.enabled", SettingType.BOOL, "false", "run as a node of a cluster");

  public static final Setting<String> NODE_ID =
      TABLE.own(
          "raft.node_id",
          SettingType.NODE_ID,
          "node1",
          "this node's name in the cluster, different on every node");

  public static final Setting<HostPort> RAFT_ADDR =
      TABLE.own(
          "raft.raft_addr",
          SettingType.ADDRESS,
          "localhost:7000",
          "the address at which other nodes reach this one; clients do not use it");

  public static final Setting<Path> RAFT_DIR =
      TABLE.own(
          "raft.raft_dir",
          SettingType.PATH,
          "./data/raft",
          "the folder of the Raft log; if only storage.data_dir is set, the folder raft in it");

  public static final Setting<Boolean> BOOTSTRAP =
      TABLE.own(
          "raft.bootstrap",
          SettingType.BOOL,
          "false",
          "create a new cluster with this node as its first member; ignored once the node has"
              + " data");

  public static final Setting<List<String>> JOIN_ADDR =
      TABLE.own(
          "raft.join_addr",
          SettingType.URLS,
          "",
          "the URL of any member of the cluster to join, or several, asked in turn; raft://HOST:PORT"
              + " names a member's raft.raft_addr; ignored while the node has its data");

  public static final Setting<Map<String, String>> INITIAL_CLUSTER =
      TABLE.own(
          "raft.initial_cluster",
          SettingType.MEMBERS,
          "",
          "all first members of a new cluster, the same list on each of them; start them together");

  public static final Setting<List<String>> CLUSTER_TOKEN =
      TABLE.secret(
          Scope.CLUSTER,
          "raft.cluster_token",
          SettingType.TOKEN.list(),
          "the nodes' secret, from openssl rand -base64 32; it admits new nodes, and secures links"
              + " that have no certificates; of several, the first is proved and all are accepted");

  public static final Setting<Duration> HEARTBEAT_TIMEOUT =
      TABLE.shared(
          "raft.heartbeat_timeout",
          SettingType.POSITIVE_DURATION,
          "1.8s",
          "the shortest time without a heartbeat before a follower calls an election, if the"
              + " leader's port still accepts connections; heartbeats come twice as often, and the"
              + " limits for slow syncs grow with it");

  public static final Setting<Duration> ELECTION_TIMEOUT =
      TABLE.shared(
          "raft.election_timeout",
          SettingType.POSITIVE_DURATION,
          "2.4s",
          "the longest random election timeout; a follower may need two timeouts to notice a silent"
              + " leader; more than raft.heartbeat_timeout");

  public static final Setting<Optional<Boolean>> AUTH_ENABLED =
      TABLE.shared(
          "auth.enabled",
          SettingType.BOOL.orAuto(),
          "auto",
          "true requires credentials from clients; false serves everybody without any; auto serves"
              + " only this machine without any");

  public static final Setting<List<String>> JWT_SECRET =
      TABLE.secret(
          Scope.CLUSTER,
          "auth.jwt_secret",
          SettingType.SECRETS,
          "the secret that signs tokens, the same on all nodes: 32 random bytes or more; of"
              + " several, the first signs and all verify");

  public static final Setting<Duration> TOKEN_EXPIRY =
      TABLE.shared(
          "auth.token_expiry",
          SettingType.POSITIVE_DURATION,
          "1h0m0s",
          "how long a token is valid, in whole seconds");

  public static final Setting<Long> BCRYPT_COST =
      TABLE.shared(
          "auth.bcrypt_cost",
          SettingType.number("cost", 4, 31),
          "10",
          "the cost of new password hashes; each step doubles the time of a login");

  public static final Setting<String> ADMIN_KEY =
      TABLE.secret(
          Scope.NODE,
          "auth.admin_key",
          SettingType.TOKEN,
          "an API key for the user admin, who is created whenever the store has no admin");

  public static final Setting<String> ADMIN_PASSWORD =
      TABLE.secret(
          Scope.NODE,
          "auth.admin_password",
          SettingType.TEXT,
          "the password of the user admin, who is created whenever the store has no admin; see"
              + " also auth.reset_admin");

  public static final Setting<Boolean> RESET_ADMIN =
      TABLE.own(
          "auth.reset_admin",
          SettingType.BOOL,
          "false",
          "at this start, make the user admin an enabled admin with the password"
              + " auth.admin_password");

  public static final Setting<Boolean> TLS_ENABLED =
      TABLE.shared(
          "tls.enabled",
          SettingType.BOOL,
          "false",
          "accept only TLS connections; nodes of a cluster then check each other's certificates");

  public static final Setting<Path> TLS_CERTIFICATE =
      TABLE.own(
          "tls.cert_file",
          SettingType.PATH,
          "certs/server-cert.pem",
          "the server's certificate and any intermediate ones; read again when the file changes");

  public static final Setting<Path> TLS_KEY =
      TABLE.own(
          "tls.key_file",
          SettingType.PATH,
          "certs/server-key.pem",
          "the certificate's private key, unencrypted: PKCS #8, or openssl's older RSA or EC"
              + " format");

  public static final Setting<Path> TLS_CA_FILE =
      TABLE.own(
          "tls.ca_file",
          SettingType.PATH,
          "certs/ca-cert.pem",
          "the authorities that sign the certificates of nodes and clients; used in a cluster, and"
              + " with tls.enable_mtls");

  public static final Setting<Boolean> TLS_CLIENTS =
      TABLE.shared(
          "tls.enable_mtls", SettingType.BOOL, "false", "require a certificate from every client");

  public static final Setting<Boolean> STRICT_TRANSPORT =
      TABLE.own(
          "tls.strict_transport",
          SettingType.BOOL,
          "false",
          "make browsers use only HTTPS for this host, at all of its ports, for a year");

  public static final Setting<String> LOG_LEVEL =
      TABLE.own(
          "observability.log_level",
          SettingType.oneOf("trace", "debug", "info", "warn", "error"),
          "info",
          "the lowest level that is logged");

  public static final Setting<String> LOG_FORMAT =
      TABLE.own(
          "observability.log_format",
          SettingType.oneOf("json", "text"),
          "json",
          "the format of log lines; if it is not set, a terminal gets text");

  public static final Setting<Optional<Path>> AUDIT_FILE =
      TABLE.own(
          "observability.audit_file",
          EdgeTypes.ROLLED_FILE,
          "",
          "the file of the audit log; if empty, audit events go to the server's log");

  public static final Setting<Boolean> METRICS_ENABLED =
      TABLE.own(
          "observability.metrics_enabled", SettingType.BOOL, "true", "serve metrics at /metrics");

  public static final Setting<Optional<Boolean>> METRICS_AUTH =
      TABLE.shared(
          "observability.metrics_auth",
          SettingType.BOOL.orAuto(),
          "auto",
          "with access control, require credentials for /metrics too; auto requires them while some user has a root");

  public static final Setting<Boolean> UI_ENABLED =
      TABLE.own(
          "observability.ui_enabled", SettingType.BOOL, "true", "serve the web console at /ui");

  public static final Setting<Duration> READ_TIMEOUT =
      TABLE.own(
          "performance.read_timeout",
          SettingType.POSITIVE_DURATION,
          "10s",
          "how long a client may take to send a request");

  public static final Setting<Duration> WRITE_TIMEOUT =
      TABLE.own(
          "performance.write_timeout",
          SettingType.POSITIVE_DURATION,
          "10s",
          "how long a response may make no progress, and a write may wait for its outcome");

  public static final Setting<Long> MEMORY_BUDGET =
      TABLE.own(
          "performance.memory_budget",
          SettingType.size(0, Long.MAX_VALUE),
          "0",
          "the part of the heap by which the node sets its limits, in bytes, at least 64 MiB; 0"
              + " means the whole heap");

  public static final Setting<Long> MAX_REQUEST_SIZE =
      TABLE.shared(
          "performance.max_request_size",
          SettingType.size(1, 8 << 20),
          "1048576",
          "the largest body of a request, in bytes");

  public static final Setting<Long> MAX_KEY_SIZE =
      TABLE.shared(
          "performance.max_key_size",
          SettingType.size(1, 65_535),
          "4096",
          "the longest key, in bytes");

  public static final Setting<Long> MAX_CONNECTIONS =
      TABLE.own(
          "performance.max_connections",
          SettingType.number("connections", 1, 1_000_000),
          "10000",
          "the largest number of open connections, for HTTP, gRPC and clients of etcd each");

  public static final Setting<Boolean> ENABLE_RATE_LIMIT =
      TABLE.own(
          "performance.enable_rate_limit",
          SettingType.BOOL,
          "false",
          "refuse a client's requests beyond performance.rate_limit");

  public static final Setting<Long> RATE_LIMIT =
      TABLE.own(
          "performance.rate_limit",
          SettingType.number("requests/s", 1, BucketRateLimiter.RATE_MAX),
          "1000",
          "how many requests each client may send in a second, and at once");

  private Settings() {}

  /** Returns all settings, those of other classes too, in the order of the help. */
  public static List<Setting<?>> all() {
    return SettingTable.merged(
        TABLE,
        EtcdSettings.TABLE,
        ShardSettings.TABLE,
        TransitionSettings.TABLE,
        TlsSettings.TABLE,
        MemberSettings.TABLE,
        LogSettings.TABLE,
        EncryptionSettings.TABLE,
        BackupSettings.TABLE,
        StandbySettings.TABLE);
  }
}
