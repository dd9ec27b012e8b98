package io.raftkv.domain.dedup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.StateHash;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The requests with UUIDs in a {@link ClientTable}. Request n has the fingerprint n. */
final class UuidTableTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final UUID ANN = new UUID(1, 1);
  private static final UUID BOB = new UUID(2, 2);

  private final StateHash hash = new StateHash();
  private final ClientTable table = new ClientTable(RequestLimits.STANDARD, hash);

  private static String client(long n) {
    return RequestId.of(new UUID(7, n)).client();
  }

  private static Outcome outcome(long n) {
    return new Outcome.Written(1_000_000_000 + n, 1);
  }

  private void write(long n, long millis) {
    table.setTime(millis);
    table.remember(client(n), 1, n, outcome(n));
  }

  private @Nullable Outcome recall(long n) {
    return table.recall(client(n), 1, n);
  }

  /** Runs for hours of the store's time with {@code -Draftkv.seconds=7200}. */
  @Test
  void aThousandWritesASecondStayFiveMinutesInElevenMegabytes() {
    long end = Long.getLong("raftkv.seconds", 720) * 1_000;
    long most = 0;
    for (long n = 1; n <= end; n++) {
      write(n, n);
      most = Math.max(most, table.bytes());
      if (n % 997 == 0 && n > 6 * MINUTE) {
        assertEquals(outcome(n - 5 * MINUTE + 1), recall(n - 5 * MINUTE + 1));
        assertNull(recall(n - 6 * MINUTE));
      }
    }
    assertTrue(most < 11 << 20, most + " bytes");
    assertTrue(table.hasRoomFor("worker", 1, 1));

    table.setTime(end + HOUR);
    assertEquals(0, table.bytes());
    assertEquals(new StateHash().current(), hash.current());
  }

  @Test
  void fiveThousandStayForAnHour() {
    for (long n = 1; n <= 5_000; n++) {
      write(n, n * 500);
    }
    table.setTime(HOUR);
    assertEquals(outcome(1), recall(1));
    assertFalse(table.hasExpired(HOUR));
    assertTrue(table.hasExpired(HOUR + MINUTE));
  }

  @Test
  void anotherRequestIsRefusedAndAnotherUserIsApart() {
    table.remember(ANN + "/" + client(1), 1, 1, outcome(1));

    assertEquals(outcome(1), table.recall(ANN + "/" + client(1), 1, 1));
    assertEquals(outcome(1), table.recall(ANN + "/" + client(1), 1, RequestId.NO_FINGERPRINT));
    assertEquals(new Outcome.RequestIdReused(), table.recall(ANN + "/" + client(1), 1, 2));
    assertNull(table.recall(BOB + "/" + client(1), 1, 1));
    assertNull(recall(1));
  }

  @Test
  void aUuidFromTheLogOfAnOlderVersionIsAClient() {
    table.remember(client(1), 1, RequestId.NO_FINGERPRINT, outcome(1));

    assertEquals(List.of(client(1)), table.clients().stream().map(ClientSession::client).toList());
    assertEquals(outcome(1), recall(1));
  }

  @Test
  void aTenantLeavesRoomForOthers() {
    long n = 0;
    while (table.hasMemoryForUuid(ANN::equals, 100_000)) {
      table.remember(ANN + "/" + client(++n), 1, n, outcome(n));
    }
    assertTrue(n > 1_000, n + " requests");
    assertTrue(table.hasMemoryForUuid(BOB::equals, 100_000));
  }

  @Test
  void aLoadedTableGoesOnLikeItsOriginalWhateverTheClockDoes() {
    for (long n = 1; n <= 30_000; n++) {
      write(n, HOUR + n * 3);
    }
    List<ClientSession> image = table.clients();
    var atImage = hash.current();
    write(30_001, HOUR + 90_000); // the image must not see it

    StateHash copyHash = new StateHash();
    ClientTable copy = new ClientTable(RequestLimits.STANDARD, copyHash);
    image.forEach(copy::load);
    assertEquals(atImage, copyHash.current());
    copy.setTime(HOUR + 90_000);
    copy.remember(client(30_001), 1, 30_001, outcome(30_001));
    for (long n = 30_002; n <= 60_000; n++) {
      long millis = (n < 31_000 ? HOUR : 0) + n * 20;
      write(n, millis);
      copy.setTime(millis);
      copy.remember(client(n), 1, n, outcome(n));
      assertEquals(hash.current(), copyHash.current());
      assertEquals(table.bytes(), copy.bytes());
    }
    assertNull(recall(1), "a clock that was ahead must not keep a request");
  }
}
