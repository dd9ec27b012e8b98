package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.LogSettings;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.time.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates etcd's flags into RaftKV's settings. Used once. */
final class EtcdTranslation {
  private static final String ADVERTISE = "initial-advertise-peer-urls";
  private static final long QUOTA_BYTES_MAX = 1L << 50;

  private final EtcdFlags flags;
  private final String nodeId;
  private final FlagSettings settings;
  private final EtcdTlsTranslation tls;

  EtcdTranslation(EtcdFlags flags) {
    this(flags, Cluster.nodeIdOf(flags.text("name", "default")));
  }

  EtcdTranslation(EtcdFlags flags, String nodeId) {
    this.nodeId = nodeId;
    this.flags = flags;
    settings = new FlagSettings(flags);
    tls = new EtcdTlsTranslation(flags, settings);
  }

  /** Returns the configuration. Variables of RaftKV set what no flag of etcd has set. */
  Configuration translate(Map<String, String> environment) throws ConfigException {
    UnsupportedFlags.check(flags);
    settings.imply(Settings.RAFT_ENABLED, true);
    settings.imply(MemberSettings.STOP_WHEN_REMOVED, true);
    settings.imply(TlsSettings.START_IF_INVALID, true);
    settings.imply(Settings.ENABLE_HTTP, false);
    settings.imply(Settings.ENABLE_GRPC, false);
    member();
    clients();
    http();
    grpc();
    tls.peers();
    limits();
    logins();
    compaction();
    LeaseCheckpointFlags.translate(flags, settings);
    log();
    return settings.merge(environment);
  }

  private void member() throws ConfigException {
    settings.copy("name", EtcdSettings.NAME);
    settings.set("name", Settings.NODE_ID, nodeId);
    settings.set(
        "data-dir",
        Settings.DATA_DIR,
        flags.text("data-dir", flags.text("name", "default") + ".etcd"));
    if (flags.has("wal-dir")) {
      settings.set("wal-dir", Settings.RAFT_DIR, flags.text("wal-dir", "") + "/raft");
    }
    Map<String, String> members = initialMembers();
    settings.set(ADVERTISE, Settings.RAFT_ADDR, peerAddress(members));
    settings.copy(ADVERTISE, EtcdSettings.ADVERTISE_PEER_URLS);
    settings.set(
        "initial-cluster-token",
        MemberSettings.CLUSTER_NAME,
        flags.text("initial-cluster-token", "etcd-cluster"));
    String state = flags.text("initial-cluster-state", "new");
    if (state.equals("existing")) {
      settings.set("initial-cluster-state", MemberSettings.AWAIT_ADMISSION, true);
    } else if (!state.equals("new")) {
      throw flags.error("initial-cluster-state", "it must be new or existing");
    } else if (Discovery.replacesList(flags)) {
      settings.imply(Settings.BOOTSTRAP, false); // only a node with data starts without the list
    } else if (Set.of(nodeId).containsAll(members.keySet())) {
      // With a random id, a first member that loses its disk cannot pass for the grown cluster.
      settings.set("initial-cluster", Settings.BOOTSTRAP, true);
    } else {
      settings.set(
          "initial-cluster",
          Settings.INITIAL_CLUSTER,
          members.entrySet().stream()
              .map(member -> member.getKey() + "=" + member.getValue())
              .collect(Collectors.joining(",")));
    }
  }

  /** Returns the address at which peers call this node. */
  private String peerAddress(Map<String, String> members) throws ConfigException {
    String flag = flags.has(ADVERTISE) ? ADVERTISE : "listen-peer-urls";
    List<String> own = settings.addresses(flag).stream().map(PeerAddress::callable).toList();
    String listed = members.get(nodeId);
    String address =
        listed != null
                && (own.contains(listed)
                    || !flags.has(ADVERTISE)
                    || (members.size() > 1 && SrvRecords.isAmong(listed, own)))
            ? listed
            : own.getFirst();
    if (address.endsWith(":0")) {
      flags.warn(flag, "with port 0, no other member can call this one");
    }
    return address.replaceFirst(":0$", ":2380"); // the port that etcd lists by default
  }

