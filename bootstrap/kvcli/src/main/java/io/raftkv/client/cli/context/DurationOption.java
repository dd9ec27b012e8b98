package io.raftkv.client.cli.context;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.time.GoDuration;
import java.time.Duration;

/** The reader of options that take a duration. */
public final class DurationOption {
  private DurationOption() {}

  /** Returns the duration, or refuses the command line. */
  public static Duration parse(String option, String text) {
    return GoDuration.parse(text)
        .filter(time -> !time.isNegative())
        .orElseThrow(
            () ->
                new CliException(
                    CliException.USAGE,
                    option + " must be a duration such as 30s or 0s, not \"" + text + "\""));
  }
}
