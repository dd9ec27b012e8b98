package io.raftkv.application.undo;

import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The name of one revision among those of all groups: {@code 4712}, or {@code 3:4712}. */
public record ChangeId(long group, long revision) {
  private static final Pattern FORM = Pattern.compile("(?:([0-9]{1,18}):)?([1-9][0-9]{0,17})");

  /**
   * Parses the text, or returns null.
   *
   * @param usualGroup gives the group for a text that names none
   */
  public static @Nullable ChangeId parse(String text, LongSupplier usualGroup) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long group = parts.group(1) == null ? usualGroup.getAsLong() : Long.parseLong(parts.group(1));
    return new ChangeId(group, Long.parseLong(parts.group(2)));
  }

  /** Returns the text, which names the first group only in a store with shards. */
  public String text(boolean hasShards) {
    return (hasShards || group != 0 ? group + ":" : "") + revision;
  }
}
