package io.raftkv.client.cli.io;

import io.raftkv.time.GoDuration;
import org.jspecify.annotations.Nullable;

/** A check of options that hold a time to live. */
public final class TimeToLive {
  private TimeToLive() {}

  /**
   * Rejects a value that the server would refuse, so that a bad option is a usage error.
   *
   * @param text the option's value, or null if the option is not given
   * @param zeroAllowed whether the option accepts 0s, which removes the time to live
   */
  public static void check(String option, @Nullable String text, boolean zeroAllowed) {
    if (text == null
        || GoDuration.parse(text)
            .filter(value -> value.isPositive() || (zeroAllowed && value.isZero()))
            .isPresent()) {
      return;
    }
    throw new CliException(
        CliException.USAGE,
        option + " must be a positive duration such as 100ms, 1h30m or 7d, not \"" + text + "\"");
  }
}
