package io.raftkv.application.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.trace.RequestTrace;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestIdsTest {
  private static final String TRACEPARENT =
      "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  private final RequestIds ids = new RequestIds(ThreadLocalRandom.current());

  @Test
  void idsFromTheClientAreFollowed() {
    RequestTrace named = ids.choose("order-17", null);
    assertEquals(new RequestTrace("order-17", null, true), named);
    assertEquals(Map.of("request_id", "order-17"), named.fields());

    RequestTrace traced = ids.choose(null, TRACEPARENT);
    assertTrue(traced.isFromClient());
    assertEquals(
        Map.of(
            "request_id",
            traced.requestId(),
            "trace_id",
            "4bf92f3577b34da6a3ce929d0e0e4736",
            "span_id",
            "00f067aa0ba902b7"),
        traced.fields());
  }

  @Test
  void requestsWithoutAnIdGetANewOne() {
    RequestTrace one = ids.choose(null, null);
    assertFalse(one.isFromClient());
    assertNull(one.parent());
    assertNotEquals(one.requestId(), ids.choose(null, null).requestId());
    assertNotEquals(one.requestId(), new RequestIds(ThreadLocalRandom.current()).next());
  }

  /** Each of these texts would corrupt a log line or the head of a response. */
  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "a\nERROR forged", "a\"}", "é", "${jndi:x}", "\u001b[31m"})
  void rejectsIdsThatCouldCorruptALine(String malformed) {
    RequestTrace trace = ids.choose(malformed, malformed);
    assertNotEquals(malformed, trace.requestId());
    assertFalse(trace.isFromClient());
  }

  @Test
  void limitsTheLengthOfIds() {
    assertEquals("x".repeat(128), ids.choose("x".repeat(128), null).requestId());
    assertFalse(ids.choose("x".repeat(129), null).isFromClient());
  }
}
