package io.raftkv.client.cli.io;

/** Prefixes that users mean as folders. */
public final class Folders {
  private Folders() {}

  /**
   * Adds a slash after a last letter or digit. Otherwise {@code shop} would cover {@code shopping}.
   */
  public static String of(String prefix) {
    boolean endsWithName =
        !prefix.isEmpty() && Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()));
    return endsWithName ? prefix + "/" : prefix;
  }
}
