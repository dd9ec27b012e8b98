package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.syntax.PeerSocket;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.RawSetting;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.time.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects the settings that flags of etcd give or imply. */
final class FlagSettings {
  private static final String PEER_URL = "http://localhost:2380";
  private static final Duration LONGEST = Duration.ofSeconds(Integer.MAX_VALUE / 1_000);

  private final EtcdFlags flags;
  private final List<RawSetting> implied = new ArrayList<>();
  private final List<RawSetting> given = new ArrayList<>();

  FlagSettings(EtcdFlags flags) {
    this.flags = flags;
  }

  Configuration merge(Map<String, String> environment) throws ConfigException {
    return ConfigSource.merge(implied, environment, given).ofEtcd();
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

  /** Copies a number, unless it is 0. One above the setting's limit is lowered, with a warning. */
  void copyAtMost(String flag, Setting<?> setting, long most) throws ConfigException {
    long number = flags.number(flag);
    if (number > most) {
      flags.warn(flag, "RaftKV's limit of " + most + " applies instead");
    }
    if (number != 0) {
      set(flag, setting, Math.min(number, most));
    }
  }

  /** Sets a duration if it is positive. One beyond the limits of settings gets a warning. */
  void setDuration(String flag, Setting<Duration> setting, Duration wanted) {
    if (wanted.isPositive()) {
      Duration used =
          wanted.compareTo(LONGEST) > 0
              ? LONGEST
              : Duration.ofMillis(Math.max(1, wanted.toMillis()));
      if (!used.equals(wanted)) {
        flags.warn(flag, "RaftKV uses " + GoDuration.format(used) + " instead");
      }
      set(flag, setting, GoDuration.format(used));
    }
  }

  void copyDuration(String flag, Setting<Duration> setting) throws ConfigException {
    setDuration(flag, setting, flags.duration(flag));
  }

  List<String> addresses(String flag) throws ConfigException {
    List<String> addresses = new ArrayList<>();
    for (String url : flags.text(flag, PEER_URL).split(",", -1)) {
      addresses.add(address(flag, url.strip()));
    }
    return addresses.stream().distinct().toList();
  }

  String address(String flag, String url) throws ConfigException {
    if (!PeerSocket.encode(url).matches("https?://[^/]*:\\d+")) {
      throw flags.error(
          flag, "a URL must be http[s]://HOST:PORT or unix[s]://PATH, not \"" + url + "\"");
    }
    return Registration.addressOf(url);
  }
}
