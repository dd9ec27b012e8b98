package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A file with one master key on each line. A {@code #} starts a comment. */
record KeyFile(String path) implements SourceAddress {
  static KeyFile parse(String path) {
    if (path.isEmpty()
        || Character.isWhitespace(path.charAt(0))
        || path.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "file:PATH, with the path of a file right after the colon");
    }
    return new KeyFile(path);
  }

  @Override
  public MasterKeys open(KeyEnvironment variables) {
    return new LocalKeys(this, this::read);
  }

  private List<LocalKey> read() throws IOException {
    List<String> lines = SmallFile.read("key file", path).lines().toList();
    List<LocalKey> keys = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String text = lines.get(i).split("#", 2)[0].strip();
      if (text.isEmpty()) {
        continue;
      }
      Optional<LocalKey> key = LocalKey.parse(text);
      if (key.isEmpty()) {
        throw new IOException(
            "line " + (i + 1) + " of the key file " + path + " must be " + LocalKey.FORM);
      }
      keys.add(key.get());
    }
    if (keys.isEmpty()) {
      throw new IOException("the key file " + path + " has no key; a key is " + LocalKey.FORM);
    }
    return keys;
  }

  @Override
  public String toString() {
    return "file:" + path;
  }
}
