package io.raftkv.bootstrap.startup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Tests which collectors the guard trusts. {@code StoreFullIT} has a start that it refuses. */
final class HeapGuardTest {
  @Test
  void trustsNoCollectorThatClearsTheReserveOfAHalfEmptyHeap() {
    assertFalse(HeapGuard.clearsOnlyIfFull("ZGC Minor Cycles"));
    assertFalse(HeapGuard.clearsOnlyIfFull("Shenandoah Pauses"));
    assertTrue(HeapGuard.clearsOnlyIfFull("G1 Young Generation"));
    assertTrue(HeapGuard.clearsOnlyIfFull("Copy"));
  }
}
