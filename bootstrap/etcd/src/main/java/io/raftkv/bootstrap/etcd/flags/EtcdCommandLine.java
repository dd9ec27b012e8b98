package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of reading etcd's command line.
 *
 * @param unused the flags, variables and keys that have no effect, without their values
 * @param warnings the lines about values that have another effect than in etcd
 * @param discovery the step that must complete the configuration before a node starts
 */
public record EtcdCommandLine(
    ConfigOutcome outcome,
    List<String> unused,
    List<String> warnings,
    Completion discovery,
    EtcdDataFlags data) {
  private static final String HELP =
      """
      Usage: etcd [FLAG...] | etcd --config-file PATH | etcd --version

      Starts RaftKV with the flags, ETCD_ variables or configuration file of etcd 3.4 to 3.7.
      The log names those that have no effect. A flag refuses the start if it is unsafe to
      ignore. --print-config prints the resulting settings, and RAFTKV_ variables set others.
      See docs/etcd-replacement.md.

      Everyday flags:
        --name NAME                         this member's name
        --data-dir PATH                     the directory for its data
        --listen-client-urls URLS           where it listens for clients
        --advertise-client-urls URLS        where clients reach it
        --listen-peer-urls URLS             where it listens for other members
        --initial-advertise-peer-urls URLS  where other members reach it
        --initial-cluster NAME=URL,...      all members of a new cluster

      All flags:
      """;

  /** Creates a result without flags of etcd. */
  public EtcdCommandLine(ConfigOutcome outcome) {
    this(outcome, List.of(), List.of(), (configuration, _, _) -> configuration, EtcdDataFlags.NONE);
  }

  /** A step that may wait for other members. */
  public interface Completion {
    /**
     * Takes the stored id of the node, empty if it has none, and whether its data name the members.
     */
    Configuration complete(Configuration configuration, String nodeId, boolean knowsMembers)
        throws ConfigException;
  }

  /**
   * Reads and checks all sources. As in etcd, a file replaces the flags and etcd's variables.
   *
   * @param apiVersion the version of etcd that the server reports
   */
  public static EtcdCommandLine read(
      List<String> arguments, Map<String, String> environment, String apiVersion) {
    try {
      EtcdFlags line = EtcdFlags.of(arguments, environment);
      if (line.isOn("help") || line.isOn("h")) {
        return print(HELP + "  --" + String.join("\n  --", EtcdFlagNames.all()) + "\n");
      }
      if (line.isOn("version")) {
        return print("etcd Version: " + apiVersion + "\nRaftKV " + NodeVersion.withCommit() + "\n");
      }
      String file = line.text("config-file", "");
      EtcdFlags flags = file.isEmpty() ? line : EtcdConfigFile.read(Path.of(file));
      Discovery discovery = new Discovery(flags, environment);
      Configuration configuration = new EtcdTranslation(flags).translate(environment);
      EtcdDataFlags data = EtcdDataFlags.of(flags);
      boolean prints = line.isOn("print-config");
      List<String> unused =
          Stream.concat(flags.unused().stream(), line.unused().stream()).distinct().toList();
      return prints
          ? print(
              configuration.print()
                  + Stream.concat(
                          unused.stream().map(one -> "no effect: " + one),
                          flags.warnings().stream())
                      .map(one -> "# " + one + "\n")
                      .collect(Collectors.joining()))
          : new EtcdCommandLine(
              new ConfigOutcome.Run(configuration),
              unused,
              flags.warnings(),
              discovery::complete,
              data);
    } catch (ConfigException error) {
      return new EtcdCommandLine(new ConfigOutcome.Refused(error.line()));
    }
  }

  private static EtcdCommandLine print(String text) {
    return new EtcdCommandLine(new ConfigOutcome.Print(text));
  }
}
