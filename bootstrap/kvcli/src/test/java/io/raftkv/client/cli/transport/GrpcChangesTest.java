package io.raftkv.client.cli.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests of watches over gRPC that lose their connection or their history. */
final class GrpcChangesTest {
  private static final ChangeFeed.Wanted FROM_FIRST_REVISION =
      new ChangeFeed.Wanted(KeyEncoding.TEXT, "", "", 1, false);

  private final FakeRaftKv server = FakeRaftKv.start();

  private GrpcChanges changes() {
    return new GrpcChanges(server.client(), new GrpcErrors("it"), Duration.ofSeconds(10));
  }

  private void put(String... keys) {
    try (var client = server.client()) {
      for (String key : keys) {
        var _ = client.put(key, "v");
      }
    }
  }

  @Test
  void continuesAfterALostConnectionWithoutGapOrRepeat() throws InterruptedException {
    put("a", "b", "c");
    List<String> keys = new ArrayList<>();
    try (server;
        GrpcChanges changes = changes()) {
      changes.read(
          FROM_FIRST_REVISION,
          (_, change) -> {
            keys.add(change.path("key").asText());
            if (keys.size() == 3) {
              server.cutWatches();
              put("d");
            }
            return keys.size() < 4;
          });
    }
    assertEquals(List.of("a", "b", "c", "d"), keys);
  }

  @Test
  void reportsTheOldestRevisionIfTheHistoryIsGone() {
    put("a", "b", "c");
    server.compact(3);
    try (server;
        GrpcChanges changes = changes()) {
      CliException error =
          assertThrows(CliException.class, () -> changes.read(FROM_FIRST_REVISION, (_, _) -> true));
      assertTrue(
          String.valueOf(error.getMessage()).contains("--start-revision "), error.getMessage());
    }
  }

  /** An error must not get lost while the reader handles a change. */
  @Test
  void reportsAnErrorThatArrivesDuringAChange() {
    put("a");
    try (server;
        GrpcChanges changes = changes()) {
      assertThrows(
          CliException.class,
          () ->
              changes.read(
                  FROM_FIRST_REVISION,
                  (_, _) -> {
                    server.refuseWatches(true);
                    server.cutWatches();
                    put("b", "c", "d");
                    server.compact(server.revision());
                    server.refuseWatches(false);
                    return true;
                  }));
    }
  }
}
