package io.raftkv.simulation.cluster;

import static io.raftkv.simulation.cluster.Sites.CALM;
import static io.raftkv.simulation.cluster.Sites.RUN_MAX;
import static io.raftkv.simulation.cluster.Sites.assertAdvises;
import static io.raftkv.simulation.cluster.Sites.contents;
import static io.raftkv.simulation.cluster.Sites.once;
import static io.raftkv.simulation.cluster.Sites.put;
import static io.raftkv.simulation.cluster.Sites.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.testkit.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two sites that take turns as the primary, while clients write to both. */
class PromotionTest {
  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // -Draftkv.seconds is free
  void plannedPromotionsUnderFaultsLoseNothingAndLeaveOnePrimary() {
    Seeds.forEach(
        LongStream.rangeClosed(1, 3),
        seed ->
            new Sites(seed, false)
                .play(
                    sites -> {
                      boolean hasShards = seed % 3 == 0;
                      if (hasShards) {
                        sites.split();
                      }
                      List<FaultInjector> faults =
                          List.of(new FaultInjector(sites.east), new FaultInjector(sites.west));
                      faults.forEach(FaultInjector::start);
                      for (int turn = 0; turn < (hasShards ? 1 : 5); turn++) {
                        SimulatedCluster next = turn % 2 == 0 ? sites.west : sites.east;
                        var _ =
                            next.changeRole(
                                sites.operator,
                                standby ->
                                    standby.follow(
                                        next.first().role().is(StandbyState.Role.DEMOTED)));
                        sites.operator.sleep(sites.simulator.random().millis(1_000, 15_000));
                        sites.switchTo(next);
                      }
                      faults.forEach(FaultInjector::stop);
                      sites.rest();
                      sites.checkWrites(sites.west, Long.MAX_VALUE);
                    }));
  }

  @Test
  void aForcedPromotionLeapsAndTheFormerPrimaryStopsOnceItIsReached() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.hasOnePrimary = false;
              sites.cut();
              long cutMillis = sites.simulator.millis();
              sites.operator.sleep(CALM);
              assertInstanceOf(
                  Standby.Reply.Failed.class,
                  once(sites.west, standby -> standby.promote(Standby.Promotion.PLANNED)));

              Standby.Reply.Done done =
                  sites.west.changeRole(
                      sites.operator, standby -> standby.promote(Standby.Promotion.FORCED));
              sites.operator.sleep(CALM);

              assertTrue(done.completeMillis() > cutMillis - 1_500);
              sites.checkWrites(sites.west, done.completeMillis());
              assertTrue(
                  done.status().revision() > sites.east.first().view().revision() + 1_000_000);
              assertInstanceOf(WriteReply.Applied.class, submit(sites.east, put("lost", 0)));

              sites.east.network().reconnect();
              sites.operator.sleep(CALM.multipliedBy(2));
              assertEquals(
                  new WriteReply.Refused(Refusal.NOT_PRIMARY), submit(sites.east, put("late", 0)));
              assertNull(sites.west.first().role().state());
              assertInstanceOf(
                  Standby.Reply.Rejected.class,
                  once(sites.east, standby -> standby.promote(Standby.Promotion.PLANNED)));
              assertInstanceOf(
                  Standby.Reply.Rejected.class, once(sites.east, standby -> standby.follow(false)));

