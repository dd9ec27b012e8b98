package io.raftkv.bootstrap.etcd;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.LogSettings;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.RawSetting;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates etcd's flags into RaftKV's settings. Used once. */
final class EtcdTranslation {
  private static final String PEER_URL = "http://localhost:2380";
  private static final String HTTPS = "https://";

  private final EtcdFlags flags;
  private final List<RawSetting> implied = new ArrayList<>();
  private final List<RawSetting> given = new ArrayList<>();

  EtcdTranslation(EtcdFlags flags) {
    this.flags = flags;
  }

  /** Returns the configuration. Variables of RaftKV set what no flag of etcd has set. */
  Configuration translate(Map<String, String> environment) throws ConfigException {
    UnsupportedFlags.check(flags);
    imply(Settings.RAFT_ENABLED, true);
    imply(MemberSettings.STOP_WHEN_REMOVED, true);
    imply(EtcdSettings.ENABLE_HTTP, false);
    imply(Settings.ENABLE_GRPC, false);
    member();
    clients();
    peers();
    limits();
    compaction();
    log();
    return ConfigSource.merge(implied, environment, given);
  }

  private void imply(Setting<Boolean> setting, boolean value) {
    implied.add(new RawSetting(setting, setting.name(), String.valueOf(value), "as etcd"));
  }

  private void set(String flag, Setting<?> setting, Object value) {
    (flags.has(flag) ? given : implied)
        .add(new RawSetting(setting, setting.name(), value.toString(), flags.origin(flag)));
  }

  private void copy(String flag, Setting<?> setting) {
    if (flags.has(flag)) {
      set(flag, setting, flags.text(flag, ""));
    }
  }

  /** Copies a number, unless it is 0, which stands for the default. */
  private void copyNumber(String flag, Setting<?> setting, String unit) throws ConfigException {
    if (flags.number(flag) != 0) {
      set(flag, setting, flags.number(flag) + unit);
    }
  }

  private void member() throws ConfigException {
    String name = Cluster.nodeIdOf(flags.text("name", "default"));
    copy("name", EtcdSettings.NAME);
    set("name", Settings.NODE_ID, name);
    set(
        "data-dir",
        Settings.DATA_DIR,
        flags.text("data-dir", flags.text("name", "default") + ".etcd"));
    if (flags.has("wal-dir")) {
      set("wal-dir", Settings.RAFT_DIR, flags.text("wal-dir", "") + "/raft");
    }
    String advertise = "initial-advertise-peer-urls";
    List<String> own =
        addresses(flags.has(advertise) ? advertise : "listen-peer-urls").stream()
            .map(PeerAddress::callable)
            .toList();
    Map<String, String> members = initialMembers();
    String listed = members.get(name);
    set(
        advertise,
        Settings.RAFT_ADDR,
        listed != null && (own.contains(listed) || !flags.has(advertise))
            ? listed
            : own.getFirst());
    copy(advertise, EtcdSettings.ADVERTISE_PEER_URLS);
    set(
        "initial-cluster-token",
        MemberSettings.CLUSTER_NAME,
        flags.text("initial-cluster-token", "etcd-cluster"));
    String state = flags.text("initial-cluster-state", "new");
    if (state.equals("existing")) {
      set("initial-cluster-state", MemberSettings.AWAIT_ADMISSION, true);
    } else if (!state.equals("new")) {
      throw flags.error("initial-cluster-state", "it must be new or existing");
    } else if (Set.of(name).containsAll(members.keySet())) {
      // With a random id, a first member that loses its disk cannot pass for the grown cluster.
      set("initial-cluster", Settings.BOOTSTRAP, true);
    } else {
      set(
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
          Cluster.nodeIdOf(parts[0]), PeerAddress.callable(address("initial-cluster", parts[1])));
    }
    return members;
  }

