package io.raftkv.adapters.raft.gossip;

import static io.raftkv.races.Race.untraced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.RacingReplica;
import io.raftkv.adapters.raft.rpc.Duplicates;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.races.Fields;
import io.raftkv.races.Race;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A follower reports the end of its log, while its disk begins to hang. */
final class LocalStatusRaceTest {
  @BeforeAll
  static void loadClasses() {
    RacingReplica.loadClasses();
    Race.trace(LocalStatus.class);
    assertEquals(10, statusOf(new RacingReplica("n2")).write(List.of()).lastLogIndex());
  }

  /** A peer that has lost entries would lower its limit on votes to such an end. */
  @Test
  void anOutdatedEndIsReportedWithoutATerm() {
    Race.explore(
        40,
        () -> {
          RacingReplica node = untraced(() -> new RacingReplica("n2"));
          LocalStatus status = untraced(() -> statusOf(node));
          node.followSuccessor();
          Race.run(
              () -> {
                PeerStatus report = status.write(List.of());
                assertTrue(report.lastLogIndex() == 11 || report.lastLogTerm() == -1);
              },
              () -> {
                Fields.set(node.current, "diskUseStartNanos", System.nanoTime() - 1_000_000_000);
                Fields.set(node.current, "usingDisk", true);
              });
        });
  }

  @SuppressWarnings("NullAway") // a report needs no options, calls or threads
  private static LocalStatus statusOf(RacingReplica node) {
    PeerNetwork network = Fields.allocate(PeerNetwork.class);
    PeerGroups groups = Fields.allocate(PeerGroups.class);
    Fields.set(groups, "duplicates", new Duplicates(() -> 0));
    Fields.set(network, "groups", groups);
    Fields.set(network, "clients", AdvertisedAddresses.NONE);
    Fields.set(network, "condition", (Supplier<?>) () -> null);
    Release release = new Release("1", 1);
    LocalIdentity first = new LocalIdentity("n1", "n1:0", release, Path.of("first"), null);
    return new LocalStatus(
        new GroupContext(
            null,
            new LocalIdentity("n1", "n1:0", release, Path.of("shard"), first),
            new JoinState(new StartMode.Join()),
            new ServingState("shard"),
            node.current,
            new AppliedIndex(),
            null,
            null),
        network,
        StoreClock.trusting("n1", InstantSource.fixed(Instant.EPOCH), () -> 0));
  }
}
