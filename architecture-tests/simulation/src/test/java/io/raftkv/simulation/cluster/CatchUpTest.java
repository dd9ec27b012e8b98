package io.raftkv.simulation.cluster;

import static io.raftkv.simulation.cluster.Sites.CALM;
import static io.raftkv.simulation.cluster.Sites.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby that follows from the history on disk, and never copies its primary again. */
class CatchUpTest {
  private final Sites sites =
      new Sites(1, _ -> Settings.calm(3, 3, false, new Retention(100_000, 8 << 20)));

  private void play(boolean hasShards, Runnable steps) {
    sites.east.hasOnlyDisks = true;
    sites.west.hasOnlyDisks = true;
    sites.play(
        _ -> {
          if (hasShards) {
            sites.split();
          }
          long copied = sites.west.first().role().lastCopyIndex();
          steps.run();
          sites.rest();
          assertEquals(copied, sites.west.first().role().lastCopyIndex());
          assertEquals(sites.east.keys().keySet(), sites.west.keys().keySet());
          assertFalse(hasPieces());
        });
  }

  private boolean hasPieces() {
    return !Objects.requireNonNull(sites.west.first().role().state()).pieces().isEmpty();
  }

  private void restartFromSnapshots(SimulatedCluster site) {
    site.servers().stream()
        .map(server -> server.run(_ -> server.snapshots().take().join()))
        .toList()
        .forEach(CompletableFuture::join);
    site.nodes().forEach(Node::crash);
    site.nodes().forEach(Node::start);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbsenceOutlastsCompactionsAndRestarts(boolean hasShards) {
    play(
        hasShards,
        () -> {
          sites.cut();
          for (int i = 0; i < 2; i++) {
            sites.operator.sleep(CALM);
            assertInstanceOf(
                WriteReply.Applied.class,
                submit(sites.east, new Command.Compact(sites.east.first().view().revision())));
            sites.operator.sleep(CALM.multipliedBy(2));
            restartFromSnapshots(sites.east);
          }
          sites.east.network().reconnect();
        });
  }

  /** The smaller deletion exceeds only an entry of the standby, the larger one also a record. */
  @ParameterizedTest
  @CsvSource({"150, false", "250, false", "250, true"})
  void aLargeDeletionArrivesWholeAlthoughTheStandbyRestarts(int keys, boolean hasShards) {
    KeyRange range = KeyRange.prefix(new byte[] {'k'});
    play(
        hasShards,
        () -> {
          IntStream.range(0, keys).forEach(i -> sites.write("k".repeat(4_000) + i));
          sites.operator.sleep(CALM);
          var _ =
              submit(sites.east, new Command.DeleteRange(List.of(range), keys, 1 << 30, true, 0));
          while (!hasPieces()) {
            sites.operator.sleep(Duration.ofMillis(5));
          }
          restartFromSnapshots(sites.west);
          assertTrue(hasPieces());
          assertEquals(keys, sites.west.keys().keySet().stream().filter(range::contains).count());
        });
  }

  @Test
  void onlyAnAdminsCompactionDropsTheStandbysHistory() {
    play(
        false,
        () -> {
          sites.rest();
          long revision = sites.east.first().view().revision();
          ChangeHistory history = sites.west.servers().getFirst().first().stateMachine().history();
          var _ = submit(sites.east, new Command.Compact(revision));
          sites.rest();
          assertTrue(history.readFloor() < revision);
          Sites.dropHistory(sites.east);
          sites.rest();
          assertEquals(revision, history.readFloor());
        });
  }
}
