package io.raftkv.client.cli.context;

import io.raftkv.client.cli.io.CliException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A token or an API key that the user has given.
 *
 * @param name the flag, variable or file from which it comes, for messages
 */
record Credential(Kind kind, Source source, String name, String secret) {
  enum Kind {
    TOKEN,
    API_KEY
  }

  /** The places of a credential. Each overrides those before it. */
  enum Source {
    FILE,
    VARIABLE,
    /** An option of {@code kvcli shell} itself. */
    SHELL_OPTION,
    /** The last login or logout in a shell. */
    SHELL_LOGIN,
    OPTION
  }

  /**
   * Returns the credential that overrides all others; null if there is none. No other credential
   * replaces an empty one, as a failed login leaves it: the other may have more rights.
   *
   * @throws CliException if that credential is empty or malformed, or if two have the same source
   */
  static @Nullable Credential choose(List<Credential> given) {
    List<Credential> ranked =
        given.stream().sorted(Comparator.comparing(Credential::source).reversed()).toList();
    if (ranked.isEmpty()) {
      return null;
    }
    Credential first = ranked.getFirst();
    if (ranked.size() > 1 && ranked.get(1).source == first.source) {
      throw new CliException(
          CliException.USAGE,
          "both "
              + first.name
              + " and "
              + ranked.get(1).name
              + " are set; remove the one that you do not mean");
    }
    first.check();
    return first;
  }

  private void check() {
    if (secret.isEmpty()) {
      throw new CliException(
          CliException.NOT_AUTHORISED,
          source == Source.SHELL_LOGIN
              ? "this shell has logged out, or its login has failed; log in again"
              : name + " is empty, perhaps after a failed login; give it a value, or remove it");
    }
    if (!secret.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      // The HTTP client's own message would show the secret.
      throw new CliException(
          CliException.USAGE,
          name
              + " holds a line break, a space or another character that a header cannot carry; check how it was set");
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
