package io.raftkv.system.deployment;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import java.util.Map;

/** Reads settings from files in deploy/ as the server does. */
final class DeployedSettings {
  /** The longest time that the server needs to stop. */
  static final int STOP_SECONDS = 10;

  private DeployedSettings() {}

  /**
   * Returns the configuration for these variables and flags. All of them must be valid settings.
   */
  static Configuration of(Map<String, String> variables, String... flags) {
    return switch (ConfigSource.load(flags, variables, false, "1")) {
      case ConfigOutcome.Run(Configuration configuration) -> configuration;
      case ConfigOutcome.Refused(String line) -> throw new AssertionError(line);
      case ConfigOutcome.Print(String text) -> throw new AssertionError(text);
    };
  }
}
