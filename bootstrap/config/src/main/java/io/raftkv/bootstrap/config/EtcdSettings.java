package io.raftkv.bootstrap.config;

import io.raftkv.application.api.admin.Cluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The settings of a node that takes etcd's place: its ports, and the size of requests. */
public final class EtcdSettings {
  static final SettingTable TABLE = new SettingTable();

  private static final long REQUEST_BYTES_DEFAULT = 3 << 19;

  /** A request must fit into a log entry of 16 MiB, where its encoding may be longer. */
  private static final long REQUEST_BYTES_MAX = 10 << 20;

  public static final Setting<Boolean> ENABLE_HTTP =
      TABLE.plain(
          "server.enable_http",
          SettingType.BOOL,
          "true",
          "serve the HTTP API, with the console and RaftKV's own metrics");

  public static final Setting<List<ListenUrl>> LISTEN_URLS =
      TABLE.plain(
          "etcd.listen_urls",
          ListenUrl.LIST,
          "",
          "the URLs for clients of etcd, in place of etcd.addr; https:// needs tls.enabled, and"
              + " http:// never asks for a certificate");

  public static final Setting<List<ListenUrl>> METRICS_URLS =
      TABLE.plain(
          "etcd.metrics_urls",
          ListenUrl.LIST,
          "",
          "further URLs that serve only etcd's /metrics, /health, /livez and /readyz");

  public static final Setting<Long> MAX_REQUEST_BYTES =
      TABLE.plain(
          "etcd.max_request_bytes",
          SettingType.number("bytes", 1, REQUEST_BYTES_MAX),
          Long.toString(REQUEST_BYTES_DEFAULT),
          "the largest write of a client of etcd, in bytes; the same on all nodes");

  public static final Setting<List<ListenUrl>> ADVERTISE_URLS =
      TABLE.plain(
          "etcd.advertise_urls",
          ListenUrl.LIST,
          "",
          "this node's URLs for clients in etcd's list of members; if empty, the first "
              + "one that it listens on");
  public static final Setting<List<ListenUrl>> ADVERTISE_PEER_URLS =
      TABLE.plain(
          "etcd.advertise_peer_urls",
          ListenUrl.LIST,
          "",
          "this node's peer URLs in that list, with raft.raft_addr among them; if empty, "
              + "only that");
  public static final Setting<Long> MAX_TXN_OPS =
      TABLE.plain(
          "etcd.max_txn_ops",
          SettingType.number("operations", 1, 1_000_000),
          "128",
          "the most comparisons, or operations of one branch, in a transaction");
  public static final Setting<Long> MAX_LEARNERS =
      TABLE.plain(
          "etcd.max_learners",
          SettingType.number("learners", 0, 1_000),
          "1",
          "the number of learners from which etcd's API adds no more");
  public static final Setting<Duration> PROGRESS_INTERVAL =
      TABLE.plain(
          "etcd.progress_interval",
          SettingType.POSITIVE_DURATION,
          "5s",
          "how often an idle watch that asks for it is told the revision");
  public static final Setting<Boolean> CERTIFICATE_LOGINS =
      TABLE.plain(
          "etcd.certificate_logins",
          SettingType.BOOL,
          "true",
          "whether the common name in a client's certificate logs that user in on these ports");
  public static final Setting<Optional<Path>> TOKEN_KEY_FILE =
      TABLE.plain(
          "etcd.token_key_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the public key or certificate of another issuer whose tokens these ports accept");
  public static final Setting<String> TOKEN_ALGORITHM =
      TABLE.plain(
          "etcd.token_algorithm",
          SettingType.oneOf(
              "rs256", "rs384", "rs512", "ps256", "ps384", "ps512", "es256", "es384", "es512"),
          "rs256",
          "the algorithm of that issuer's signatures");
  public static final Setting<Boolean> STRICT_RECONFIG =
      TABLE.plain(
          "etcd.strict_reconfig_check",
          SettingType.BOOL,
          "false",
          "whether etcd's API changes members only while enough of them are steadily connected");
  public static final Setting<Boolean> RENEW_TOKENS =
      TABLE.plain(
          "etcd.renew_tokens",
          SettingType.BOOL,
          "true",
          "whether a token from a login on these ports lasts as long as it is used there");

