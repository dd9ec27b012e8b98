package io.raftkv.bootstrap.config;

import io.raftkv.application.health.SettingDifference;
import io.raftkv.bootstrap.config.Setting.Scope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The settings that the members of a cluster must agree on, as a node reports them: those that are
 * set, by name. The nodes' alarm, {@code raftkv doctor} and {@code raftkv init} all compare them
 * here.
 */
@SuppressWarnings("exports") // its callers read the application, too
public final class SharedSettings {
  /** The beginning of a text that stands for a secret. A fingerprint may follow. */
  public static final String HIDDEN = "(hidden)";

  private static final int TEXT_CHARS_MAX = 1_000;

  private static final List<Setting<?>> SHARED =
      Settings.all().stream().filter(setting -> setting.scope() != Scope.NODE).toList();

  private SharedSettings() {}

  /**
   * Returns what a node reports.
   *
   * @param fingerprint returns the keyed hash of a secret; an empty text if that is not known
   */
  public static Map<String, String> of(
      Configuration configuration, UnaryOperator<String> fingerprint) {
    Map<String, String> texts = new TreeMap<>();
    for (Setting<?> setting : SHARED) {
      if (configuration.isSet(setting) && !isImplied(setting, configuration)) {
        texts.put(setting.name(), reported(setting, configuration, fingerprint));
      }
    }
    return texts;
  }

  /** Returns whether a setting only spells out what its default {@code auto} means. */
  private static boolean isImplied(Setting<?> setting, Configuration configuration) {
    if (setting.equals(Settings.AUTH_ENABLED) || setting.equals(Settings.METRICS_AUTH)) {
      return configuration.value(setting).equals(Optional.empty());
    }
    return setting.equals(TlsSettings.PEER_ENABLED)
        && TlsSettings.securesPeers(configuration) == configuration.value(Settings.TLS_ENABLED);
  }

  private static String reported(
      Setting<?> setting, Configuration configuration, UnaryOperator<String> fingerprint) {
    String text = configuration.text(setting);
    if (setting.equals(EncryptionSettings.KEY) && !EncryptionSettings.isEnabled(configuration)) {
      return "";
    }
    boolean mayHideSecret = text.contains("@") || text.contains("?") || text.contains("#");
    if (text.isEmpty()
        || !(setting.isSecret() || mayHideSecret || text.length() > TEXT_CHARS_MAX)) {
      return text;
    }
    // The secrets of tokens may differ while one is replaced, so each has a fingerprint of its own.
    boolean isCompared = setting.scope() == Scope.CLUSTER && !setting.equals(Settings.JWT_SECRET);
    return isCompared ? HIDDEN + fingerprint.apply(text) : HIDDEN;
  }

  /** Returns whether a node with this report has switched the setting on. */
  public static boolean isOn(Setting<Boolean> setting, Map<String, String> report) {
    return agree(setting, report.getOrDefault(setting.name(), setting.defaultText()), "true");
  }

  /** Returns the settings on which the nodes differ. Each node has its report under its name. */
  public static List<SettingDifference> differences(Map<String, Map<String, String>> nodes) {
    List<SettingDifference> differences = new ArrayList<>();
    for (Setting<?> setting : SHARED) {
      Map<String, List<String>> byText = nodesByText(setting, nodes);
      if (byText.size() > 1) {
        Map<String, List<String>> shown = new LinkedHashMap<>();
        byText.forEach((text, names) -> shown.put(shown(setting, text, shown.size()), names));
        differences.add(new SettingDifference(setting.name(), shown));
      }
    }
    return differences;
  }

  /** Returns the texts that most of the nodes have, except for the defaults. */
  public static Map<String, String> ofMost(Map<String, Map<String, String>> nodes) {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Setting<?> setting : SHARED) {
      // With a tie, the nodes that have a setting are more likely right than those that lack it.
      nodesByText(setting, nodes).entrySet().stream()
          .max(
              Comparator.comparingInt(
                      (Map.Entry<String, List<String>> one) -> one.getValue().size())
                  .thenComparing(one -> !agree(setting, one.getKey(), setting.defaultText())))
          .filter(most -> !agree(setting, most.getKey(), setting.defaultText()))
          .ifPresent(most -> texts.put(setting.name(), most.getKey()));
    }
    return texts;
  }

  private static Map<String, List<String>> nodesByText(
      Setting<?> setting, Map<String, Map<String, String>> nodes) {
    Map<String, List<String>> byText = new LinkedHashMap<>();
    new TreeMap<>(nodes)
        .forEach(
            (node, texts) -> {
              String text = texts.getOrDefault(setting.name(), setting.defaultText());
              String same =
                  byText.keySet().stream()
                      .filter(known -> agree(setting, known, text))
                      .findFirst()
                      .orElse(text);
              byText.computeIfAbsent(same, _ -> new ArrayList<>()).add(node);
            });
    return byText;
  }

  private static boolean agree(Setting<?> setting, String one, String other) {
    if (one.equals(other)) {
      return true;
    }
    if (setting.scope() == Scope.ALL_OR_NONE) {
      return !one.isEmpty() && !other.isEmpty();
    }
    if (one.startsWith(HIDDEN) || other.startsWith(HIDDEN)) {
      return one.startsWith(other) ? !other.isEmpty() : other.startsWith(one) && !one.isEmpty();
    }
    try {
      return Objects.equals(setting.read(one), setting.read(other));
    } catch (SettingType.BadValueException e) {
      return false; // a later version may know more values
    }
  }

  private static String shown(Setting<?> setting, String text, int position) {
    if (text.isEmpty()) {
      return "not set";
    }
    if (setting.scope() == Scope.ALL_OR_NONE) {
      return "set";
    }
    return text.startsWith(HIDDEN) ? "secret " + (position + 1) : text;
  }
}
