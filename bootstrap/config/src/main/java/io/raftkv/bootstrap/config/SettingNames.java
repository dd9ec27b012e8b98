package io.raftkv.bootstrap.config;

import io.raftkv.application.syntax.DidYouMean;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The lookup of settings by name or alias, with suggestions for misspelled names. */
final class SettingNames {
  private static final Map<String, Setting<?>> BY_NAME = new LinkedHashMap<>();

  /** Full names by their part after the section; of two equal parts, the first one stays. */
  private static final Map<String, String> BY_KEY = new LinkedHashMap<>();

  private static final Set<String> SECTIONS = new LinkedHashSet<>();

  static {
    for (Setting<?> setting : Settings.all()) {
      int dot = setting.name().indexOf('.');
      BY_NAME.put(setting.name(), setting);
      BY_KEY.putIfAbsent(setting.name().substring(dot + 1), setting.name());
      SECTIONS.add(setting.name().substring(0, dot));
    }
    SettingTable.ALIASES.forEach((alias, name) -> BY_NAME.put(alias, BY_NAME.get(name)));
  }

  private SettingNames() {}

  static Optional<Setting<?>> find(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /**
   * Returns the name or alias that a mistyped name most likely meant: the nearest by spelling, or
   * one whose section was left out. Empty if none is near, since a wild guess misleads.
   */
  static Optional<String> nearest(String mistyped) {
    return nearest(mistyped, BY_NAME.keySet())
        .or(
            () ->
                nearest(mistyped, BY_KEY.keySet())
                    .map(key -> Objects.requireNonNull(BY_KEY.get(key))));
  }

  /** Returns the section or setting that a mistyped word at the top of a file likely meant. */
  static Optional<String> nearestOnTop(String mistyped) {
    return nearest(mistyped, SECTIONS).or(() -> nearest(mistyped));
  }

  private static Optional<String> nearest(String mistyped, Collection<String> candidates) {
    return Optional.ofNullable(DidYouMean.nearest(mistyped, candidates));
  }
}
