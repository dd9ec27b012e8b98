package io.raftkv.application.syntax;

/**
 * A revision as users write it: RaftKV's own as a number, or one of etcd's API as {@code etcd:N}.
 */
public final class Revisions {
  public static final String ETCD = "etcd:";

  private Revisions() {}

  /** Returns RaftKV's revision, or a negative number if the text names none. */
  public static long parse(String text) {
    try {
      return text.startsWith(ETCD)
          ? Math.max(0, Long.parseLong(text.substring(ETCD.length()))) - 1
          : Long.parseLong(text);
    } catch (NumberFormatException _) {
      return -1;
    }
  }
}
