package io.raftkv.simulation.cluster;

import static io.raftkv.simulation.cluster.Sites.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The standby of a primary with shards, which counts revisions of its own. */
class ShardedPrimaryTest {
  private static VersionedValue read(SimulatedCluster site, String key) {
    return Objects.requireNonNull(site.keys().get(Key.of(key)));
  }

  @Test
  void fencingTokensOutlastAPlannedPromotion() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              LongStream.range(0, 20).forEach(_ -> sites.write("s"));
              sites.write("a");
              sites.switchTo(sites.west);

              sites
                  .east
                  .keys()
                  .forEach(
                      (key, old) ->
                          assertEquals(
                              old.createRevision(), read(sites.west, key.utf8()).createRevision()));
            });
  }

  @Test
  void noLaterWriteOfThePrimaryMatchesARevisionThatWasReadAtTheStandby() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              sites.write("s");
              sites.write("a");
              sites.rest();
              long seen = read(sites.west, "a").modRevision();

              for (int i = 0; i < 100; i++) {
                sites.write("a");
                assertNotEquals(seen, read(sites.east, "a").modRevision());
              }
            });
  }

  @Test
  void aTenancyStartsAtTheStandbysOwnRevision() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              sites.write("s");
              sites.rest();
              long before = sites.west.first().view().revision();
              Tenancy.Start start =
                  new Tenancy.Start(
                      KeyRange.prefix(new byte[] {'s'}),
                      read(sites.east, "s").modRevision(),
                      false);
              Scope scope =
                  Scope.rootedAt(Key.of("s"))
                      .withTenancy(new Tenancy(new UUID(1, 1), 1, List.of(start)));
              for (String name : List.of("first", "second")) {
                User user =
                    new User(
                        new UUID(2, name.length()),
                        name,
                        "",
                        Role.WRITE,
                        scope,
                        false,
                        false,
                        0,
                        1,
                        1);
                var _ =
                    submit(sites.east, new Command.ChangeAccess(new AccessChange.AddUser(user)));
                sites.rest();
                sites.write("s");
                sites.rest();
              }

              for (User user : sites.west.first().authState().users()) {
                Tenancy tenancy = Objects.requireNonNull(user.scope().tenancy());
                assertEquals(before, tenancy.starts().getFirst().revision(), user.name());
              }
              assertEquals(2, sites.west.first().authState().users().size());
            });
  }

  @Test
  void theStandbyCompactsItsOwnRevisionsOnly() {
    new Sites(1, true)
        .play(
            sites -> {
              Runnable compact =
                  () ->
                      sites
                          .west
                          .servers()
                          .forEach(
                              server ->
                                  server
                                      .first()
                                      .historyCompactor()
                                      .compact(Duration.ofSeconds(1))
                                      .join());
              compact.run();
              assertEquals(Command.Compact.NEVER, sites.west.first().compacted());

              sites.split();
              sites.rest();
              compact.run();

              assertEquals(sites.west.first().view().revision(), sites.west.first().compacted());
            });
  }

  @Test
  void rangesThatAreKeptTogetherArriveByChangesAndByACopy() {
    new Sites(1, true)
        .play(
            sites -> {
              var first = new ShardEntry.NoSplitRange(KeyRange.prefix(new byte[] {'x'}), 4_096);
              var second = new ShardEntry.NoSplitRange(KeyRange.prefix(new byte[] {'y'}), 0);
              var _ = submit(sites.east, new Command.ShardOp(new ShardCommand.KeepTogether(first)));
              sites.rest();
              assertEquals(List.of(first), sites.west.map().noSplitRanges());

              sites.cut();
              sites.write("a");
              var _ =
                  submit(
                      sites.east, new Command.ShardOp(new ShardCommand.AllowSplit(first.range())));
              var _ =
                  submit(sites.east, new Command.ShardOp(new ShardCommand.KeepTogether(second)));
              sites.reconnectWithGap();

              assertEquals(List.of(second), sites.west.map().noSplitRanges());
            });
  }

  @Test
  void theStandbyHasNoHistoryAtThePrimarysRevisionsAndAnAdminCompactsItsOwn() {
    new Sites(1, true)
        .play(
            sites -> {
              sites.split();
              sites.rest();
              var store = sites.west.servers().getFirst().first().store();
              long foreign = sites.east.first().view().revision();
              long own = store.revision();

              assertTrue(sites.west.first().history().floor() > foreign);
              assertEquals(
                  new WriteReply.Refused(Refusal.NOT_PRIMARY), store.compact(foreign).join());
              assertEquals(
                  new WriteReply.Applied(new Outcome.Compacted(own)), store.compact(own).join());
            });
  }
}
