package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The master keys of a file or a variable. Each call reads them again. */
final class LocalKeys implements MasterKeys {
  /** A reader of the keys in one file or variable. */
  interface KeyReader {
    /** Returns at least one key. The first key is the current one. */
    List<LocalKey> read() throws IOException;
  }

  private final SourceAddress address;
  private final KeyReader reader;

  LocalKeys(SourceAddress address, KeyReader reader) {
    this.address = address;
    this.reader = reader;
  }

  @Override
  public Wrapped wrap(byte[] dataKey) throws IOException {
    LocalKey current = reader.read().getFirst();
    return new Wrapped(current.name(), current.encrypt(dataKey));
  }

  @Override
  public Optional<byte[]> unwrap(Wrapped wrapped) throws IOException {
    if (!wrapped.masterKey().startsWith(LocalKey.PREFIX)) {
      return Optional.empty();
    }
    for (LocalKey key : reader.read()) {
      if (key.name().equals(wrapped.masterKey())) {
        return Optional.of(key.decrypt(wrapped.ciphertext()).orElseThrow(() -> damaged(key)));
      }
    }
    return Optional.empty();
  }

  private IOException damaged(LocalKey key) {
    return new IOException(
        address + " has the master key " + key.name() + ", but the wrapped data key is damaged");
  }

  @Override
  public String describe() {
    try {
      return reader.read().stream()
          .map(LocalKey::name)
          .collect(Collectors.joining(", ", address + " (which has ", ")"));
    } catch (IOException unreadable) {
      return address.toString();
    }
  }

  @Override
  public boolean isRemote() {
    return false;
  }
}
