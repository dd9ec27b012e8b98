package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.backup.StateExport;
import io.raftkv.application.shard.ShardedStores;
import io.raftkv.application.shard.backup.PinnedImages;
import io.raftkv.application.shard.backup.ShardedSnapshots;
import io.raftkv.application.shard.rpc.ImageRequest;
import io.raftkv.application.shard.rpc.ImageResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.ownership.SnapshotShards;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Backups at a node that has no shard itself. */
final class ShardBackupsTest extends ShardsTestCase {
  ShardBackupsTest() {
    super(true);
  }

  private record Backup(Map<String, String> keys, SnapshotShards shards, List<Lease> leases) {}

  /** Takes a backup. The action runs when the images are taken, and before they are written. */
  private Backup backup(Runnable meanwhile) {
    return backup(clientNode, meanwhile);
  }

  private static Backup backup(InMemoryGroups node, Runnable meanwhile) {
    List<Backup> written = new ArrayList<>();
    StateExport export =
        state -> {
          meanwhile.run();
          Map<String, String> keys = new HashMap<>();
          state.scan(
              entry ->
                  keys.put(
                          entry.key().utf8(),
                          new String(
                              entry.versioned().value().toByteArray(), StandardCharsets.UTF_8))
                      == null);
          if (state.isVoid()) {
            throw new IOException("void");
          }
          assertEquals(state.view().keys(), keys.size());
          written.add(new Backup(keys, SnapshotShards.of(state.shards()), state.leases()));
          return new Snapshot("s", 1, 1, keys.size(), 1, InputStream::nullInputStream);
        };
    BackupReply reply =
        new ShardedSnapshots(node, export, Thread::startVirtualThread)
            .backup(Runnable::run, ReadConsistency.LINEARIZABLE)
            .join();
    assertNull(assertInstanceOf(BackupReply.Opened.class, reply, reply.toString()).doubt());
    return written.getLast();
  }

  private static Command.Change set(String key, int value) {
    return new Command.Put(Key.of(key), Value.of(Integer.toString(value)), 0, Precondition.NONE);
  }

