package io.raftkv.adapters.backup;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of keys that age accepts and RaftKV does not, recognized by their first characters. */
final class UnsupportedAgeKeys {
  /**
   * The command that creates a usable key. Since age 1.4 it needs the option, which age 1.3 accepts
   * as well.
   */
  static final String COMMAND = "age-keygen -pq=false -o key.txt";

  private static final List<Kind> KINDS =
      List.of(
          new Kind("post-quantum keys", "age1pq1|AGE-SECRET-KEY-PQ-1"),
          // A usable public key with a mistyped character also has a second 1, but its own length.
          new Kind("keys of plugins", "(?!.{62}$)age1[a-z0-9+._-]+1|AGE-PLUGIN-[A-Z0-9+._-]+-1"),
          new Kind("SSH keys", "(sk-)?(ssh|ecdsa)-[a-z0-9-]+|-----BEGIN [A-Z ]*PRIVATE KEY-----"),
          new Kind("keys with a passphrase", "-----BEGIN AGE ENCRYPTED FILE-----|age-encryption"));

  private record Kind(String name, Pattern beginning) {
    Kind(String name, String beginning) {
      this(name, Pattern.compile(beginning, Pattern.CASE_INSENSITIVE));
    }
  }

  private UnsupportedAgeKeys() {}

  /**
   * Returns the kind of the key, in the plural and with the characters that mark it, such as {@code
   * post-quantum keys (age1pq1...)}. The rest of the key is left out, since it may be secret.
   */
  static Optional<String> kind(String key) {
    for (Kind kind : KINDS) {
      Matcher beginning = kind.beginning().matcher(key);
      if (beginning.lookingAt()) {
        return Optional.of(kind.name() + " (" + beginning.group() + "...)");
      }
    }
    return Optional.empty();
  }
}