  /** Returns the first address of each initial member, by name. */
  private Map<String, String> initialMembers() throws ConfigException {
    Map<String, String> members = new TreeMap<>();
    for (String member : flags.list("initial-cluster", "")) {
      String[] parts = member.split("=", 2);
      if (parts.length < 2) {
        throw flags.error("initial-cluster", "each member must have the form NAME=URL");
      }
      members.putIfAbsent(
          Cluster.nodeIdOf(parts[0]),
          PeerAddress.callable(settings.address("initial-cluster", parts[1])));
    }
    return members;
  }

  private void clients() throws ConfigException {
    List<String> urls = new ArrayList<>(flags.list("listen-client-urls", "http://localhost:2379"));
    settings.set("listen-client-urls", EtcdSettings.LISTEN_URLS, String.join(",", urls));
    settings.copy("advertise-client-urls", EtcdSettings.ADVERTISE_URLS);
    settings.copy("listen-metrics-urls", EtcdSettings.METRICS_URLS);
    settings.copy("listen-client-http-urls", EtcdSettings.HTTP_URLS);
    urls.addAll(flags.list("listen-client-http-urls", ""));
    urls.addAll(flags.list("listen-metrics-urls", ""));
    if (urls.stream().anyMatch(url -> url.matches("(https|unixs):.*"))) {
      tls.clients();
    } else if (flags.has("listen-client-urls")) {
      settings.imply(Settings.TLS_ENABLED, false);
    }
  }

  private void http() throws ConfigException {
    if (flags.has("enable-grpc-gateway")) {
      settings.set("enable-grpc-gateway", EtcdSettings.GATEWAY, flags.isOn("enable-grpc-gateway"));
    }
    settings.set(
        "host-whitelist",
        EtcdSettings.ALLOWED_HOSTS,
        String.join(",", flags.list("host-whitelist", "*")));
    List<String> origins = new ArrayList<>(flags.list("cors", ""));
    // Templates repeat etcd's default, with which any web page could write.
    if (origins.removeIf("*"::equals)) {
      flags.warn("cors", "* has no effect; name the origins, or set RAFTKV_ETCD__CORS_ORIGINS=*");
    }
    if (!origins.isEmpty()) {
      settings.set("cors", EtcdSettings.CORS_ORIGINS, String.join(",", origins));
    }
  }

  private void grpc() throws ConfigException {
    settings.copyAtMost(
        "max-concurrent-streams", EtcdSettings.MAX_STREAMS, EtcdSettings.STREAMS_MAX);
    settings.copyDuration("grpc-keepalive-min-time", EtcdSettings.KEEPALIVE_MIN_TIME);
    settings.copyDuration("grpc-keepalive-interval", EtcdSettings.KEEPALIVE_INTERVAL);
    settings.copyDuration("grpc-keepalive-timeout", EtcdSettings.KEEPALIVE_TIMEOUT);
    for (String flag : List.of("grpc-keepalive-interval", "grpc-keepalive-timeout")) {
      if (flags.has(flag) && !flags.duration(flag).isPositive()) { // etcd then has gRPC's default
        settings.set(flag, EtcdSettings.KEEPALIVE_INTERVAL, "2h");
      }
    }
  }

  private void limits() throws ConfigException {
    if (flags.number("quota-backend-bytes") < 0) { // no quota
      settings.set("quota-backend-bytes", Settings.DISK_QUOTA_BYTES, QUOTA_BYTES_MAX);
    } else {
      settings.copyAtMost("quota-backend-bytes", Settings.DISK_QUOTA_BYTES, QUOTA_BYTES_MAX);
    }
    settings.copyAtMost(
        "max-request-bytes", EtcdSettings.MAX_REQUEST_BYTES, EtcdSettings.REQUEST_BYTES_MAX);
    settings.copyAtMost("max-txn-ops", EtcdSettings.MAX_TXN_OPS, EtcdSettings.TXN_OPS_MAX);
    settings.copyNumber("snapshot-count", Settings.SNAPSHOT_EVERY, "");
    if (flags.has("max-learners") && flags.number("max-learners") <= 0) {
      settings.set("max-learners", EtcdSettings.MAX_LEARNERS, 0);
    } else {
      settings.copyAtMost("max-learners", EtcdSettings.MAX_LEARNERS, EtcdSettings.LEARNERS_MAX);
    }
    String strict = "strict-reconfig-check";
    settings.set(strict, EtcdSettings.STRICT_RECONFIG, !flags.has(strict) || flags.isOn(strict));
    settings.copyNumber("election-timeout", Settings.HEARTBEAT_TIMEOUT, "ms");
    settings.copyDuration("watch-progress-notify-interval", EtcdSettings.PROGRESS_INTERVAL);
  }

