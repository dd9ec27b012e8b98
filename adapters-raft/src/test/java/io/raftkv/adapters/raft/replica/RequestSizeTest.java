package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestSizeTest {
  private static final long MOST = 4 << 20;

  private final RequestSize size = new RequestSize(MOST);

  @ParameterizedTest(name = "{0} bytes a second")
  @ValueSource(longs = {64_000, 250_000, 1_250_000})
  void noRequestTakesMuchOverASecond(long rate) {
    for (int i = 0; i < 100; i++) {
      assertTrue(i < 3 || size.bytes() <= rate * 11 / 10, size.bytes() + " bytes");
      size.answered(size.bytes(), 2 * size.bytes() > rate);
    }
    assertTrue(size.bytes() > rate / 8, "the link stays busy");
  }

  @Test
  void onlyFullRequestsProveAFastLink() {
    size.answered(100, false);
    assertEquals(RequestSize.FIRST_BYTES, size.bytes());
    for (int i = 0; i < 5; i++) {
      size.answered(size.bytes(), false);
    }
    assertEquals(MOST, size.bytes());
  }
}
