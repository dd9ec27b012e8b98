package io.raftkv.bootstrap.config;

import io.raftkv.time.GoDuration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/** The merged values of all settings. Immutable. */
public final class Configuration {
  private static final int SYNCS_IN_TIMEOUT = 10;

  private static final Duration RETENTION = Duration.ofDays(1);

  /** Each snapshot writes small old values again, and a start applies as many bytes of the log. */
  private static final long HISTORY_BYTES_ON_DISK = 256L << 20;

  private final Map<String, Assigned> values;

  private final boolean isOfEtcd;

  Configuration(Map<String, Assigned> values) {
    this(values, false);
  }

  private Configuration(Map<String, Assigned> values, boolean isOfEtcd) {
    this.values = Map.copyOf(values);
    this.isOfEtcd = isOfEtcd;
  }

  /** Returns these settings as those of {@code bin/etcd}. */
  public Configuration ofEtcd() {
    return new Configuration(values, true);
  }

  /**
   * Returns whether these are the settings of {@code bin/etcd}, whose ports follow etcd's rules.
   */
  public boolean isOfEtcd() {
    return isOfEtcd;
  }

  /**
   * A value and its origin.
   *
   * @param origin the file and line, the variable, the flag, or {@code default}
   */
  record Assigned(String text, Object value, String origin) {
    static final String DEFAULT = "default";

    boolean isDefault() {
      return origin.equals(DEFAULT);
    }
  }

  @SuppressWarnings("unchecked") // each value was read by its own setting's type
  public <T> T value(Setting<T> setting) {
    return (T) assigned(setting).value();
  }

  /** Returns these settings with a value that follows from the data folder. */
  public Configuration with(Setting<?> setting, String text) {
    Map<String, Assigned> changed = new HashMap<>(values);
    try {
      changed.put(setting.name(), new Assigned(text, setting.read(text), "the data folder"));
    } catch (SettingType.BadValueException e) {
      throw new IllegalArgumentException(setting.name() + " must be " + e.getMessage(), e);
    }
    return new Configuration(changed, isOfEtcd);
  }

  String origin(Setting<?> setting) {
    return assigned(setting).origin();
  }

  /** Returns the text that the setting's value was read from. */
  String text(Setting<?> setting) {
    return assigned(setting).text();
  }

  /** Returns the folder of the Raft log; by default {@code raft} in a data folder that is set. */
  public Path raftFolder() {
    return isSet(Settings.RAFT_DIR) || !isSet(Settings.DATA_DIR)
        ? value(Settings.RAFT_DIR)
        : value(Settings.DATA_DIR).resolve("raft");
  }

  /** Returns the folder of the log, be it the node's own or that of Raft. */
  public Path logFolder() {
    return value(Settings.RAFT_ENABLED) ? raftFolder() : value(Settings.DATA_DIR);
  }

  /**
   * Returns the shortest time that a follower waits for a silent leader. If only the other timeout
   * is set, it is derived from that.
   */
  public Duration heartbeatTimeout() {
    return isSet(Settings.ELECTION_TIMEOUT) && !isSet(Settings.HEARTBEAT_TIMEOUT)
        ? value(Settings.ELECTION_TIMEOUT).multipliedBy(3).dividedBy(4)
        : value(Settings.HEARTBEAT_TIMEOUT);
  }

  /**
   * Returns the longest time that a follower waits for a silent leader. If only the other timeout
   * is set, it is derived from that.
   */
  public Duration electionTimeout() {
    return isSet(Settings.HEARTBEAT_TIMEOUT) && !isSet(Settings.ELECTION_TIMEOUT)
        ? value(Settings.HEARTBEAT_TIMEOUT).multipliedBy(4).dividedBy(3)
        : value(Settings.ELECTION_TIMEOUT);
  }

  /**
   * Returns the time within which 99 of 100 syncs of the log should end: a tenth of the heartbeat
   * timeout. Slower syncs delay heartbeats and votes.
   */
  public Duration slowSync() {
    return heartbeatTimeout().dividedBy(SYNCS_IN_TIMEOUT);
  }

