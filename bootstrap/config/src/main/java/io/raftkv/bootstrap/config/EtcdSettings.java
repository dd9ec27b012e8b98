package io.raftkv.bootstrap.config;

import io.raftkv.application.syntax.PeerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of a node that takes etcd's place: its ports, and the size of requests. */
public final class EtcdSettings {
  static final SettingTable TABLE = new SettingTable();

  private static final long REQUEST_BYTES_DEFAULT = 3 << 19;

  /** A request must fit into a log entry of 16 MiB, where its encoding may be longer. */
  public static final long REQUEST_BYTES_MAX = 10 << 20;

  public static final long STREAMS_MAX = 20_000;
  public static final long TXN_OPS_MAX = 1_000_000;
  public static final long LEARNERS_MAX = 1_000;

  public static final Setting<List<ListenUrl>> LISTEN_URLS =
      TABLE.own(
          "etcd.listen_urls",
          ListenUrl.LIST,
          "",
          "the URLs for clients of etcd, in place of etcd.addr; https:// needs tls.enabled, and"
              + " http:// never asks for a certificate; unix:// and unixs:// name sockets");

  public static final Setting<List<ListenUrl>> METRICS_URLS =
      TABLE.own(
          "etcd.metrics_urls",
          ListenUrl.LIST,
          "",
          "further URLs that serve only etcd's /metrics, /health, /livez and /readyz");

  public static final Setting<List<ListenUrl>> HTTP_URLS =
      TABLE.own(
          "etcd.http_urls",
          ListenUrl.LIST,
          "",
          "URLs for HTTP alone; etcd.listen_urls then serve only gRPC");
  public static final Setting<Boolean> GATEWAY =
      TABLE.own(
          "etcd.gateway", SettingType.BOOL, "true", "also serve etcd's API as JSON over HTTP");
  public static final Setting<List<String>> CORS_ORIGINS =
      TABLE.own(
          "etcd.cors_origins",
          EdgeTypes.TEXTS,
          "",
          "origins whose scripts may call these ports; * allows all");
  public static final Setting<List<String>> ALLOWED_HOSTS =
      TABLE.own(
          "etcd.allowed_hosts",
          EdgeTypes.TEXTS,
          "*",
          "the host names that HTTP requests without TLS may use");
  public static final Setting<Long> MAX_STREAMS =
      TABLE.own(
          "etcd.max_streams",
          SettingType.number("calls", 1, STREAMS_MAX),
          "20000",
          "the most concurrent calls of one gRPC connection");
  public static final Setting<Duration> KEEPALIVE_MIN_TIME =
      TABLE.own(
          "etcd.keepalive_min_time",
          SettingType.POSITIVE_DURATION,
          "5s",
          "a client that pings more often is disconnected");
  public static final Setting<Duration> KEEPALIVE_INTERVAL =
      TABLE.own(
          "etcd.keepalive_interval",
          SettingType.POSITIVE_DURATION,
          "30s",
          "the idle time after which a client is pinged");
  public static final Setting<Duration> KEEPALIVE_TIMEOUT =
      TABLE.own(
          "etcd.keepalive_timeout",
          SettingType.POSITIVE_DURATION,
          "20s",
          "how long a client may take to answer a ping");
  public static final Setting<Long> MAX_REQUEST_BYTES =
      TABLE.shared(
          "etcd.max_request_bytes",
          SettingType.size(1, REQUEST_BYTES_MAX),
          Long.toString(REQUEST_BYTES_DEFAULT),
          "the largest write of a client of etcd, in bytes; the same on all nodes");

