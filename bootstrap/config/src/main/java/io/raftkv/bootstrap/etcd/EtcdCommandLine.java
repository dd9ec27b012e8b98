package io.raftkv.bootstrap.etcd;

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
 */
public record EtcdCommandLine(ConfigOutcome outcome, List<String> unused, EtcdDataFlags data) {
  private static final String HELP =
      """
      Usage: etcd [FLAG...] | etcd --config-file PATH | etcd --version

      Starts RaftKV with the flags, ETCD_ variables or configuration file of etcd 3.4 to 3.7.
      The log names those that have no effect. A flag whose promise RaftKV cannot keep refuses
      the start. --print-config prints the resulting settings, and RAFTKV_ variables set others.
      See docs/etcd-replacement.md. The flags:

      """;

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
      Configuration configuration = new EtcdTranslation(flags).translate(environment);
      EtcdDataFlags data = EtcdDataFlags.of(flags);
      boolean prints = line.isOn("print-config");
      List<String> unused =
          Stream.concat(flags.unused().stream(), line.unused().stream()).distinct().toList();
      return prints
          ? print(
              configuration.print()
                  + unused.stream()
                      .map(one -> "# no effect: " + one + "\n")
                      .collect(Collectors.joining()))
          : new EtcdCommandLine(new ConfigOutcome.Run(configuration), unused, data);
    } catch (ConfigException error) {
      return new EtcdCommandLine(
          new ConfigOutcome.Refused(error.line()), List.of(), EtcdDataFlags.NONE);
    }
  }

  private static EtcdCommandLine print(String text) {
    return new EtcdCommandLine(new ConfigOutcome.Print(text), List.of(), EtcdDataFlags.NONE);
  }
}
