package io.raftkv.simulation.cluster;

import static io.raftkv.simulation.cluster.Sites.CALM;
import static io.raftkv.simulation.cluster.Sites.assertAdvises;
import static io.raftkv.simulation.cluster.Sites.contents;
import static io.raftkv.simulation.cluster.Sites.once;
import static io.raftkv.simulation.cluster.Sites.problems;
import static io.raftkv.simulation.cluster.Sites.put;
import static io.raftkv.simulation.cluster.Sites.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.snapshot.SnapshotWriter;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.simulation.model.SimulatedUser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sites that start with empty or old disks, and meet the other site. */
class ReturningSiteTest {
  private final Sites sites = new Sites(1, true);

  private void play(Runnable steps) {
    sites.play(
        _ -> {
          sites.hasOnePrimary = false;
          sites.isWriting = false;
          settle();
          steps.run();
        });
  }

  private void settle() {
    sites.operator.sleep(CALM);
  }

  private SimulatedCluster emptySite(SimulatedCluster peer) {
    return newSite(peer, null);
  }

  private SimulatedCluster newSite(SimulatedCluster peer, @Nullable Value backup) {
    SimulatedCluster site =
        new SimulatedCluster(sites.simulator, sites.east.settings(), sites, "x");
    site.connectTo(process -> new SimulatedPeerSite(process, peer));
    site.start(backup);
    return site;
  }

  private static void assertRole(String role, SimulatedCluster site) {
    site.servers().forEach(server -> assertEquals(role, server.standby().status().role()));
  }

  private void force(SimulatedCluster site) {
    var _ = site.changeRole(sites.operator, standby -> standby.promote(Standby.Promotion.FORCED));
  }

  @Test
  void anEmptySiteBesideAPrimaryServesNothingUntilItFollows() {
    play(
        () -> {
          SimulatedCluster empty = emptySite(sites.east);
          assertRole("waiting", empty);
          settle();
          assertRole("demoted", empty);
          assertFalse(empty.servers().getFirst().first().store().isReadable());
          var _ = once(empty, standby -> standby.follow(false));
          settle();
          assertEquals(contents(sites.east), contents(empty));
        });
  }

