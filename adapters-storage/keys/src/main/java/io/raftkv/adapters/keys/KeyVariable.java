package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** An environment variable with master keys, which are separated by commas or white space. */
record KeyVariable(String name) implements SourceAddress {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern WORD = Pattern.compile("[^,\\s]+");

  static KeyVariable parse(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("env:NAME, with the name of an environment variable");
    }
    return new KeyVariable(name);
  }

  @Override
  public MasterKeys open(KeyEnvironment variables) {
    return new LocalKeys(this, () -> read(variables.get(name).orElse("")));
  }

  private List<LocalKey> read(String value) throws IOException {
    List<LocalKey> keys = new ArrayList<>();
    for (String word : WORD.matcher(value).results().map(MatchResult::group).toList()) {
      Optional<LocalKey> key = LocalKey.parse(word);
      if (key.isEmpty()) {
        throw new IOException(
            "key " + (keys.size() + 1) + " of the variable " + name + " must be " + LocalKey.FORM);
      }
      keys.add(key.get());
    }
    if (keys.isEmpty()) {
      throw new IOException(
          "the variable " + name + " is not set or has no key; a key is " + LocalKey.FORM);
    }
    return keys;
  }

  @Override
  public String toString() {
    return "env:" + name;
  }
}