  public static final Setting<List<ListenUrl>> ADVERTISE_URLS =
      TABLE.own(
          "etcd.advertise_urls",
          ListenUrl.LIST,
          "",
          "this node's URLs for clients in etcd's list of members; if empty, the first "
              + "one that it listens on");
  public static final Setting<List<ListenUrl>> ADVERTISE_PEER_URLS =
      TABLE.own(
          "etcd.advertise_peer_urls",
          ListenUrl.LIST,
          "",
          "this node's peer URLs in that list, with raft.raft_addr among them; if empty, "
              + "only that");
  public static final Setting<Long> MAX_TXN_OPS =
      TABLE.shared(
          "etcd.max_txn_ops",
          SettingType.number("operations", 1, TXN_OPS_MAX),
          "128",
          "the most comparisons, or operations of one branch, in a transaction");
  public static final Setting<Long> MAX_LEARNERS =
      TABLE.shared(
          "etcd.max_learners",
          SettingType.number("learners", 0, LEARNERS_MAX),
          "1",
          "the number of learners from which etcd's API adds no more");
  public static final Setting<Duration> PROGRESS_INTERVAL =
      TABLE.own(
          "etcd.progress_interval",
          SettingType.POSITIVE_DURATION,
          "5s",
          "how often an idle watch that asks for it is told the revision");
  public static final Setting<Boolean> CERTIFICATE_LOGINS =
      TABLE.shared(
          "etcd.certificate_logins",
          SettingType.BOOL,
          "true",
          "whether the common name in a client's certificate logs that user in on these ports");
  public static final Setting<Optional<Path>> TOKEN_KEY_FILE =
      TABLE.allOrNone(
          "etcd.token_key_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the public key or certificate of another issuer whose tokens these ports accept");
  public static final Setting<String> TOKEN_ALGORITHM =
      TABLE.shared(
          "etcd.token_algorithm",
          SettingType.oneOf(
              "rs256", "rs384", "rs512", "ps256", "ps384", "ps512", "es256", "es384", "es512"),
          "rs256",
          "the algorithm of that issuer's signatures");
  public static final Setting<Boolean> STRICT_RECONFIG =
      TABLE.shared(
          "etcd.strict_reconfig_check",
          SettingType.BOOL,
          "false",
          "whether etcd's API changes members only while enough of them are steadily connected");
  public static final Setting<Boolean> RENEW_TOKENS =
      TABLE.shared(
          "etcd.renew_tokens",
          SettingType.BOOL,
          "true",
          "whether a token from a login on these ports lasts as long as it is used there");

  public static final Setting<String> NAME =
      TABLE.own(
          "etcd.name",
          SettingType.TEXT,
          "",
          "this node's name in etcd's list of members; if empty, raft.node_id");

  private EtcdSettings() {}

  /** Returns the URLs for clients of etcd, those of TCP first; none if they are not served. */
  public static List<ListenUrl> clientUrls(Configuration configuration) {
    List<ListenUrl> urls = configuration.value(LISTEN_URLS);
    if (!urls.isEmpty()) {
      return Stream.concat(urls.stream(), configuration.value(HTTP_URLS).stream())
          .sorted(Comparator.comparing(ListenUrl::isUnix))
          .toList();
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
            .map(
                first ->
                    first.isUnix()
                        ? first.toString()
                        : (first.hasTls() ? "https://" : "http://") + reached)
            .toList()
        : given.stream().map(ListenUrl::toString).toList();
  }

  /** Returns this node's peer URLs in the list of members. */
  public static List<String> peerUrls(Configuration configuration) {
    List<ListenUrl> given = configuration.value(ADVERTISE_PEER_URLS);
    ListenUrl own =
        new ListenUrl(
            TlsSettings.requiresPeerTls(configuration), configuration.value(Settings.RAFT_ADDR));
    return (given.isEmpty() ? List.of(own) : given)
        .stream().map(ListenUrl::toString).map(PeerSocket::decode).toList();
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

    List<ListenUrl> grpc =
        configuration.value(LISTEN_URLS).stream().map(url -> url.withTls(false)).toList();
    for (ListenUrl url : configuration.value(HTTP_URLS)) {
      boolean isFixed = url.isUnix() || url.address().port() != 0;
      if (grpc.isEmpty() || (isFixed && grpc.contains(url.withTls(false)))) {
        throw configuration.error(HTTP_URLS, "gRPC needs other addresses in etcd.listen_urls");
      }
    }
    for (Setting<List<ListenUrl>> urls : List.of(LISTEN_URLS, HTTP_URLS, METRICS_URLS)) {
      if (configuration.value(urls).stream().anyMatch(ListenUrl::hasTls)
          && !configuration.value(Settings.TLS_ENABLED)) {
        throw configuration.error(urls, "https:// needs a certificate; set tls.enabled as well");
      }
    }
    if (!isEnabled(configuration) && !configuration.value(METRICS_URLS).isEmpty()) {
      throw configuration.error(METRICS_URLS, "etcd's API is off; set etcd.listen_urls as well");
    }
  }

  /** Refuses settings with which a node has no port for clients. */
  static void requireClientPort(Configuration configuration) throws ConfigException {
    if (!isEnabled(configuration)
        && !configuration.value(Settings.ENABLE_HTTP)
        && !configuration.value(Settings.ENABLE_GRPC)) {
      throw configuration.error(
          Settings.ENABLE_HTTP,
          "no client could reach the node; set server.enable_grpc or etcd.listen_urls");
    }
  }
}