  private Value backup() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StateImage image = sites.east.first().image()) {
      var _ = SnapshotWriter.write(image, 1, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Value.wrap(bytes.toByteArray());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEmptyOrRestoredSiteWaitsForASilentOneUntilItIsForced(boolean isRestored) {
    play(
        () -> {
          SimulatedCluster empty = newSite(sites.east, isRestored ? backup() : null);
          empty
              .nodes()
              .forEach(
                  from ->
                      sites
                          .east
                          .nodes()
                          .forEach(to -> sites.east.network().cut(from.name(), to.name())));
          sites.rest();
          assertRole("waiting", empty);
          assertInstanceOf(
              Standby.Reply.Rejected.class,
              once(empty, standby -> standby.promote(Standby.Promotion.PLANNED)));
          force(empty);
          settle();
          assertRole("primary", empty);
        });
  }

  @Test
  void aFormerPrimaryTakesNoWriteAfterItsStartThoughNobodyDemotesIt() {
    play(
        () -> {
          sites.split();
          sites.east.nodes().forEach(Node::crash);
          force(sites.west);
          var _ =
              submit(
                  sites.west,
                  new Command.StandbyOp(new StandbyCommand.EndRole(StandbyState.Role.PROMOTED)));
          var before = contents(sites.east);
          sites.east.nodes().forEach(Node::start);
          sites.write("s");
          settle();
          sites.write("s");
          assertRole("demoted", sites.east);
          assertRole("primary", sites.west);
          assertEquals(before, contents(sites.east));
        });
  }

  @Test
  void aPrimaryStartsWithoutItsStandby() {
    play(
        () -> {
          sites.west.nodes().subList(0, 2).forEach(Node::crash);
          sites.east.nodes().forEach(Node::crash);
          sites.east.nodes().forEach(Node::start);
          sites.rest();
          assertRole("primary", sites.east);
        });
  }

  @Test
  void theLaterOfTwoForcedPromotionsWins() {
    play(
        () -> {
          sites.cut();
          force(sites.west);
          settle();
          var _ = once(sites.east, standby -> standby.demote(0, 0));
          force(sites.east);
          sites.west.nodes().forEach(Node::crash);
          sites.east.network().reconnect();
          sites.west.nodes().forEach(Node::start);
          settle();
          assertRole("primary", sites.east);
          assertRole("demoted", sites.west);
        });
  }

  /** Replaces the primary by a store with its identity, which has that many other writes. */
  private SimulatedCluster rolledBack(long writes) {
    SimulatedCluster fork =
        new SimulatedCluster(sites.simulator, sites.east.settings(), sites, "x");
    fork.start(null);
    settle();
    var _ = submit(fork, new Command.SetStoreId(sites.east.first().view().storeId()));
    LongStream.range(0, writes).forEach(i -> submit(fork, put("other" + i, 0)));
    return fork;
  }

  private void assertKeepsItsWrites(SimulatedCluster fork) {
    sites.west.connectTo(process -> new SimulatedPeerSite(process, fork));
    sites.west.nodes().forEach(Node::crash);
    sites.west.nodes().forEach(Node::start);
    settle();
    assertRole("demoted", sites.west);
    assertTrue(
        String.valueOf(sites.west.servers().getFirst().standby().status().problem())
            .contains("lost writes"));
    force(sites.west);
    settle();
    assertEquals(contents(sites.east), contents(sites.west));
    assertRole("demoted", fork);
  }

  @Test
  void aStandbyKeepsItsWritesIfItsPrimaryIsBehindIt() {
    play(() -> assertKeepsItsWrites(rolledBack(2)));
  }

  @Test
  void aStandbyKeepsItsWritesIfItsPrimaryHasUsedTheirRevisionsAgain() {
    play(
        () -> {
          SimulatedCluster fork = rolledBack(0);
          for (int i = 0; i < 100; i++) { // no key is left to compare
            var _ = submit(fork, put("other", 0));
            var _ = submit(fork, new Command.Delete(Key.of("other"), Precondition.NONE));
          }
          assertKeepsItsWrites(fork);
        });
  }

  @Test
  void aStandbyKeepsItsWritesIfOnlyTheKeysShowTheRollback() {
    play(
        () -> {
          SimulatedCluster fork = rolledBack(200);
          settle();
          Sites.dropHistory(fork);
          sites.rest();
          var _ = submit(fork, put("later", 0));
          assertKeepsItsWrites(fork);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStandbyKeepsItsWritesIfOnlyTheHashShowsTheRollback(boolean hasShards) {
    play(
        () -> {
          if (hasShards) {
            sites.split();
          }
          SimulatedCluster fork = rolledBack(0);
          for (int i = 0; i < 150; i++) {
            var _ = submit(fork, put("other", 0));
            var _ = submit(fork, new Command.Delete(Key.of("other"), Precondition.NONE));
          }
          sites.rest();
          Sites.dropHistory(fork);
          assertKeepsItsWrites(fork);
        });
  }

  @Test
  void aStandbyKeepsItsWritesIfItsRestartedPrimaryHasTheSameRevision() {
    play(
        () -> {
          SimulatedCluster fork = rolledBack(0);
          LongStream.range(1, sites.east.first().view().revision())
              .forEach(_ -> submit(fork, put("other", 0)));
          var _ = submit(fork, new Command.Delete(Key.of("other"), Precondition.NONE));
          LongStream.rangeClosed(1, 100)
              .forEach(id -> submit(fork, new Command.GrantLease(id, 3_600_000)));
          settle();
          fork.servers()
              .forEach(server -> server.run(_ -> server.snapshots().take().join()).join());
          fork.nodes().forEach(Node::crash);
          fork.nodes().forEach(Node::start);
          settle();
          assertKeepsItsWrites(fork);
        });
  }

  @Test
  void aSiteWhoseDemotionHasNotReachedItsShardsTakesNoWrites() {
    play(
        () -> {
          sites.split();
          var _ = submit(sites.east, new Command.StandbyOp(new StandbyCommand.Demote(5)));
          settle();
          KvRequest.Put put = new KvRequest.Put(put("shard", 0), null);
          assertEquals(
              Optional.of(new WriteReply.Refused(Refusal.NOT_PRIMARY)),
              sites
                  .east
                  .servers()
                  .getFirst()
                  .serve(
                      SimulatedUser.ADMIN,
                      Action.WRITE_KEYS,
                      put::toString,
                      granted -> granted.store().execute(put))
                  .join());
        });
  }

  @Test
  void aBackupHasTheTimeAndTheHashOfItsPlace() {
    play(
        () -> {
          Server server = sites.east.servers().getFirst();
          BackupReply reply =
              server
                  .run(
                      _ ->
                          server
                              .snapshots()
                              .backup(server.process()::start, ReadConsistency.LINEARIZABLE)
                              .join())
                  .join();
          ChangeCursor place =
              Objects.requireNonNull(((BackupReply.Opened) reply).position()).first();
          assertEquals(sites.east.first().view().hash().shortForm(), place.hash());
          assertTrue(place.revisionMillis() > 0);
        });
  }

  @Test
  void aSecondStandbyShowsThatItsPrimaryIsDemotedAndCannotTakeOver() {
    play(
        () -> {
          SimulatedCluster second = emptySite(sites.east);
          var _ = second.changeRole(sites.operator, standby -> standby.follow(false));
          settle();
          sites.switchTo(sites.west);
          sites.rest();
          var all = second.servers().stream().map(server -> server.standby().status()).toList();
          assertTrue(Objects.requireNonNull(all.getFirst().lag()).compareTo(CALM) > 0);
          assertTrue(
              all.stream()
                  .anyMatch(status -> String.valueOf(status.problem()).contains("is demoted")));
          assertInstanceOf(
              Standby.Reply.Rejected.class,
              once(second, standby -> standby.promote(Standby.Promotion.PLANNED)));

          sites.repoint(second, process -> new SimulatedPeerSite(process, sites.west));
          discardAndFollow(second, sites.west);
        });
  }

  private void discardAndFollow(SimulatedCluster site, SimulatedCluster primary) {
    assertInstanceOf(Standby.Reply.Done.class, once(site, standby -> standby.follow(true)));
    var _ = submit(primary, put("followed", 0));
    sites.rest();
    assertEquals(contents(primary), contents(site));
    assertEquals(List.of(), problems(site));
  }

  @Test
  void followIsRunAtTheDemotedSite() {
    play(
        () -> {
          sites.switchTo(sites.west);
          assertAdvises(
              "run this at the other site", once(sites.west, standby -> standby.follow(true)));
          discardAndFollow(sites.east, sites.west);
        });
  }

  @Test
  void aSiteThatIsAheadOfItsPeerNeedsEmptyFolders() {
    play(
        () -> {
          sites.cut();
          force(sites.west);
          var _ = once(sites.west, standby -> standby.demote(0, 0));
          settle();
          sites.east.network().reconnect();
          assertAdvises(
              "stop its nodes, move their folders away",
              once(sites.west, standby -> standby.follow(true)));
          SimulatedCluster empty = emptySite(sites.east);
          settle();
          discardAndFollow(empty, sites.east);
        });
  }

  @Test
  void aCopyOfAReplacedStoreBeginsAnew() {
    play(
        () -> {
          var _ = submit(sites.west, new Command.StandbyOp(new StandbyCommand.Follow(5, 1, true)));
          settle();
          assertAdvises("another store now, so", problems(sites.west));
          discardAndFollow(sites.west, sites.east);
        });
  }

  @Test
  void aFullStandbyGoesOnWithTheQuotaOfItsPrimary() {
    play(
        () -> {
          for (Server server : sites.west.servers()) {
            server.process().every(Duration.ofMillis(1), () -> server.first().store().limit(1));
          }
          var _ = submit(sites.east, put("more", 0));
          sites.operator.sleep(Duration.ofSeconds(2));
          assertAdvises("the quotas of its primary", problems(sites.west));

          sites.west.nodes().forEach(Node::crash); // ends the low quota
          sites.west.nodes().forEach(Node::start);
          settle();
          assertEquals(contents(sites.east), contents(sites.west));
        });
  }
}
