package io.raftkv.bootstrap.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings from environment variables. */
final class EnvironmentSource {
  private static final String PREFIX = "RAFTKV_";

  /** The variables that are meant for other programs, and may be in the server's environment. */
  private static final Pattern OF_OTHERS =
      Pattern.compile(
          String.join(
              "|",
              // kvcli reads these, and sets these for the commands that it runs.
              "SERVER|PROTOCOL|TIMEOUT|TOKEN|API_KEY|CA_CERT|CERT|KEY",
              "LOCK_(NAME|KEY|TOKEN|LEASE)",
              // The files in deploy read these.
              "((HTTP|GRPC)_)?[1-9]|CHECK_CERT|IMAGE|MEMORY|OPERATOR_\\w+",
              // Installers and images set these by custom, and so do the users' own clients.
              "HOME|ROOT|BIN|INSTALL_DIR|VERSION|TAG|SHA256|USER|GROUP|UID|GID|PID",
              "URLS?|URI|ENDPOINTS?|SERVERS|CLIENT_\\w+"));

  /** A security setting behind a misspelt prefix, such as {@code RAFT_KV_AUTH__ENABLED}. */
  private static final Pattern WRONG_PREFIX =
      Pattern.compile("(?!RAFTKV_)(?i:(?:RAFT_?KV|KVSTORE)_((?:AUTH|TLS)__\\w+))");

  private final Map<String, String> environment;
  private final Set<String> referenced = new HashSet<>();

  EnvironmentSource(Map<String, String> environment) {
    this.environment = new TreeMap<>(environment);
  }

  /**
   * Returns the environment for the configuration file. The variables that the file reads are not
   * refused as unknown.
   */
  Map<String, String> forFile() {
    return new HashMap<>(environment) {
      @Override
      public @Nullable String get(Object name) {
        referenced.add(name.toString());
        return super.get(name);
      }
    };
  }

  List<RawSetting> settings() {
    List<RawSetting> found = new ArrayList<>();
    environment.forEach(
        (key, value) ->
            setting(key)
                .map(setting -> new RawSetting(setting, setting.name(), value, "variable " + key))
                .ifPresent(found::add));
    return found;
  }

  /**
   * Refuses a variable that begins with {@code RAFTKV_} and may be a mistyped setting. The others
   * are named by the configuration, meant for another program, or set by Kubernetes.
   */
  void refuseUnknown(Configuration configuration) throws ConfigException {
    List<String> keySources = List.of(configuration.text(EncryptionSettings.KEY).split(" *, *"));
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      String key = variable.getKey();
      Matcher wrong = WRONG_PREFIX.matcher(key);
      if (wrong.matches() && !referenced.contains(key)) {
        throw new ConfigException(
            "variable " + key + ": no such key; did you mean " + variable(wrong.group(1)) + "?");
      }
      if (key.startsWith(PREFIX)
          && setting(key).isEmpty()
          && !referenced.contains(key)
          && !keySources.contains("env:" + key)
          && !OF_OTHERS.matcher(key.substring(PREFIX.length())).matches()
          && !ServiceLinks.contain(key, variable.getValue())) {
        throw new ConfigException(
            "variable "
                + key
                + ": no such key; "
                + SettingNames.nearest(name(key))
                    .map(nearest -> "did you mean " + variable(nearest) + "?")
                    .orElse("see --help, or unset the variable if it is not meant for the server"));
      }
    }
  }

  private static Optional<Setting<?>> setting(String key) {
    return key.startsWith(PREFIX) ? SettingNames.find(name(key)) : Optional.empty();
  }

  private static String name(String key) {
    return key.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace("__", ".");
  }

  static String variable(String name) {
    return PREFIX + name.replace(".", "__").toUpperCase(Locale.ROOT);
  }
}