  private void logins() throws ConfigException {
    long cost = flags.number("bcrypt-cost");
    if (cost >= 4 && cost <= 31) {
      settings.set("bcrypt-cost", Settings.BCRYPT_COST, cost);
    } else if (flags.has("bcrypt-cost")) {
      flags.warn("bcrypt-cost", "it is not between 4 and 31, so the default applies");
    }
    settings.setDuration(
        "auth-token-ttl",
        Settings.TOKEN_EXPIRY,
        Duration.ofSeconds(flags.number("auth-token-ttl")));
    settings.set(
        "auth-token", EtcdSettings.RENEW_TOKENS, !flags.peek("auth-token").startsWith("jwt"));
    boolean onlyVerifies =
        flags.peek("auth-token").startsWith("jwt")
            && !flags.peek("auth-token").contains("priv-key=");
    for (String option : flags.list("auth-token", "")) {
      if (option.startsWith("ttl=")) {
        settings.setDuration(
            "auth-token",
            Settings.TOKEN_EXPIRY,
            GoDuration.parse(option.substring("ttl=".length()))
                .orElseThrow(
                    () -> flags.error("auth-token", "ttl must be a duration, such as 5m")));
      } else if (onlyVerifies && option.startsWith("pub-key=")) {
        settings.set(
            "auth-token", EtcdSettings.TOKEN_KEY_FILE, option.substring("pub-key=".length()));
      } else if (onlyVerifies && option.startsWith("sign-method=")) {
        settings.set(
            "auth-token", EtcdSettings.TOKEN_ALGORITHM, option.substring("sign-method=".length()));
      }
    }
  }

  private void compaction() throws ConfigException {
    String flag = "auto-compaction-retention";
    String kept = flags.text(flag, "0");
    switch (flags.text("auto-compaction-mode", "periodic")) {
      case "periodic" ->
          settings.set(flag, Settings.HISTORY_RETENTION, kept.matches("\\d+") ? kept + "h" : kept);
      case "revision" -> {
        settings.set(flag, Settings.HISTORY_RETENTION, "0s");
        if (kept.matches(".*[hms]") && !flags.duration(flag).isNegative()) {
          flags.warn(flag, "a duration has no effect in the mode revision");
        } else {
          settings.copyNumber(flag, Settings.HISTORY_REVISIONS, "");
        }
      }
      default -> throw flags.error("auto-compaction-mode", "it must be periodic or revision");
    }
  }

  private void log() throws ConfigException {
    settings.set(
        "log-level",
        Settings.LOG_LEVEL,
        flags
            .text("log-level", flags.isOn("debug") ? "debug" : "info")
            .replaceFirst("(?i)^(d?panic|fatal)$", "error")
            .replaceFirst("(?i)^warning$", "warn"));
    settings.set(
        "log-format",
        Settings.LOG_FORMAT,
        flags.text("log-format", "json").replace("console", "text"));
    settings.set(
        "log-outputs",
        LogSettings.OUTPUTS,
        flags.list("log-outputs", "default").stream()
            .map(output -> output.matches("default|systemd/journal") ? "stderr" : output)
            .collect(Collectors.joining(",")));
    if (flags.isOn("enable-log-rotation")) {
      long megabytes = rotation("maxsize");
      settings.set(
          "enable-log-rotation", LogSettings.FILE_BYTES, (megabytes == 0 ? 100 : megabytes) << 20);
      settings.set("enable-log-rotation", LogSettings.FILES_KEPT, rotation("maxbackups"));
      if (rotation("maxage") > 0 && rotation("maxbackups") == 0) {
        flags.warn(
            "log-rotation-config-json",
            "files are not removed by their age; set maxbackups as well");
      }
    }
  }

  /** Returns a number of the rotation's settings; 0 if it is missing. */
  private long rotation(String key) {
    Matcher number =
        Pattern.compile("(?i)\"" + key + "\"\\s*:\\s*(\\d{1,9})")
            .matcher(flags.text("log-rotation-config-json", ""));
    return number.find() ? Long.parseLong(number.group(1)) : 0;
  }
}
