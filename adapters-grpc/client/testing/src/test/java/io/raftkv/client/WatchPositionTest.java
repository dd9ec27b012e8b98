package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.WatchResponse;
import org.junit.jupiter.api.Test;

final class WatchPositionTest {
  private final WatchPosition position = new WatchPosition(WatchQuery.prefix("a").from(5));

  private boolean isNews(long revision, String token) {
    return position.signal(
            WatchResponse.newBuilder()
                .setChanges(WatchResponse.Changes.newBuilder().setRevision(revision))
                .setResumeToken(token)
                .build())
        != null;
  }

  private String start() {
    return position.request().getStartRevision() + " " + position.request().getResumeToken();
  }

  @Test
  void aTokenTakesThePlaceOfTheRevisionWhileThereIsOne() {
    assertTrue(isNews(9, "t1") && isNews(6, "t2") && isNews(6, "t3"));
    assertEquals("0 t3", start());
    assertTrue(isNews(12, ""));
    assertFalse(isNews(12, ""));
    assertEquals("13 ", start());
  }

  @Test
  void aRestartForgetsTheToken() {
    assertTrue(isNews(9, "t1"));
    position.restart();
    assertEquals("0 ", start());
  }

  @Test
  void fragmentsCountOnlyWithTheLastOneOfTheSameStream() {
    WatchResponse.Builder part = WatchResponse.newBuilder();
    part.getChangesBuilder()
        .setRevision(7)
        .setFragment(true)
        .addEventsBuilder()
        .setType(EventType.EVENT_TYPE_DELETE);
    assertNull(position.signal(part.build()));
    assertEquals("5 ", start());
    assertNull(position.signal(part.build()));
    part.getChangesBuilder().setFragment(false);
    assertEquals(
        2,
        assertInstanceOf(WatchSignal.Changes.class, position.signal(part.build())).events().size());
    assertEquals("8 ", start());
  }
}
