package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The addresses of the sources of master keys. The first source wraps, and all sources unwrap.
 * Immutable.
 *
 * @param addresses each is {@code file:PATH}, {@code env:NAME}, {@code aws-kms:KEY} or {@code
 *     vault:URL}, and has no comma
 */
public record KeySources(List<String> addresses) {
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(250);
  private static final Duration RETRY_LIMIT = Duration.ofSeconds(30);

  /** Checks the addresses as {@link #parse} does. */
  public KeySources {
    addresses = addresses.stream().map(String::strip).toList();
    addresses.forEach(SourceAddress::parse);
  }

  /**
   * Parses addresses that are separated by commas. An empty text gives no source.
   *
   * @throws IllegalArgumentException if an address is invalid; the message completes "must be", and
   *     never repeats the text, which may be a key
   */
  public static KeySources parse(String text) {
    return new KeySources(text.isBlank() ? List.of() : Arrays.asList(text.split(",", -1)));
  }

  /** Returns whether there is no source. */
  public boolean isEmpty() {
    return addresses.isEmpty();
  }

  /**
   * Returns the master keys of all sources. They read no file and connect to nothing before their
   * first use. Without a source, they fail to wrap and know no master key.
   *
   * @param environment the environment variables, with keys and with the settings of the services
   */
  public MasterKeys open(Map<String, String> environment) {
    KeyEnvironment variables = new KeyEnvironment(environment);
    return new SourceChain(
        addresses.stream().map(address -> SourceAddress.parse(address).open(variables)).toList());
  }

  /**
   * Returns the master keys as {@link #open} does. Each of their calls is retried for 30 s while a
   * key service throttles, fails or is not reachable.
   *
   * @param log gets a line before each retry
   */
  public MasterKeys openRetrying(Map<String, String> environment, Consumer<String> log) {
    return new RetriedKeys(open(environment), FIRST_BACKOFF, RETRY_LIMIT, log);
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return String.join(",", addresses);
  }
}
