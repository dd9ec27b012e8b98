package io.raftkv.domain.key;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LockKeysTest {
  @Test
  void aNameHasALeaseExactlyAsJavaPrintsIt() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      long lease = i == 0 ? Long.MIN_VALUE : random.nextLong() >> random.nextInt(64);
      assertEquals(lease, LockKeys.leaseNamedBy(Key.of("a/" + Long.toString(lease, 16))));
    }
  }

  @Test
  void otherNamesHaveNone() {
    for (String name :
        List.of(
            "a",
            "/a",
            "a/",
            "a/0a",
            "a/A",
            "a/-0",
            "a/--1",
            "a-1",
            "a/g1",
            "a/1/",
            "a/8000000000000000",
            "a/-8000000000000001",
            "a/11111111111111111")) {
      assertEquals(0, LockKeys.leaseNamedBy(Key.of(name)), name);
    }
  }
}
