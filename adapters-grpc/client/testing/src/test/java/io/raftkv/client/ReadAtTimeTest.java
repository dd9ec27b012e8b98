package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.client.testing.FakeRaftKv;
import io.raftkv.protocol.v1.RangeResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests of reads at a time, with the real service and with the fake. */
final class ReadAtTimeTest {
  private static void check(RaftKvClient client, Instant time, Runnable tick) {
    client.put("a", "old");
    client.put("b", "old");
    tick.run();
    client.put("a", "new");
    client.delete("b");
    ReadOptions past = ReadOptions.DEFAULT.atTime(time);
    ByteSequence key = ByteSequence.utf8("a");

    assertEquals("old", client.get(key, past).orElseThrow().utf8());
    RangeQuery next =
        client.range(RangeQuery.prefix("").pageSize(1).reading(past)).next().orElseThrow();
    assertEquals(time.toEpochMilli(), next.reading().atMillis());
    assertEquals("b", client.range(next).entries().get(0).key().utf8());
    ReadOptions future = past.atTime(time.plusSeconds(60));
    assertEquals(
        "future_time", assertThrows(RaftKvException.class, () -> client.get(key, future)).code());
  }

  @Test
  void theFakeReadsThePast() {
    try (FakeRaftKv fake = FakeRaftKv.start();
        RaftKvClient client = fake.client()) {
      check(client, fake.now(), () -> fake.advance(Duration.ofSeconds(1)));
    }
  }

  @Test
  void theServerReadsThePast() throws Exception {
    AtomicLong seconds = new AtomicLong(1_700_000_000);
    try (RealServer server =
        new RealServer(false, 100, () -> Instant.ofEpochSecond(seconds.get()))) {
      GrpcEndpoint endpoint = server.open();
      try (RaftKvClient client = RaftKvClient.connect(RealServer.name(endpoint))) {
        check(client, Instant.ofEpochSecond(seconds.get()), seconds::incrementAndGet);
      } finally {
        RealServer.stop(endpoint);
      }
    }
  }

  @Test
  void aResponseThatIgnoresTheTimeIsRefused() {
    RangeQuery query =
        RangeQuery.prefix("").reading(ReadOptions.DEFAULT.atTime(Instant.ofEpochSecond(1)));
    RangeResponse old = RangeResponse.getDefaultInstance();

    assertEquals(
        "upgrading", assertThrows(RaftKvException.class, () -> Messages.page(query, old)).code());
  }
}
