package io.raftkv.testkit.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MasterKeys.Wrapped;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MemoryMasterKeysTest extends MasterKeysContract {
  private final MemoryMasterKeys memory = new MemoryMasterKeys();

  @Override
  protected MasterKeys create() {
    return memory;
  }

  @Override
  protected MasterKeys createOther() {
    return new MemoryMasterKeys();
  }

  @Override
  protected MasterKeys rotate(MasterKeys keys) {
    memory.rotate();
    return keys;
  }

  @Test
  void forgetsOnlyOldKeys() throws IOException {
    Wrapped old = memory.wrap(dataKey(1));
    memory.rotate();
    Wrapped current = memory.wrap(dataKey(2));
    memory.forgetOldKeys();
    assertEquals(Optional.empty(), memory.unwrap(old));
    assertArrayEquals(dataKey(2), memory.unwrap(current).orElseThrow());
  }

  @Test
  void failsOnDemand() throws IOException {
    Wrapped wrapped = memory.wrap(dataKey(1));
    memory.fail(true);
    assertThrows(IOException.class, () -> memory.wrap(dataKey(1)));
    assertThrows(IOException.class, () -> memory.unwrap(wrapped));
    memory.fail(false);
    assertArrayEquals(dataKey(1), memory.unwrap(wrapped).orElseThrow());
  }
}