  private List<String> addresses(String flag) throws ConfigException {
    List<String> addresses = new ArrayList<>();
    for (String url : flags.text(flag, PEER_URL).split(",", -1)) {
      addresses.add(address(flag, url.strip()));
    }
    return addresses;
  }

  private String address(String flag, String url) throws ConfigException {
    if (!url.matches("https?://[^/]*:\\d+")) {
      throw flags.error(
          flag, "a URL must be http://HOST:PORT or https://HOST:PORT, not \"" + url + "\"");
    }
    return Registration.addressOf(url);
  }

  private void clients() throws ConfigException {
    List<String> urls = new ArrayList<>(flags.list("listen-client-urls", "http://localhost:2379"));
    urls.addAll(flags.list("listen-client-http-urls", ""));
    set("listen-client-urls", EtcdSettings.LISTEN_URLS, String.join(",", urls));
    copy("advertise-client-urls", EtcdSettings.ADVERTISE_URLS);
    copy("listen-metrics-urls", EtcdSettings.METRICS_URLS);
    urls.addAll(flags.list("listen-metrics-urls", ""));
    if (urls.stream().anyMatch(url -> url.startsWith(HTTPS))) {
      clientTls();
    } else if (flags.has("listen-client-urls")) {
      imply(Settings.TLS_ENABLED, false);
    }
  }

  private void clientTls() throws ConfigException {
    flags.refuseMisspelt(EtcdFlagNames.CLIENT_CHECKS);
    set("listen-client-urls", Settings.TLS_ENABLED, true);
    if (!flags.has("cert-file") && flags.isOn("auto-tls")) {
      set("auto-tls", TlsSettings.SELF_SIGNED, true);
    } else {
      require("cert-file", Settings.TLS_CERTIFICATE);
      require("key-file", Settings.TLS_KEY);
    }
    set("client-cert-auth", EtcdSettings.CERTIFICATE_LOGINS, flags.isOn("client-cert-auth"));
    if (flags.isOn("client-cert-auth")
        || flags.has("trusted-ca-file")) { // either makes etcd ask for a certificate
      require("trusted-ca-file", Settings.TLS_CA_FILE);
      set("trusted-ca-file", Settings.TLS_CLIENTS, true);
    } else if (flags.has("client-cert-auth")) {
      imply(Settings.TLS_CLIENTS, false);
    }
    copy("client-crl-file", TlsSettings.CRL_FILE);
    copy("client-cert-allowed-hostname", TlsSettings.CLIENT_HOSTS);
    set(
        "tls-min-version",
        TlsSettings.MIN_VERSION,
        flags.text("tls-min-version", "1.2").replace("TLS", ""));
    set(
        "tls-max-version",
        TlsSettings.MAX_VERSION,
        flags.text("tls-max-version", "1.3").replace("TLS", ""));
    // Go also knows two suites by a shorter name.
    set(
        "cipher-suites",
        TlsSettings.CIPHER_SUITES,
        flags.text("cipher-suites", "").replaceAll("POLY1305\\b", "POLY1305_SHA256"));
  }

  private void peers() throws ConfigException {
    String listen = "listen-peer-urls";
    set(listen, MemberSettings.LISTEN_ADDRS, String.join(",", addresses(listen)));
    boolean hasTls = flags.peek(listen).contains(HTTPS);
    if (Stream.of(listen, "initial-advertise-peer-urls", "initial-cluster")
        .anyMatch(flag -> flags.peek(flag).contains(hasTls ? "http://" : HTTPS))) {
      throw flags.error(listen, "all peer URLs of a cluster must have the same scheme");
    }
    set(listen, TlsSettings.PEER_ENABLED, hasTls);
    if (!hasTls) {
      return;
    }
    flags.refuseMisspelt(EtcdFlagNames.PEER_CHECKS);
    boolean verifies = flags.isOn("peer-client-cert-auth");
    if (!flags.has("peer-cert-file") && flags.isOn("peer-auto-tls") && !verifies) {
      set("peer-auto-tls", TlsSettings.PEER_SELF_SIGNED, true);
    } else {
      require("peer-cert-file", TlsSettings.PEER_CERTIFICATE);
      require("peer-key-file", TlsSettings.PEER_KEY);
      require("peer-trusted-ca-file", TlsSettings.PEER_CA_FILE);
    }
    copy("peer-crl-file", TlsSettings.PEER_CRL_FILE);
    copy("peer-cert-allowed-cn", TlsSettings.PEER_NAMES);
    copy("peer-cert-allowed-hostname", TlsSettings.PEER_HOSTS);
  }