              var _ = sites.east.changeRole(sites.operator, standby -> standby.follow(true));
              sites.rest();
              assertEquals(contents(sites.west), contents(sites.east));
            });
  }

  @Test
  void aLeaseOutlastsAnyOutageAndHasItsFullTimeAfterThePromotion() {
    new Sites(1, true)
        .play(
            sites -> {
              var _ = submit(sites.east, new Command.GrantLease(7, 5_000));
              var _ = submit(sites.east, put("leased", 7));
              var _ = once(sites.east, standby -> standby.demote(0, 0));
              sites.rest();

              sites.switchTo(sites.west);
              sites.operator.sleep(Duration.ofSeconds(4));
              assertEquals(contents(sites.east), contents(sites.west));
              assertEquals(
                  sites.east.first().view().revision(), sites.west.first().view().revision());
              assertTrue(sites.west.keys().containsKey(Key.of("leased")));
              sites.operator.sleep(Duration.ofSeconds(2));
              assertFalse(sites.west.keys().containsKey(Key.of("leased")));
            });
  }

  @Test
  void aDemotedStoreWithShardsTakesWritesAgainByForceAndItsStandbyGoesOn() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              var _ = once(sites.east, standby -> standby.demote(0, 0));
              sites.operator.sleep(CALM);
              int before = sites.east.keys().size();

              var _ = once(sites.east, standby -> standby.promote(Standby.Promotion.FORCED));
              sites.operator.sleep(CALM);
              sites.rest();

              assertTrue(sites.east.keys().size() > before);
              sites.checkWrites(sites.west, Long.MAX_VALUE);
              assertFalse(sites.simulator.counts().containsKey(RareEvent.STANDBY_FELL_BEHIND));
            });
  }

  @Test
  void aStandbyKeepsItsKeysIfAnEmptyStoreReplacesItsPrimary() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.rest();
              SimulatedCluster empty =
                  new SimulatedCluster(sites.simulator, sites.east.settings(), sites, "x");
              empty.start(null);
              sites.west.connectTo(process -> new SimulatedPeerSite(process, empty));
              sites.west.nodes().forEach(Node::crash);
              sites.west.nodes().forEach(Node::start);
              sites.rest();

              assertEquals(contents(sites.east), contents(sites.west));
              assertTrue(
                  sites.west.servers().stream()
                      .anyMatch(server -> server.standby().status().problem() != null));
              assertInstanceOf(
                  Standby.Reply.Rejected.class, once(sites.west, standby -> standby.follow(true)));
            });
  }

  @Test
  void aCopyThatChangesKeysTakesANewRevision() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              sites.rest();
              LongStream.range(0, 40).forEach(i -> sites.write(i % 2 == 0 ? "s" : "a"));
              sites.rest();
              long before = sites.west.first().view().revision();
              VersionedValue unchanged = sites.west.keys().get(Key.of("s"));
              sites.cut();
              var _ = submit(sites.east, put("a", 0));
              sites.reconnectWithGap();

              assertEquals(before + 1, sites.west.first().history().floor());
              assertEquals(
                  Objects.requireNonNull(unchanged).content(),
                  Objects.requireNonNull(sites.west.keys().get(Key.of("s"))).content());
              assertEquals(
                  before + 1,
                  Objects.requireNonNull(sites.west.keys().get(Key.of("a"))).modRevision());
            });
  }

  @Test
  void aCopyEndsAlthoughOldAndNewKeysDoNotFitTogether() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.rest();
              sites
                  .west
                  .servers()
                  .forEach(
                      server ->
                          server
                              .process()
                              .every(
                                  Duration.ofMillis(1),
                                  () -> server.first().store().limit(450_000)));
              Value large = Value.wrap(new byte[4_000]);
              LongStream.range(0, 100)
                  .forEach(
                      i ->
                          submit(
                              sites.east,
                              new Command.Put(Key.of("z" + i), large, 0, Precondition.NONE)));
              sites.operator.sleep(CALM);
              sites.cut();
              LongStream.range(0, 100)
                  .forEach(
                      i ->
                          submit(
                              sites.east,
                              new Command.Batch(
                                  List.of(
                                      new Command.Delete(Key.of("z" + i), Precondition.NONE),
                                      new Command.Put(
                                          Key.of("b" + i), large, 0, Precondition.NONE)))));
              sites.reconnectWithGap();

              assertEquals(contents(sites.east), contents(sites.west));
            });
  }

  /** A continuous backup that has stopped at a time, beside a working connection to the cluster. */
  private record Stalled(ChangeSource peer, long millis, ChangeBatch.End end)
      implements ChangeSource {
    @Override
    public ChangeSource cluster() {
      return peer;
    }

    @Override
    public Backup base(long storeId) throws IOException {
      return peer.base(storeId);
    }

    @Override
    public ChangeLog.Reply read(long storeId, ChangePosition after) {
      return new ChangeLog.Reply.Read(
          new ChangeBatch(storeId, after, after, millis, end, List.of()));
    }

    @Override
    public Demotion demote(long storeId, long successor) throws IOException {
      return peer.demote(storeId, successor);
    }
  }

  @Test
  void aStandbyBehindAStalledBackupDoesNotStopItsPrimary() {
    new Sites(1, true)
        .play(
            sites -> {
              long millis = sites.simulator.millis();
              sites.west.connectTo(
                  process ->
                      new Stalled(
                          new SimulatedPeerSite(process, sites.east),
                          millis,
                          ChangeBatch.End.CURRENT));
              sites.west.nodes().forEach(Node::crash);
              sites.west.nodes().forEach(Node::start);
              sites.rest();

              assertAdvises(
                  "check its continuous backup",
                  assertInstanceOf(
                      Standby.Reply.Rejected.class,
                      once(sites.west, standby -> standby.promote(Standby.Promotion.PLANNED))));
              assertFalse(sites.east.first().role().refusesWrites());

              assertPromotedOnceChangesArrive(sites);
            });
  }

  @Test
  void aBackupThatEndsWithAnEarlierDemotionDoesNotEndAPlannedPromotion() {
    new Sites(1, true)
        .play(
            sites -> {
              long millis = sites.simulator.millis();
              sites.west.connectTo(
                  process ->
                      new Stalled(
                          new SimulatedPeerSite(process, sites.east),
                          millis,
                          ChangeBatch.End.FINAL));
              sites.west.nodes().forEach(Node::crash);
              sites.west.nodes().forEach(Node::start);
              sites.operator.sleep(CALM);

              Standby.Reply reply =
                  once(sites.west, standby -> standby.promote(Standby.Promotion.PLANNED));

              assertTrue(
                  assertInstanceOf(Standby.Reply.Failed.class, reply)
                      .why()
                      .contains("its last writes have not arrived"));

              assertAdvises("repeat this", reply);
              assertPromotedOnceChangesArrive(sites);
            });
  }

  @Test
  void aPrimaryFollowsNeitherItsStandbyNorItsPredecessor() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.rest();
              assertInstanceOf(
                  Standby.Reply.Rejected.class, once(sites.east, standby -> standby.follow(true)));
              sites.split();
              sites.switchTo(sites.west);
              assertInstanceOf(
                  Standby.Reply.Rejected.class, once(sites.west, standby -> standby.follow(true)));
            });
  }

  /** A continuous backup that has all changes, and takes its time for each read. */
  private record SlowArchive(SimulatedPeerSite peer, Duration delay) implements ChangeSource {
    @Override
    public Backup base(long storeId) throws IOException {
      return peer.base(storeId);
    }

    @Override
    public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
      peer.own().sleep(delay);
      return peer.read(storeId, after);
    }

    @Override
    public boolean isArchive() {
      return true;
    }

    @Override
    public Demotion demote(long storeId, long successor) {
      return Demotion.IMPOSSIBLE;
    }
  }

  private static Standby.Reply.Done forceBehindArchive(Sites sites, Duration delay) {
    fallBehindArchive(sites, delay);
    return sites.west.changeRole(
        sites.operator, standby -> standby.promote(Standby.Promotion.FORCED));
  }

  private static void fallBehindArchive(Sites sites, Duration delay) {
    sites.hasOnePrimary = false;
    sites.west.nodes().forEach(Node::crash);
    sites.operator.sleep(CALM);
    sites.rest();
    sites.west.connectTo(
        process -> new SlowArchive(new SimulatedPeerSite(process, sites.east), delay));
    sites.west.nodes().forEach(Node::start);
  }

  @Test
  void aForcedPromotionFirstTakesTheWritesInTheBackup() {
    new Sites(1, true)
        .play(
            sites -> {
              Standby.Reply.Done done = forceBehindArchive(sites, Duration.ofSeconds(5));
              assertTrue(
                  sites.replyMillis.values().stream()
                      .allMatch(millis -> millis <= done.completeMillis()));
              sites.checkWrites(sites.west, Long.MAX_VALUE);

              sites.operator.sleep(CALM);
              assertAdvises(
                  "its backups; run kvcli standby demote there", sites.simulator.trace().whole());
              var _ = once(sites.east, standby -> standby.demote(0, 0));
              assertEquals(
                  new WriteReply.Refused(Refusal.NOT_PRIMARY), submit(sites.east, put("late", 0)));
            });
  }

  @Test
  void aSilentBackupDoesNotPreventAForcedPromotion() {
    new Sites(1, true)
        .play(
            sites -> {
              var _ = forceBehindArchive(sites, RUN_MAX);
              assertFalse(sites.west.first().role().refusesWrites());
            });
  }

  @Test
  void aLongBacklogDelaysAForcedPromotionButNotAnImmediateOne() {
    new Sites(1, true)
        .play(
            sites -> {
              fallBehindArchive(sites, Duration.ofSeconds(5));
              Value large = Value.wrap(new byte[4_000]);
              LongStream.range(0, 200)
                  .forEach(
                      i ->
                          submit(
                              sites.east,
                              new Command.Put(Key.of("z" + i), large, 0, Precondition.NONE)));
              sites.operator.sleep(CALM);

              Standby.Reply forced =
                  once(sites.west, standby -> standby.promote(Standby.Promotion.FORCED));
              assertTrue(
                  assertInstanceOf(Standby.Reply.Rejected.class, forced).why().contains("--now"));
              assertInstanceOf(
                  Standby.Reply.Done.class,
                  once(sites.west, standby -> standby.promote(Standby.Promotion.IMMEDIATE)));
            });
  }

  /** A connection that delays the news that the primary is demoted. */
  private record LateNews(SimulatedPeerSite peer) implements ChangeSource {
    @Override
    public Backup base(long storeId) throws IOException {
      return peer.base(storeId);
    }

    @Override
    public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
      ChangeLog.Reply reply = peer.read(storeId, after);
      if (reply instanceof ChangeLog.Reply.Read(ChangeBatch batch)
          && batch.end() == ChangeBatch.End.FINAL) {
        peer.own().sleep(CALM);
      }
      return reply;
    }

    @Override
    public Demotion demote(long storeId, long successor) throws IOException {
      return peer.demote(storeId, successor);
    }
  }

  @Test
  void aPlannedPromotionFailsIfTheDemotedPrimaryIsPromotedMeanwhile() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.west.connectTo(
                  process -> new LateNews(new SimulatedPeerSite(process, sites.east)));
              sites.west.nodes().forEach(Node::crash);
              sites.west.nodes().forEach(Node::start);
              sites.rest();

              var planned =
                  sites
                      .west
                      .servers()
                      .getFirst()
                      .run(server -> server.standby().promote(Standby.Promotion.PLANNED));
              sites.operator.sleep(Duration.ofSeconds(2));
              assertTrue(sites.east.first().role().refusesWrites());
              var _ = once(sites.east, standby -> standby.promote(Standby.Promotion.FORCED));

              assertInstanceOf(Standby.Reply.Failed.class, planned.join());
              assertNull(sites.east.first().role().state());
            });
  }

  private static void assertPromotedOnceChangesArrive(Sites sites) {
    sites.repoint(sites.west, process -> new SimulatedPeerSite(process, sites.east));
    sites.switchTo(sites.west);
    sites.rest();
    sites.checkWrites(sites.west, Long.MAX_VALUE);
  }

  /** A continuous backup that gets nothing after the news of a demotion. */
  private record StalledArchive(SimulatedPeerSite peer, List<ChangeLog.Reply> last)
      implements ChangeSource {
    @Override
    public Backup base(long storeId) throws IOException {
      return peer.base(storeId);
    }

    @Override
    public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
      peer.own().sleep(Duration.ofMillis(100));
      ChangeLog.Reply reply = last.isEmpty() ? peer.read(storeId, after) : last.getFirst();
      if (reply instanceof ChangeLog.Reply.Read(ChangeBatch batch)
          && batch.end() == ChangeBatch.End.FINAL
          && batch.records().isEmpty()) {
        last.add(reply);
      }
      return reply;
    }

    @Override
    public boolean isArchive() {
      return true;
    }

    @Override
    public Demotion demote(long storeId, long successor) {
      return Demotion.IMPOSSIBLE;
    }
  }

  @Test
  void aDemotionThatWasJustTakenBackAllowsNoPlannedPromotion() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.isWriting = false;
              List<ChangeLog.Reply> last = new ArrayList<>();
              sites.repoint(
                  sites.west,
                  process -> new StalledArchive(new SimulatedPeerSite(process, sites.east), last));
              var _ = once(sites.east, standby -> standby.demote(0, 0));
              sites.operator.sleep(Duration.ofSeconds(3));
              assertFalse(last.isEmpty(), "the backup shows the demotion");
              var _ = once(sites.east, standby -> standby.promote(Standby.Promotion.FORCED));
              assertAdvises(
                  "its continuous backup has stopped",
                  once(sites.west, standby -> standby.promote(Standby.Promotion.PLANNED)));
            });
  }

  @Test
  void aPrimaryBehindABackupIsDemotedByHand() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.isWriting = false;
              sites.repoint(
                  sites.west,
                  process ->
                      new SlowArchive(
                          new SimulatedPeerSite(process, sites.east), Duration.ofMillis(100)));
              assertAdvises(
                  "standby demote there first",
                  once(sites.west, standby -> standby.promote(Standby.Promotion.PLANNED)));
              var _ = once(sites.east, standby -> standby.demote(0, 0));
              sites.switchTo(sites.west);
              sites.checkWrites(sites.west, Long.MAX_VALUE);
            });
  }
}