  public static final Setting<String> NAME =
      TABLE.plain(
          "etcd.name",
          SettingType.TEXT,
          "",
          "a name in etcd's list of members that is no valid raft.node_id; bin/etcd derives"
              + " the id from it");

  private EtcdSettings() {}

  /** Returns the URLs for clients of etcd, from either setting; none if they are not served. */
  public static List<ListenUrl> clientUrls(Configuration configuration) {
    List<ListenUrl> urls = configuration.value(LISTEN_URLS);
    if (!urls.isEmpty()) {
      return urls;
    }
    return configuration.value(Settings.ETCD_ADDR).stream()
        .map(address -> new ListenUrl(configuration.value(Settings.TLS_ENABLED), address))
        .toList();
  }

  /**
   * Returns this node's URLs for clients in the list of members; none if the caller's scheme
   * counts.
   *
   * @param reached the address at which clients reach the first port
   */
  public static List<String> advertisedUrls(Configuration configuration, String reached) {
    List<ListenUrl> given = configuration.value(ADVERTISE_URLS);
    return given.isEmpty()
        ? configuration.value(LISTEN_URLS).stream()
            .limit(1)
            .map(first -> (first.hasTls() ? "https://" : "http://") + reached)
            .toList()
        : given.stream().map(ListenUrl::toString).toList();
  }

  /** Returns this node's peer URLs in the list of members. */
  public static List<String> peerUrls(Configuration configuration) {
    List<ListenUrl> given = configuration.value(ADVERTISE_PEER_URLS);
    ListenUrl own =
        new ListenUrl(
            TlsSettings.securesPeers(configuration), configuration.value(Settings.RAFT_ADDR));
    return (given.isEmpty() ? List.of(own) : given).stream().map(ListenUrl::toString).toList();
  }

  /** Returns whether the node serves clients of etcd. */
  public static boolean isEnabled(Configuration configuration) {
    return !clientUrls(configuration).isEmpty();
  }

  /**
   * Returns the size of the requests for which the node plans its memory and its log entries. The
   * limit for clients of etcd counts only if it was raised, also on a node that serves none.
   */
  public static long plannedRequestBytes(Configuration configuration) {
    long own = configuration.value(Settings.MAX_REQUEST_SIZE);
    long etcd = configuration.value(MAX_REQUEST_BYTES);
    return etcd > REQUEST_BYTES_DEFAULT ? Math.max(own, etcd) : own;
  }

  static void check(Configuration configuration) throws ConfigException {
    String name = configuration.value(NAME);
    if (!name.isEmpty() && !Cluster.nodeIdOf(name).equals(configuration.value(Settings.NODE_ID))) {
      throw configuration.error(NAME, "raft.node_id must then be " + Cluster.nodeIdOf(name));
    }
    for (Setting<List<ListenUrl>> urls : List.of(LISTEN_URLS, METRICS_URLS)) {
      if (configuration.value(urls).stream().anyMatch(ListenUrl::hasTls)
          && !configuration.value(Settings.TLS_ENABLED)) {
        throw configuration.error(urls, "https:// needs a certificate; set tls.enabled as well");
      }
    }
    if (isEnabled(configuration)) {
      return;
    }
    if (!configuration.value(METRICS_URLS).isEmpty()) {
      throw configuration.error(METRICS_URLS, "etcd's API is off; set etcd.listen_urls as well");
    }
    if (!configuration.value(ENABLE_HTTP) && !configuration.value(Settings.ENABLE_GRPC)) {
      throw configuration.error(
          ENABLE_HTTP,
          "no client could reach the node; set server.enable_grpc or etcd.listen_urls");
    }
  }
}