  /** Returns the age at which history is compacted; zero if it never is. */
  public Duration historyRetention() {
    return value(Settings.HISTORY_RETENTION).orElse(RETENTION);
  }

  /** Returns the largest number of revisions in the history. */
  public long historyRevisions() {
    return value(Settings.HISTORY_REVISIONS).orElse(Long.MAX_VALUE);
  }

  /** Returns the most memory for the history, if the heap is large enough. */
  long historyBytes() {
    return isSet(Settings.HISTORY_BYTES) || value(Settings.DISK_QUOTA_BYTES).orElse(0L) == 0
        ? value(Settings.HISTORY_BYTES)
        : HISTORY_BYTES_ON_DISK;
  }

  /** Returns whether the setting has a value other than by default. */
  public boolean isSet(Setting<?> setting) {
    return !assigned(setting).isDefault();
  }

  private Assigned assigned(Setting<?> setting) {
    Assigned assigned = values.get(setting.name());
    if (assigned == null) {
      throw new IllegalArgumentException("not in the table of settings: " + setting.name());
    }
    return assigned;
  }

  /** Returns the value in effect, which may be derived from another setting. */
  private Assigned inEffect(Setting<?> setting) {
    if (setting.equals(Settings.RAFT_DIR)) {
      return derived(setting, Settings.DATA_DIR, raftFolder().toString());
    }
    if (setting.equals(Settings.HISTORY_BYTES)) {
      return derived(setting, Settings.DISK_QUOTA_BYTES, Long.toString(historyBytes()));
    }
    if (setting.equals(Settings.HEARTBEAT_TIMEOUT)) {
      return derived(setting, Settings.ELECTION_TIMEOUT, GoDuration.format(heartbeatTimeout()));
    }
    return setting.equals(Settings.ELECTION_TIMEOUT)
        ? derived(setting, Settings.HEARTBEAT_TIMEOUT, GoDuration.format(electionTimeout()))
        : assigned(setting);
  }

  private Assigned derived(Setting<?> setting, Setting<?> other, String text) {
    return isSet(setting) || !isSet(other)
        ? assigned(setting)
        : new Assigned(text, text, "follows " + other.name());
  }

  /** Returns all values in effect, as YAML that can be read back. Secrets are redacted. */
  public String print() {
    return print((_, text) -> text);
  }

  /** Works as {@link #print()}, but also redacts what may hide a secret, such as some URLs. */
  public String printForStrangers() {
    return print(Configuration::forStrangers);
  }

  private static String forStrangers(Setting<?> setting, String text) {
    // The cluster's name is a token to users of etcd.
    boolean isSensitive =
        setting.equals(EncryptionSettings.KEY) || setting.equals(MemberSettings.CLUSTER_NAME);
    boolean hasUserOrQuery = text.contains("@") || text.contains("?") || text.contains("#");
    return hasUserOrQuery || (isSensitive && !text.isEmpty()) ? "REDACTED" : text;
  }

  private String print(BiFunction<Setting<?>, String, String> shown) {
    StringBuilder out = new StringBuilder();
    String section = "";
    for (Setting<?> setting : Settings.all()) {
      int dot = setting.name().indexOf('.');
      if (!setting.name().substring(0, dot).equals(section)) {
        section = setting.name().substring(0, dot);
        out.append(section).append(":\n");
      }
      Assigned assigned = inEffect(setting);
      boolean hidden = setting.isSecret() && !assigned.text().isEmpty();
      String text = hidden ? "REDACTED" : shown.apply(setting, assigned.text());
      out.append("  ").append(setting.name().substring(dot + 1)).append(": ");
      out.append('"').append(text.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
      if (!assigned.isDefault()) {
        out.append("  # ").append(assigned.origin());
      }
      out.append('\n');
    }
    return out.toString();
  }

  /** Returns the exception for a setting whose value is wrong. It says where the value was set. */
  ConfigException error(Setting<?> setting, String what) {
    return new ConfigException(origin(setting) + ": " + setting.name() + ": " + what);
  }
}
