package io.raftkv.testkit.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Master keys in memory. A ciphertext is a random text under which this object remembers the data
 * key, so no other instance can unwrap it. Thread-safe.
 */
public final class MemoryMasterKeys implements MasterKeys {
  private final String location = "memory:" + UUID.randomUUID();
  private final Map<String, Map<String, byte[]>> dataKeysByMasterKey = new HashMap<>();
  private int version;
  private boolean failing;
  private int refusedUnwraps;

  /** Creates a source with one master key, whose name no other instance has. */
  public MemoryMasterKeys() {
    rotate();
  }

  /** Makes a new master key the current one. The former keys still unwrap. */
  public synchronized void rotate() {
    version++;
    dataKeysByMasterKey.put(currentName(), new HashMap<>());
  }

  /** Forgets all master keys but the current one. */
  public synchronized void forgetOldKeys() {
    dataKeysByMasterKey.keySet().removeIf(name -> !name.equals(currentName()));
  }

  /** Replaces the current master key by a new one with the same name. */
  public synchronized void replaceCurrentKey() {
    dataKeysByMasterKey.put(currentName(), new HashMap<>());
  }

  /** Makes this number of calls of {@link #unwrap} fail, while {@link #wrap} works. */
  public synchronized void refuseUnwraps(int count) {
    refusedUnwraps = count;
  }

  /** Makes {@link #wrap} and {@link #unwrap} fail, or work again. */
  public synchronized void fail(boolean failing) {
    this.failing = failing;
  }

  /** Returns the name of the current master key. */
  public synchronized String currentName() {
    return location + ":v" + version;
  }

  @Override
  public synchronized Wrapped wrap(byte[] dataKey) throws IOException {
    checkReachable();
    Wrapped wrapped = new Wrapped(currentName(), UUID.randomUUID().toString());
    dataKeysByMasterKey
        .computeIfAbsent(wrapped.masterKey(), _ -> new HashMap<>())
        .put(wrapped.ciphertext(), dataKey.clone());
    return wrapped;
  }

  @Override
  public synchronized Optional<byte[]> unwrap(Wrapped wrapped) throws IOException {
    checkReachable();
    if (refusedUnwraps > 0) {
      refusedUnwraps--;
      throw new IOException(location + " refuses to decrypt");
    }
    Map<String, byte[]> dataKeys = dataKeysByMasterKey.get(wrapped.masterKey());
    if (dataKeys == null) {
      return Optional.empty();
    }
    byte[] dataKey = dataKeys.get(wrapped.ciphertext());
    if (dataKey == null) {
      throw new IOException(location + " refuses the ciphertext");
    }
    return Optional.of(dataKey.clone());
  }

  private void checkReachable() throws IOException {
    if (failing) {
      throw new IOException(location + " is not reachable");
    }
  }

  @Override
  public String describe() {
    return location;
  }

  @Override
  public boolean isRemote() {
    return false;
  }
}
