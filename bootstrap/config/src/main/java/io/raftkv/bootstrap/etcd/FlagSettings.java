package io.raftkv.bootstrap.etcd;

import io.raftkv.application.api.admin.Registration;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.RawSetting;
import io.raftkv.bootstrap.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects the settings that flags of etcd give or imply. */
final class FlagSettings {
  private static final String PEER_URL = "http://localhost:2380";

  private final EtcdFlags flags;
  private final List<RawSetting> implied = new ArrayList<>();
  private final List<RawSetting> given = new ArrayList<>();

  FlagSettings(EtcdFlags flags) {
    this.flags = flags;
  }

  Configuration merge(Map<String, String> environment) throws ConfigException {
    return ConfigSource.merge(implied, environment, given);
  }

  void imply(Setting<Boolean> setting, boolean value) {
    implied.add(new RawSetting(setting, setting.name(), String.valueOf(value), "as etcd"));
  }

  void set(String flag, Setting<?> setting, Object value) {
    (flags.has(flag) ? given : implied)
        .add(new RawSetting(setting, setting.name(), value.toString(), flags.origin(flag)));
  }

  void copy(String flag, Setting<?> setting) {
    if (flags.has(flag)) {
      set(flag, setting, flags.text(flag, ""));
    }
  }

  /** Copies a number, unless it is 0, which stands for the default. */
  void copyNumber(String flag, Setting<?> setting, String unit) throws ConfigException {
    if (flags.number(flag) != 0) {
      set(flag, setting, flags.number(flag) + unit);
    }
  }

  List<String> addresses(String flag) throws ConfigException {
    List<String> addresses = new ArrayList<>();
    for (String url : flags.text(flag, PEER_URL).split(",", -1)) {
      addresses.add(address(flag, url.strip()));
    }
    return addresses;
  }

  String address(String flag, String url) throws ConfigException {
    if (!url.matches("https?://[^/]*:\\d+")) {
      throw flags.error(
          flag, "a URL must be http://HOST:PORT or https://HOST:PORT, not \"" + url + "\"");
    }
    return Registration.addressOf(url);
  }
}
