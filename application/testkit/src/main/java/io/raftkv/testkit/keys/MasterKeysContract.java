package io.raftkv.testkit.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MasterKeys.Wrapped;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** The tests that every source of {@link MasterKeys} must pass. */
public abstract class MasterKeysContract {
  protected MasterKeysContract() {}

  /** Returns a source with one master key. A test calls this method once. */
  protected abstract MasterKeys create() throws IOException;

  /** Returns a source of the same kind with an unrelated master key. */
  protected abstract MasterKeys createOther() throws IOException;

  /**
   * Gives the source a new current master key, and keeps the former key.
   *
   * @return the same source, unless its keys can change only with a restart
   */
  protected abstract MasterKeys rotate(MasterKeys keys) throws IOException;

  /** Returns a data key that depends only on the seed. */
  protected static byte[] dataKey(int seed) {
    byte[] bytes = new byte[32];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  @Test
  public void unwrapsWhatItWrapped() throws IOException {
    MasterKeys keys = create();
    byte[] given = dataKey(1);
    Wrapped first = keys.wrap(given);
    Wrapped second = keys.wrap(dataKey(2));
    assertArrayEquals(dataKey(1), given);
    assertArrayEquals(dataKey(1), keys.unwrap(first).orElseThrow());
    assertArrayEquals(dataKey(2), keys.unwrap(second).orElseThrow());
    assertEquals(first.masterKey(), second.masterKey());
  }

  @Test
  public void wrapsIntoPrintableTextsThatHideTheDataKey() throws IOException {
    MasterKeys keys = create();
    Wrapped wrapped = keys.wrap(dataKey(1));
    for (String text : List.of(wrapped.masterKey(), wrapped.ciphertext())) {
      assertTrue(text.matches("[!-~]+"), text);
      assertFalse(text.contains(Base64.getEncoder().encodeToString(dataKey(1))), text);
      assertFalse(text.contains(HexFormat.of().formatHex(dataKey(1))), text);
    }
    assertNotEquals(wrapped.ciphertext(), keys.wrap(dataKey(1)).ciphertext());
  }

  @Test
  public void showsARotationInTheNameAndStillUnwrapsOlderDataKeys() throws IOException {
    MasterKeys keys = create();
    Wrapped before = keys.wrap(dataKey(1));
    MasterKeys rotated = rotate(keys);
    Wrapped after = rotated.wrap(dataKey(2));
    assertNotEquals(before.masterKey(), after.masterKey());
    assertArrayEquals(dataKey(1), rotated.unwrap(before).orElseThrow());
    assertArrayEquals(dataKey(2), rotated.unwrap(after).orElseThrow());
  }

  @Test
  public void doesNotKnowTheMasterKeysOfOtherSources() throws IOException {
    MasterKeys keys = create();
    Wrapped own = keys.wrap(dataKey(1));
    assertEquals(Optional.empty(), createOther().unwrap(own));
    assertEquals(Optional.empty(), keys.unwrap(new Wrapped("other:key", own.ciphertext())));
  }

  @Test
  public void refusesDamagedCiphertextsInOneLine() throws IOException {
    MasterKeys keys = create();
    Wrapped wrapped = keys.wrap(dataKey(1));
    String whole = wrapped.ciphertext();
    int at = whole.length() - 8;
    String changed =
        whole.substring(0, at) + (whole.charAt(at) == 'A' ? 'B' : 'A') + whole.substring(at + 1);
    for (String damaged : List.of(changed, whole.substring(0, at), "AAAA", "\"?\\", "")) {
      IOException refusal =
          assertThrows(
              IOException.class, () -> keys.unwrap(new Wrapped(wrapped.masterKey(), damaged)));
      assertEquals(1, String.valueOf(refusal.getMessage()).lines().count(), refusal::toString);
    }
  }

  @Test
  public void describesItselfInOneLine() throws IOException {
    assertEquals(1, create().describe().lines().count());
  }

  @Test
  public void servesSeveralThreads() throws IOException, InterruptedException, ExecutionException {
    MasterKeys keys = create();
    List<Future<byte[]>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (int seed = 0; seed < 8; seed++) {
        byte[] dataKey = dataKey(seed);
        results.add(threads.submit(() -> keys.unwrap(keys.wrap(dataKey)).orElseThrow()));
      }
    }
    for (int seed = 0; seed < results.size(); seed++) {
      assertArrayEquals(dataKey(seed), results.get(seed).get());
    }
  }
}