  private void require(String flag, Setting<?> setting) throws ConfigException {
    if (!flags.has(flag)) {
      throw new ConfigException("TLS with these flags needs --" + flag + " as well");
    }
    copy(flag, setting);
  }

  private void limits() throws ConfigException {
    if (flags.number("quota-backend-bytes") < 0) { // no quota
      set("quota-backend-bytes", Settings.DISK_QUOTA_BYTES, 1L << 50);
    } else {
      copyNumber("quota-backend-bytes", Settings.DISK_QUOTA_BYTES, "");
    }
    copyNumber("max-request-bytes", EtcdSettings.MAX_REQUEST_BYTES, "");
    copyNumber("max-txn-ops", EtcdSettings.MAX_TXN_OPS, "");
    copyNumber("snapshot-count", Settings.SNAPSHOT_EVERY, "");
    copy("max-learners", EtcdSettings.MAX_LEARNERS);
    copyNumber("election-timeout", Settings.HEARTBEAT_TIMEOUT, "ms");
    copyNumber("auth-token-ttl", Settings.TOKEN_EXPIRY, "s");
    set("auth-token", EtcdSettings.RENEW_TOKENS, !flags.peek("auth-token").startsWith("jwt"));
    for (String option : flags.list("auth-token", "")) {
      if (option.startsWith("ttl=")) {
        set("auth-token", Settings.TOKEN_EXPIRY, option.substring("ttl=".length()));
      }
    }
    String progress = "watch-progress-notify-interval";
    if (flags.peek(progress).matches("\\d+")) { // as a file has it
      copyNumber(progress, EtcdSettings.PROGRESS_INTERVAL, "ns");
    } else if (!flags.peek(progress).equals("0s")) {
      copy(progress, EtcdSettings.PROGRESS_INTERVAL);
    }
  }

  private void compaction() throws ConfigException {
    String flag = "auto-compaction-retention";
    String kept = flags.text(flag, "0");
    switch (flags.text("auto-compaction-mode", "periodic")) {
      case "periodic" ->
          set(flag, Settings.HISTORY_RETENTION, kept.matches("\\d+") ? kept + "h" : kept);
      case "revision" -> {
        set(flag, Settings.HISTORY_RETENTION, "0s");
        copyNumber(flag, Settings.HISTORY_REVISIONS, "");
      }
      default -> throw flags.error("auto-compaction-mode", "it must be periodic or revision");
    }
  }

  private void log() throws ConfigException {
    set(
        "log-level",
        Settings.LOG_LEVEL,
        flags
            .text("log-level", flags.isOn("debug") ? "debug" : "info")
            .replaceFirst("^(d?panic|fatal)$", "error"));
    set(
        "log-format",
        Settings.LOG_FORMAT,
        flags.text("log-format", "json").replace("console", "text"));
    set(
        "log-outputs",
        LogSettings.OUTPUTS,
        flags.list("log-outputs", "default").stream()
            .map(output -> output.matches("default|systemd/journal") ? "stderr" : output)
            .collect(Collectors.joining(",")));
    if (flags.isOn("enable-log-rotation")) {
      long megabytes = rotation("maxsize");
      set("enable-log-rotation", LogSettings.FILE_BYTES, (megabytes == 0 ? 100 : megabytes) << 20);
      set("enable-log-rotation", LogSettings.FILES_KEPT, rotation("maxbackups"));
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
