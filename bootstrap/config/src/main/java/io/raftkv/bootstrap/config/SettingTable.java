package io.raftkv.bootstrap.config;

import io.raftkv.bootstrap.config.Setting.Kind;
import io.raftkv.bootstrap.config.Setting.Scope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A table of settings in the order of their declaration, filled when their class is loaded. */
final class SettingTable {
  /** Other spellings of settings, in files, variables and flags. */
  static final Map<String, String> ALIASES =
      Map.of(
          "storage.snapshot_interval", "storage.snapshot_every",
          "auth", "auth.enabled",
          "auth_jwt_secret", "auth.jwt_secret",
          "tls", "tls.enabled",
          "tls_cert", "tls.cert_file",
          "tls_key", "tls.key_file",
          "tls_ca", "tls.ca_file");

  /** The order of the groups in the help. */
  private static final List<String> GROUPS =
      List.of(
          "server",
          "storage",
          "wal",
          "cache",
          "etcd",
          "raft",
          "shards",
          "auth",
          "tls",
          "encryption",
          "observability",
          "performance",
          "backup",
          "standby");

  private final List<Setting<?>> settings = new ArrayList<>();

  <T> Setting<T> own(String name, SettingType<T> type, String defaultText, String help) {
    return added(new Setting<>(name, type, defaultText, help, Kind.PLAIN, Scope.NODE));
  }

  <T> Setting<T> shared(String name, SettingType<T> type, String defaultText, String help) {
    return added(new Setting<>(name, type, defaultText, help, Kind.PLAIN, Scope.CLUSTER));
  }

  <T> Setting<T> allOrNone(String name, SettingType<T> type, String defaultText, String help) {
    return added(new Setting<>(name, type, defaultText, help, Kind.PLAIN, Scope.ALL_OR_NONE));
  }

  <T> Setting<T> secret(Scope scope, String name, SettingType<T> type, String help) {
    return added(new Setting<>(name, type, "", help, Kind.SECRET, scope));
  }

  private <T> Setting<T> added(Setting<T> setting) {
    if (!GROUPS.contains(group(setting))) {
      throw new IllegalArgumentException("GROUPS lacks the group of " + setting.name());
    }
    settings.add(setting);
    return setting;
  }

  private static String group(Setting<?> setting) {
    return setting.name().substring(0, setting.name().indexOf('.'));
  }

  /** Returns the settings of all tables, group by group. */
  static List<Setting<?>> merged(SettingTable... tables) {
    return Stream.of(tables)
        .<Setting<?>>flatMap(table -> table.settings.stream())
        .sorted(Comparator.comparingInt(setting -> GROUPS.indexOf(group(setting))))
        .toList();
  }
}
