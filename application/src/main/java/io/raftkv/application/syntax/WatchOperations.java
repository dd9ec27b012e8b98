package io.raftkv.application.syntax;

import io.raftkv.domain.mvcc.KeyChange.Kind;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The words that the APIs use for the kinds of changes. */
public final class WatchOperations {
  private WatchOperations() {}

  /** Returns the word for a kind of change. */
  public static String word(Kind kind) {
    return switch (kind) {
      case PUT -> "put";
      case DELETE -> "delete";
      case EXPIRE -> "expire";
      case TTL -> "ttl";
    };
  }

  /** Returns the kind of change for a word, or null if there is none. */
  public static @Nullable Kind kind(String word) {
    for (Kind kind : Kind.values()) {
      if (word(kind).equals(word)) {
        return kind;
      }
    }
    return null;
  }

  /** Returns all words, as a text for people. */
  public static String known() {
    return Arrays.stream(Kind.values())
        .map(WatchOperations::word)
        .collect(Collectors.joining(", "));
  }
}
