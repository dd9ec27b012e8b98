package io.raftkv.bootstrap.config;

/**
 * A setting of the server.
 *
 * @param name the name, such as {@code server.http_addr}
 * @param defaultText the value without any configuration
 * @param help one line for operators
 * @param kind whether the value is a secret
 * @param scope whether the members of a cluster must agree on it
 */
@SuppressWarnings("exports") // other modules need no types, only values
public record Setting<T>(
    String name, SettingType<T> type, String defaultText, String help, Kind kind, Scope scope) {
  /**
   * The ways in which a setting concerns the other members. {@link SharedSettings} compares them.
   */
  public enum Scope {
    /** Each node has its own value. */
    NODE,
    /** All members need the same value. */
    CLUSTER,
    /** Each node has its own value, such as a file, but all members need one if any has one. */
    ALL_OR_NONE
  }

  public enum Kind {
    PLAIN,
    SECRET
  }

  boolean isSecret() {
    return kind == Kind.SECRET;
  }

  /** Returns the flag, without the dashes in front. */
  String flag() {
    return name.replace('_', '-');
  }

  T read(String text) throws SettingType.BadValueException {
    return type.reader().read(text);
  }
}
