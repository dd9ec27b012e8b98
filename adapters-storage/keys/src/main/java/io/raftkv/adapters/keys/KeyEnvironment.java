package io.raftkv.adapters.keys;

import java.util.Map;
import java.util.Optional;

/**
 * The environment variables that configure the sources of master keys. This class is no record, so
 * that its text shows no secret.
 */
final class KeyEnvironment {
  private final Map<String, String> values;

  KeyEnvironment(Map<String, String> values) {
    this.values = Map.copyOf(values);
  }

  /** Returns a value without surrounding spaces. A blank variable counts as not set. */
  Optional<String> get(String name) {
    return Optional.ofNullable(values.get(name)).map(String::strip).filter(text -> !text.isEmpty());
  }
}
