package io.raftkv.bootstrap.etcd;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.LogSettings;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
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
  private static final String HTTPS = "https://";

  private final EtcdFlags flags;
  private final FlagSettings settings;
  private final EtcdTlsTranslation tls;

  EtcdTranslation(EtcdFlags flags) {
    this.flags = flags;
    settings = new FlagSettings(flags);
    tls = new EtcdTlsTranslation(flags, settings);
  }

  /** Returns the configuration. Variables of RaftKV set what no flag of etcd has set. */
  Configuration translate(Map<String, String> environment) throws ConfigException {
    UnsupportedFlags.check(flags);
    settings.imply(Settings.RAFT_ENABLED, true);
    settings.imply(MemberSettings.STOP_WHEN_REMOVED, true);
    settings.imply(EtcdSettings.ENABLE_HTTP, false);
    settings.imply(Settings.ENABLE_GRPC, false);
    member();
    clients();
    tls.peers();
    limits();
    compaction();
    log();
    return settings.merge(environment);
  }

  private void member() throws ConfigException {
    String name = Cluster.nodeIdOf(flags.text("name", "default"));
    settings.copy("name", EtcdSettings.NAME);
    settings.set("name", Settings.NODE_ID, name);
    settings.set(
        "data-dir",
        Settings.DATA_DIR,
        flags.text("data-dir", flags.text("name", "default") + ".etcd"));
    if (flags.has("wal-dir")) {
      settings.set("wal-dir", Settings.RAFT_DIR, flags.text("wal-dir", "") + "/raft");
    }
    String advertise = "initial-advertise-peer-urls";
    List<String> own =
        settings.addresses(flags.has(advertise) ? advertise : "listen-peer-urls").stream()
            .map(PeerAddress::callable)
            .toList();
    Map<String, String> members = initialMembers();
    String listed = members.get(name);
    settings.set(
        advertise,
        Settings.RAFT_ADDR,
        listed != null && (own.contains(listed) || !flags.has(advertise))
            ? listed
            : own.getFirst());
    settings.copy(advertise, EtcdSettings.ADVERTISE_PEER_URLS);
    settings.set(
        "initial-cluster-token",
        MemberSettings.CLUSTER_NAME,
        flags.text("initial-cluster-token", "etcd-cluster"));
    String state = flags.text("initial-cluster-state", "new");
    if (state.equals("existing")) {
      settings.set("initial-cluster-state", MemberSettings.AWAIT_ADMISSION, true);
    } else if (!state.equals("new")) {
      throw flags.error("initial-cluster-state", "it must be new or existing");
    } else if (Set.of(name).containsAll(members.keySet())) {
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
    urls.addAll(flags.list("listen-client-http-urls", ""));
    settings.set("listen-client-urls", EtcdSettings.LISTEN_URLS, String.join(",", urls));
    settings.copy("advertise-client-urls", EtcdSettings.ADVERTISE_URLS);
    settings.copy("listen-metrics-urls", EtcdSettings.METRICS_URLS);
    urls.addAll(flags.list("listen-metrics-urls", ""));
    if (urls.stream().anyMatch(url -> url.startsWith(HTTPS))) {
      tls.clients();
    } else if (flags.has("listen-client-urls")) {
      settings.imply(Settings.TLS_ENABLED, false);
    }
  }

  private void limits() throws ConfigException {
    if (flags.number("quota-backend-bytes") < 0) { // no quota
      settings.set("quota-backend-bytes", Settings.DISK_QUOTA_BYTES, 1L << 50);
    } else {
      settings.copyNumber("quota-backend-bytes", Settings.DISK_QUOTA_BYTES, "");
    }
    settings.copyNumber("max-request-bytes", EtcdSettings.MAX_REQUEST_BYTES, "");
    settings.copyNumber("max-txn-ops", EtcdSettings.MAX_TXN_OPS, "");
    settings.copyNumber("snapshot-count", Settings.SNAPSHOT_EVERY, "");
    settings.copy("max-learners", EtcdSettings.MAX_LEARNERS);
    String strict = "strict-reconfig-check";
    settings.set(strict, EtcdSettings.STRICT_RECONFIG, !flags.has(strict) || flags.isOn(strict));
    settings.copyNumber("election-timeout", Settings.HEARTBEAT_TIMEOUT, "ms");
    settings.copyNumber("auth-token-ttl", Settings.TOKEN_EXPIRY, "s");
    settings.set(
        "auth-token", EtcdSettings.RENEW_TOKENS, !flags.peek("auth-token").startsWith("jwt"));
    boolean onlyVerifies =
        flags.peek("auth-token").startsWith("jwt")
            && !flags.peek("auth-token").contains("priv-key=");
    for (String option : flags.list("auth-token", "")) {
      if (option.startsWith("ttl=")) {
        settings.set("auth-token", Settings.TOKEN_EXPIRY, option.substring("ttl=".length()));
      } else if (onlyVerifies && option.startsWith("pub-key=")) {
        settings.set(
            "auth-token", EtcdSettings.TOKEN_KEY_FILE, option.substring("pub-key=".length()));
      } else if (onlyVerifies && option.startsWith("sign-method=")) {
        settings.set(
            "auth-token", EtcdSettings.TOKEN_ALGORITHM, option.substring("sign-method=".length()));
      }
    }
    String progress = "watch-progress-notify-interval";
    if (flags.peek(progress).matches("\\d+")) { // as a file has it
      settings.copyNumber(progress, EtcdSettings.PROGRESS_INTERVAL, "ns");
    } else if (!flags.peek(progress).equals("0s")) {
      settings.copy(progress, EtcdSettings.PROGRESS_INTERVAL);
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
        settings.copyNumber(flag, Settings.HISTORY_REVISIONS, "");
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
            .replaceFirst("^(d?panic|fatal)$", "error"));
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
        throw flags.error(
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