  @Test
  void everyBackupHasTheSameSumWhileTransfersGoOn() throws InterruptedException {
    split(range("b", "c"));
    split(range("c", "d"));
    AtomicBoolean goesOn = new AtomicBoolean(true);
    AtomicInteger transfers = new AtomicInteger();
    List<Thread> writers = new ArrayList<>();
    for (String account : List.of("1", "2", "3")) {
      writers.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    for (int i = 1; goesOn.get(); i++) {
                      if (store()
                              .batch(
                                  List.of(
                                      set("a" + account, i),
                                      set("b" + account, i),
                                      set("c" + account, -2 * i)),
                                  null)
                              .join()
                          instanceof WriteReply.Applied) {
                        transfers.incrementAndGet();
                      }
                    }
                  }));
    }
    try {
      for (int i = 0; i < 30; i++) {
        int before = transfers.get();
        await("transfers go on", () -> transfers.get() > before + 3);
        Map<String, String> keys = backup(() -> {}).keys();
        assertFalse(keys.isEmpty());
        assertEquals(0, keys.values().stream().mapToInt(Integer::parseInt).sum(), keys.toString());
      }
    } finally {
      goesOn.set(false);
      for (Thread writer : writers) {
        writer.join();
      }
    }
  }

  @Test
  void aBackupHasTheShardMapAndAllPagesWhileAShardFills() throws InterruptedException {
    split();
    for (String key : List.of("a", "m/1", "m/2", "m/3", "x")) {
      put(store(), key, "v".repeat(600_000));
    }
    ShardEntry.NoSplitRange noSplit = new ShardEntry.NoSplitRange(range("m/1", "m/2"), 1 << 30);
    step(new ShardCommand.KeepTogether(noSplit));
    step(new ShardCommand.Add(range("x", "y"), Map.of("n9", "host:9"), false));
    Backup backup = backup(() -> {});
    assertEquals(Set.of("a", "m/1", "m/2", "m/3", "x"), backup.keys().keySet());
    assertTrue(backup.shards().ownedRanges().isAll());
    assertEquals(List.of(noSplit), backup.shards().map().noSplitRanges());
    assertEquals(
        List.of(Shard.Stage.SERVING, Shard.Stage.SERVING),
        backup.shards().map().all().stream().map(Shard::stage).toList());
  }

  @Test
  void imagesOutlastCompactionsAndTransfers() throws InterruptedException {
    long shard = split();
    put(store(), "m/1", "old");
    put(store(), "m/2", "old");
    Backup backup =
        backup(
            () ->
                assertDoesNotThrow(
                    () -> {
                      put(store(), "m/1", "new");
                      Objects.requireNonNull(groups.of(shard))
                          .store()
                          .compact(state(shard).view().revision())
                          .join();
                      merge(shard);
                      await(
                          "the shard drops its copies",
                          () -> {
                            worker.start(Runnable::run);
                            return state(shard).view().keys() == 0;
                          });
                    }));
    assertEquals(Map.of("m/1", "old", "m/2", "old"), backup.keys());
  }

  /** Gives the key m/k a new lease of as many hours as its id, and then ends the lease before. */
  private void rebind(long lease) {
    KeyValueStore store = new ShardedStores(groups).forCaller(ANYBODY);
    store.leases().grant(Duration.ofHours(lease), lease).join();
    store
        .put(new Command.Put(Key.of("m/k"), Value.of("v"), 0, Precondition.NONE, lease), null)
        .join();
    if (lease > 1) {
      assertInstanceOf(LeaseReply.Done.class, store.leases().revoke(lease - 1).join());
    }
  }

  /** The key's lease exists neither when the backup begins, nor in the first group's image. */
  @Test
  void aKeyStaysThatChangesItsLeaseBetweenTheImages() throws InterruptedException {
    split();
    rebind(1);
    try (InMemoryGroups node =
        new InMemoryGroups(
            groups,
            network ->
                (address, request, deadline) -> {
                  if (!(request.body() instanceof ImageRequest.Pin)) {
                    return network.send(address, request, deadline);
                  }
                  rebind(2);
                  var pinned = network.send(address, request, deadline).join();
                  rebind(3);
                  return CompletableFuture.completedFuture(pinned);
                })) {
      Backup backup = backup(node, () -> {});
      assertEquals(Map.of("m/k", "v"), backup.keys());
      assertEquals(
          List.of(Duration.ofHours(2), Duration.ofHours(3)),
          backup.leases().stream().map(one -> Duration.ofMillis(one.timeToLiveMillis())).toList());
    }
  }

  @Test
  void anImageEndsIfItsReaderFails() {
    PinnedImages images = new PinnedImages(groups, Duration.ofMillis(20));
    UUID id = UUID.randomUUID();
    assertInstanceOf(
        ImageResponse.Pinned.class,
        images
            .respond(groups.first(), new ImageRequest.Pin(id, ReadConsistency.LINEARIZABLE))
            .join());
    await(
        "the image is gone",
        () ->
            images.respond(groups.first(), new ImageRequest.Read(id, KeyRange.ALL)).join()
                instanceof ImageResponse.Gone);
  }

  @Test
  void aRevisionOfAnotherGroupCompactsNoShardThatIsSetApart() throws InterruptedException {
    long one = split(range("b", "c"));
    long other = split(range("c", "d"));
    for (int i = 0; i < 20; i++) {
      put(store(), "b", "v");
      put(store(), "c", "v");
      put(store(), i < 10 ? "a" : "c", "v");
    }
    long floor = state(one).keySpace().floor();
    long first = state(0).view().revision();
    assertEquals(
        new WriteReply.Applied(new Outcome.Compacted(first)), store().compact(first).join());
    assertEquals(
        new WriteReply.Applied(new Outcome.RevisionNotReached(first)),
        store().compact(first + 1).join());
    store().compact(state(other).view().revision()).join();
    assertEquals(state(other).view().revision(), state(other).keySpace().floor());
    assertEquals(floor, state(one).keySpace().floor());
  }

  @Test
  void anAdminCanCompactEveryGroup() throws InterruptedException {
    put(store(), "b", "secret");
    long one = split(range("b", "c"));
    long ended = split(range("c", "d"));
    put(store(), "c", "secret");
    merge(ended);
    put(store(), "b", "v");
    for (int i = 0; i < 20; i++) {
      put(store(), "a", "v");
    }
    long revision = state(one).view().revision();
    store().execute(new KvRequest.CompactAll(revision)).join();
    assertEquals(revision, state(one).compacted());
    for (int repeated = 0; repeated < 2; repeated++) {
      assertEquals(
          new WriteReply.Applied(new Outcome.Compacted(state(0).view().revision())),
          store().execute(new KvRequest.CompactAll(KvRequest.CompactAll.NEWEST)).join());
    }
    for (long group : new long[] {0, one, ended}) {
      assertEquals(state(group).view().revision(), state(group).compacted());
    }
  }
}
