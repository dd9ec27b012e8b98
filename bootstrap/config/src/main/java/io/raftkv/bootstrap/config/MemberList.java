package io.raftkv.bootstrap.config;

import java.util.Map;

/** Reads a list of members for a tool, as the server reads {@code raft.initial_cluster}. */
public final class MemberList {
  private MemberList() {}

  /**
   * Returns the addresses of the members, by name.
   *
   * @throws IllegalArgumentException with a message that completes "must be"
   */
  public static Map<String, String> parse(String text) {
    try {
      return SettingType.MEMBERS.reader().read(text);
    } catch (SettingType.BadValueException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
