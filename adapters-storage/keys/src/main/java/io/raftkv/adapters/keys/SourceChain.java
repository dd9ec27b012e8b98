package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Several sources of master keys as one. The first source wraps, and each is tried in turn to
 * unwrap.
 */
final class SourceChain implements MasterKeys {
  private final List<MasterKeys> sources;

  SourceChain(List<MasterKeys> sources) {
    this.sources = sources;
  }

  @Override
  public Wrapped wrap(byte[] dataKey) throws IOException {
    if (sources.isEmpty()) {
      throw new IOException("no source of master keys is set");
    }
    return sources.getFirst().wrap(dataKey);
  }

  @Override
  public Optional<byte[]> unwrap(Wrapped wrapped) throws IOException {
    List<IOException> failures = new ArrayList<>();
    for (MasterKeys source : sources) {
      try {
        Optional<byte[]> dataKey = source.unwrap(wrapped);
        if (dataKey.isPresent()) {
          return dataKey;
        }
      } catch (IOException e) {
        failures.add(e);
      }
    }
    if (failures.isEmpty()) {
      return Optional.empty();
    }
    // A source that failed may have the master key, so the caller must not take it for unknown.
    throw TransientException.of(
        failures.stream().anyMatch(TransientException.class::isInstance),
        failures.stream().map(IOException::getMessage).collect(Collectors.joining("; ")),
        failures.getFirst());
  }

  @Override
  public String describe() {
    return sources.isEmpty()
        ? "no source"
        : sources.stream().map(MasterKeys::describe).collect(Collectors.joining(", "));
  }

  @Override
  public boolean isRemote() {
    return !sources.isEmpty() && sources.getFirst().isRemote();
  }
}
