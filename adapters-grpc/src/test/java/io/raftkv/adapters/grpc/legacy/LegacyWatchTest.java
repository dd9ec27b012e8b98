package io.raftkv.adapters.grpc.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.kvstore.WatchEvent;
import io.raftkv.protocol.kvstore.WatchRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the watches of clients of the first RaftKV. */
final class LegacyWatchTest {
  private ServedCalls served;
  private KVStoreGrpc.KVStoreBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = KVStoreGrpc.newBlockingStub(served.channel).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private void put(String key, String value) {
    served.live.store().put(Key.of(key), Value.of(value), null, Precondition.NONE, null).join();
  }

  private void delete(String key) {
    served.live.store().delete(Key.of(key), Precondition.NONE, null).join();
  }

  @Test
  void sendsAMessageForEachKey() {
    put("a", "1");
    Iterator<WatchEvent> events =
        client.watch(WatchRequest.newBuilder().setKeyPrefix("a").setSendInitialValue(true).build());
    WatchEvent initial = events.next();
    assertEquals("a=1 initial 1", text(initial));
    assertEquals(1, initial.getRevision());
    put("b", "1");
    put("a", "2");
    delete("a");
    WatchEvent changed = events.next();
    assertEquals("a=2 put 2", text(changed));
    assertEquals(3, changed.getRaftIndex());
    assertEquals(3, changed.getRevision());
    assertEquals(1_700_000_000_000_000_000L, changed.getTimestamp());
    assertEquals("a= delete 0", text(events.next()));
  }

  private static String text(WatchEvent event) {
    return event.getKey()
        + "="
        + event.getValue().toStringUtf8()
        + " "
        + event.getOperation()
        + " "
        + event.getVersion();
  }

  /** The old clients resume at the last event's raft_index + 1. */
  @Test
  void resumesAfterTheLastRaftIndex() {
    put("a/1", "1");
    for (int i = 0; i < 5; i++) {
      delete("missing"); // entries of the log that make no revision
    }
    served
        .live
        .store()
        .batch(
            List.of(
                new Command.Put(Key.of("a/2"), Value.of("2"), 0, Precondition.NONE),
                new Command.Put(Key.of("a/3"), Value.of("3"), 0, Precondition.NONE),
                new Command.Put(Key.of("b/1"), Value.of("1"), 0, Precondition.NONE)),
            null)
        .join();
    put("a/4", "4");
    assertTrue(served.live.machine().view().appliedIndex() > 6);
    assertEquals(List.of("a/1", "a/2", "a/3", "a/4"), resumed(0, 4));
    assertEquals(List.of("a/2", "a/3", "a/4"), resumed(1, 3));
    assertEquals(List.of("a/2", "a/3", "a/4"), resumed(2, 3), "the revision had not ended");
    assertEquals(List.of("a/4"), resumed(3, 1));
  }

  /** Reads some events, loses the connection, and returns the next events of the resumed watch. */
  private List<String> resumed(int read, int next) {
    long index = 0;
    Iterator<WatchEvent> before = watch("a/", 1);
    for (int i = 0; i < read; i++) {
      index = before.next().getRaftIndex();
    }
    Iterator<WatchEvent> after = watch("a/", index + 1);
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < next; i++) {
      keys.add(after.next().getKey());
    }
    return keys;
  }

  private Iterator<WatchEvent> watch(String prefix, long start) {
    return client.watch(
        WatchRequest.newBuilder().setKeyPrefix(prefix).setStartRevision(start).build());
  }

  @Test
  void resumesAfterTheInitialKeys() {
    put("a/1", "1");
    put("a/2", "2");
    put("b/1", "1");
    Iterator<WatchEvent> events =
        client.watch(
            WatchRequest.newBuilder().setKeyPrefix("a/").setSendInitialValue(true).build());
    assertEquals(0, events.next().getRaftIndex(), "there are more");
    long index = events.next().getRaftIndex();
    put("a/3", "3");
    assertEquals("a/3", watch("a/", index + 1).next().getKey());
  }

  @Test
  void startsAtARevisionAndFiltersOperations() {
    put("a", "1");
    put("a", "2");
    delete("a");
    Iterator<WatchEvent> events =
        client.watch(WatchRequest.newBuilder().setStartRevision(2).addOperations("put").build());
    assertEquals("a=2 put 2", text(events.next()));
    put("a", "3");
    assertEquals("a=3 put 1", text(events.next()));
    Iterator<WatchEvent> bad =
        client.watch(WatchRequest.newBuilder().addOperations("touch").build());
    assertEquals(
        "INVALID_ARGUMENT invalid_request",
        ServedCalls.codes(assertThrows(StatusRuntimeException.class, bad::next)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "                         | put put cas delete",
        "put delete               | put put delete",
        "put                      | put put",
        "put put_ttl              | put put_ttl",
        "put_ttl                  | put_ttl",
        "cas                      | cas",
        "put delete cas put_ttl   | put put_ttl cas delete",
      })
  void distinguishesKindsOfWrites(@Nullable String requested, String expected) {
    put("a", "1");
    served
        .live
        .store()
        .put(Key.of("a"), Value.of("2"), Duration.ofHours(1), Precondition.NONE, null)
        .join();
    served
        .live
        .store()
        .put(Key.of("a"), Value.of("3"), null, new Precondition.VersionIs(2), null)
        .join();
    delete("a");
    Iterator<WatchEvent> events =
        client.watch(
            WatchRequest.newBuilder()
                .setStartRevision(1)
                .addAllOperations(requested == null ? List.of() : List.of(requested.split(" ", -1)))
                .build());
    for (String operation : expected.split(" ", -1)) {
      assertEquals(operation, events.next().getOperation());
    }
  }

  @Test
  void onlyTheLastEventOfALargeRevisionHasItsRaftIndex() {
    served.live.writeLargeDeletion();
    Iterator<WatchEvent> events = watch("k1", 4);
    for (int i = 1_000; i < 2_000; i++) {
      WatchEvent event = events.next();
      assertEquals("k" + i, event.getKey());
      assertEquals(i < 1_999 ? 3 : 4, event.getRaftIndex());
    }
  }
}
