package io.raftkv.application.api.admin;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node's wish to lead its groups, in ascending order. It has no effect on votes. */
public enum LeaderPreference {
  AVOID,
  NEUTRAL,
  PREFER;

  /** Returns the name in settings, reports and APIs. */
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the preference with this code. An unknown code of a later version is neutral. */
  public static LeaderPreference ofCode(String code) {
    return Stream.of(values()).filter(one -> one.code().equals(code)).findAny().orElse(NEUTRAL);
  }

  /** Returns a node's preference, which is neutral while its condition is unknown. */
  public static LeaderPreference of(@Nullable NodeCondition condition) {
    return condition == null ? NEUTRAL : condition.leaderPreference();
  }
}
