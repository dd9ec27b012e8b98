package io.raftkv.bootstrap.config;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sources of the configuration, merged: flags override the environment, which overrides the
 * file, which overrides the defaults.
 */
public final class ConfigSource {
  private ConfigSource() {}

  /**
   * Reads and checks all sources.
   *
   * @param terminal whether the output is a terminal; logs are then text by default
   * @param version the version that {@code --version} prints
   */
  public static ConfigOutcome load(
      String[] arguments, Map<String, String> environment, boolean terminal, String version) {
    return load(arguments, environment, terminal, version, PeerLinks::check);
  }

  /** Reads all sources like {@link #load}, but leaves {@link PeerLinks#check} to the caller. */
  public static ConfigOutcome inspect(
      String[] arguments, Map<String, String> environment, String version) {
    return load(arguments, environment, false, version, _ -> {});
  }

  private interface Rule {
    void check(Configuration configuration) throws ConfigException;
  }

  private static ConfigOutcome load(
      String[] arguments,
      Map<String, String> environment,
      boolean terminal,
      String version,
      Rule links) {
    try {
      Flags flags = new Flags();
      Flags.Parsed parsed = flags.parse(arguments);
      if (parsed.help()) {
        return new ConfigOutcome.Print(flags.help());
      }
      if (parsed.version()) {
        return new ConfigOutcome.Print("RaftKV " + version + "\n");
      }
      Map<String, Configuration.Assigned> values = defaults(terminal);
      EnvironmentSource variables = new EnvironmentSource(environment);
      if (parsed.config() != null) {
        assign(values, ConfigFile.read(parsed.config(), variables.forFile()));
      }
      assignVariables(values, variables.settings());
      assign(values, parsed.given());
      Configuration configuration = checked(values, variables, links);
      EtcdSettings.requireClientPort(configuration);
      return parsed.print()
          ? new ConfigOutcome.Print(configuration.print())
          : new ConfigOutcome.Run(configuration);
    } catch (ConfigException error) {
      return new ConfigOutcome.Refused(error.line());
    }
  }

  /**
   * Merges and checks the settings of another command line.
   *
   * @param implied its defaults, which the environment overrides
   * @param given its values, which override the environment
   */
  public static Configuration merge(
      List<RawSetting> implied, Map<String, String> environment, List<RawSetting> given)
      throws ConfigException {
    Map<String, Configuration.Assigned> values = defaults(false);
    EnvironmentSource variables = new EnvironmentSource(environment);
    assign(values, implied);
    assignVariables(values, variables.settings());
    assign(values, given);
    Configuration configuration = checked(values, variables, PeerLinks::check);
    EtcdSettings.requireClientPort(configuration);
    return configuration;
  }

  /** Reads and checks the flags of a node whose program calls it, so that it needs no port. */
  public static Configuration ofMember(List<String> flags) throws ConfigException {
    Flags.Parsed parsed = new Flags().parse(flags.toArray(String[]::new));
    Map<String, Configuration.Assigned> values = defaults(false);
    assign(values, parsed.given());
    return checked(values, new EnvironmentSource(Map.of()), PeerLinks::check);
  }

  private static Configuration checked(
      Map<String, Configuration.Assigned> values, EnvironmentSource variables, Rule links)
      throws ConfigException {
    RaftRules.implyJoinAddresses(values);
    Configuration configuration = new Configuration(values);
    variables.refuseUnknown(configuration);
    HeapBudget.check(configuration);
    RaftRules.check(configuration);
    AuthRules.check(configuration);
    TlsRules.check(configuration);
    EtcdSettings.check(configuration);
    BackupRules.check(configuration);
    StandbySettings.check(configuration);
    EncryptionSettings.check(configuration);
    TlsSettings.check(configuration);
    links.check(configuration);
    return configuration;
  }

  private static Map<String, Configuration.Assigned> defaults(boolean terminal) {
    Map<String, Configuration.Assigned> values = new LinkedHashMap<>();
    for (Setting<?> setting : Settings.all()) {
      String text =
          setting.equals(Settings.LOG_FORMAT) && terminal ? "text" : setting.defaultText();
      try {
        values.put(
            setting.name(),
            new Configuration.Assigned(text, setting.read(text), Configuration.Assigned.DEFAULT));
      } catch (SettingType.BadValueException e) {
        throw new IllegalStateException("the default of " + setting.name() + " is bad", e);
      }
    }
    return values;
  }

  private static void assign(Map<String, Configuration.Assigned> values, List<RawSetting> given)
      throws ConfigException {
    for (RawSetting one : given) {
      values.put(one.setting().name(), one.assigned());
    }
  }

  /**
   * Refuses a variable that undoes a security setting by accident: an empty one, or a second one.
   */
  private static void assignVariables(
      Map<String, Configuration.Assigned> values, List<RawSetting> variables)
      throws ConfigException {
    Set<String> seen = new HashSet<>();
    for (RawSetting one : variables) {
      String name = one.setting().name();
      Configuration.Assigned earlier = values.put(name, one.assigned());
      boolean isSuspect = !seen.add(name) || one.text().isEmpty();
      if (isSuspect
          && name.matches("auth\\.enabled|tls\\..*|raft\\.cluster_token")
          && earlier != null
          && !earlier.text().equals(one.text())) {
        throw new ConfigException(
            one.origin() + ": it would undo " + name + " of " + earlier.origin() + "; keep one");
      }
    }
  }
}
