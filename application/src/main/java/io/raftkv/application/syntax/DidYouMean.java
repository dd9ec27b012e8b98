package io.raftkv.application.syntax;

import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds the name that a mistyped word most likely meant. */
public final class DidYouMean {
  /** The longest word that is compared. Longer ones would take time, and resemble no name. */
  private static final int CHARS_MAX = 64;

  private DidYouMean() {}

  /** Returns the nearest of the names, or null if none is near, since a wild guess misleads. */
  public static @Nullable String nearest(String mistyped, Collection<String> names) {
    if (mistyped.length() > CHARS_MAX) {
      return null;
    }
    String nearest = null;
    int least = Math.max(1, mistyped.length() / 3) + 1;
    for (String name : names) {
      int distance = distance(mistyped.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT));
      if (distance < least) {
        least = distance;
        nearest = name;
      }
    }
    return nearest;
  }

  /** Source: V. Levenshtein, "Binary codes capable of correcting deletions..." (1966). */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substituted = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substituted, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[b.length()];
  }
}
