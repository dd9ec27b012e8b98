package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.member.InitialMembersFile;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.shard.TxnIntent;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers folders with shards into a backup, and restores that backup. */
final class ShardToolsTest {
  private static final KeyRange RANGE = new KeyRange(Key.of("m"), true, Key.of("n"), false);
  private static final RangeTransfer MOVE = new RangeTransfer(1, false);
  private static final Map<String, String> NODES = Map.of("x", "x:1", "y", "y:1");

  @TempDir private Path folder;
  private final List<Command> first =
      new ArrayList<>(
          List.of(
              new Command.GrantLease(7, 5_000),
              put("a", 0),
              put("m1", 0),
              put("z", 0),
              step(new ShardCommand.Add(RANGE, Map.of("n2", "n2:1"), false)),
              step(new ShardCommand.SetStage(1, Shard.Stage.FILLING, true)),
              step(new ShardCommand.Release(1, MOVE, RANGE)),
              step(new ShardCommand.SetStage(1, Shard.Stage.SERVING, false))));
  private final List<Command> shard =
      new ArrayList<>(
          List.of(
              step(new ShardCommand.Discard(1, RANGE, 1)),
              step(new ShardCommand.Acquire(1, MOVE, RANGE, 9)),
              step(
                  new ShardCommand.CopyLease(
                      new TransferredKey.LeaseCopy(
                          7, new Lease(7, 5_000, 1).timeToLiveOfCopies()))),
              put("m2", 7)));
  private final ShardRecovery recovery = new ShardRecovery();

  private record Logged(List<Command> commands, long acknowledged) implements OfflineMember {
    Logged(List<Command> commands) {
      this(commands, -1);
    }

    @Override
    public OfflineMember.Identity identity() {
      return new OfflineMember.Identity("n1", "c", false);
    }

    @Override
    public OfflineMember.Log read(long after, Consumer<LogEntry> batches) {
      for (int i = (int) after; i < commands.size(); i++) {
        batches.accept(new LogEntry(1, i + 1L, new CommandBatch(1_000, List.of(commands.get(i)))));
      }
      return new OfflineMember.Log.Sound("raft", 1, commands.size(), 1, null, acknowledged);
    }

    @Override
    public @Nullable String rejectionReason() {
      return null;
    }

    @Override
    public List<String> rewriteLog() {
      throw new AssertionError("no tool rewrites a log");
    }

    @Override
    public String setLogAside() {
      throw new AssertionError("nothing may change");
    }

    @Override
    public String setIdentityAside() {
      return setLogAside();
    }
  }

  private static Command put(String key, long lease) {
    return new Command.Put(Key.of(key), Value.of("v"), 0, Precondition.NONE, lease);
  }

  private static Command step(ShardCommand step) {
    return new Command.ShardOp(step);
  }

  private Path old() throws IOException {
    Files.writeString(Files.createDirectories(folder.resolve("old/wal")).resolve("LOCK"), "");
    return folder.resolve("old");
  }

  private void add(long group, List<Command> log) throws IOException {
    assertNull(recovery.add(group, old(), DataKeys.none(), new Logged(log)));
  }

  private Path backup(List<Command> ofFirst, List<Command> ofShard) throws IOException {
    add(0, ofFirst);
    add(1, ofShard);
    assertEquals(List.of(), recovery.gaps());
    Path file = folder.resolve("backup");
    assertTrue(recovery.write(file) > 0);
    return file;
  }

  private static StateMachine load(Path file) throws Exception {
    StateMachine state = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    StateLoader loader = state.loader();
    try (InputStream in = Files.newInputStream(file)) {
      state.install(loader, SnapshotReader.load(in, loader).view());
    }
    return state;
  }

  private static List<String> keys(Path file) throws Exception {
    List<String> keys = new ArrayList<>();
    load(file)
        .keySpace()
        .scan(KeyRange.ALL, Long.MAX_VALUE, false, entry -> keys.add(entry.key().utf8()));
    return keys;
  }

  private Path snapshot(String data) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(data + "/snapshots"))) {
      return files.findFirst().orElseThrow();
    }
  }

  private ToolResult<Restorer.Result> restore(Path file, String data, @Nullable NewCluster cluster)
      throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return ShardRestorer.of(
          in, "backup", folder.resolve(data), DataKeys.none(), cluster, Progress.NONE);
    }
  }

  @Test
  void aNodeWithoutAShardSaysSo() throws IOException {
    add(0, first);
    assertEquals(
        List.of(
            new ShardRecovery.Gap(
                RANGE,
                StoredShards.shardMap(old(), DataKeys.none(), new Logged(first))
                    .live()
                    .getFirst())),
        recovery.gaps());
    assertTrue(
        assertInstanceOf(
                ToolResult.Refused.class,
                QuorumRecovery.of(old(), DataKeys.none(), new Logged(first), false, Progress.NONE))
            .reason()
            .contains("--to-backup"));
  }

  @Test
  void aLogWithoutItsAcknowledgedEndIsNamed() throws IOException {
    add(0, first);
    recovery.add(0, old(), DataKeys.none(), new Logged(first, 9));
    recovery.add(0, old(), DataKeys.none(), new Logged(first, OfflineMember.Log.Sound.UNKNOWN));
    assertEquals(
        List.of(
            "note: " + old() + " ends at entry 8, but its node had acknowledged entries up to 9",
            "note: "
                + old()
                + " is a copy, or its flush mark is lost: its node may have acknowledged more entries"),
        recovery.describe().subList(0, 2));
  }

  @Test
  void theNewestReplicaAndTheLatestMoveCount() throws Exception {
    add(1, shard);
    assertEquals(List.of("a", "m2", "z"), keys(backup(first.subList(0, 6), shard.subList(0, 2))));
  }

  @Test
  void keysThatNoGroupServesComeFromTheirSource() throws Exception {
    assertEquals(List.of("a", "m1", "z"), keys(backup(first.subList(0, 7), shard.subList(0, 1))));
  }

  @Test
  void aCommittedTransactionIsFinished() throws Exception {
    UUID id = UUID.randomUUID();
    first.add(
        new Command.TwoPhaseOp(
            new TwoPhaseCommand.Prepare(id, 0, KeyRanges.of(List.of(KeyRange.of(Key.of("a")))))));
    shard.add(
        new Command.TwoPhaseOp(new TwoPhaseCommand.Prepare(id, 0, KeyRanges.of(List.of(RANGE)))));
    TxnIntent.ShardWrites secondaryWrites =
        new TxnIntent.ShardWrites(1, List.of(new Mutation.Put(Key.of("m3"), Value.EMPTY, 0, 0)));
    first.add(
        new Command.TwoPhaseOp(
            new TwoPhaseCommand.Commit(id, List.of(), List.of(secondaryWrites), null)));
    assertEquals(List.of("a", "m2", "m3", "z"), keys(backup(first, shard)));
  }

  /** The entries that are lost may have given the key another lease. */
  @Test
  void aKeyStaysIfItsShardIsOlderThanTheEndOfItsLease() throws Exception {
    first.add(new Command.RevokeLease(7));
    Path backup = backup(first, shard);
    assertEquals(List.of("a", "m2", "z"), keys(backup));
    assertEquals(60_000, load(backup).leases().all().getFirst().timeToLiveMillis());
    restore(backup, "x", new NewCluster("x", NODES, 0));
    assertEquals(List.of("m2"), keys(snapshot("x/shards/1")));
  }

  @Test
  void aKeyStaysIfTheFirstGroupIsOlderThanItsLease() throws Exception {
    first.removeFirst();
    assertEquals(List.of("a", "m2", "z"), keys(backup(first, shard)));
  }

  @Test
  void aServerAloneGetsOnePlainStore() throws Exception {
    restore(backup(first, shard), "alone", null);
    assertEquals(List.of("a", "m2", "z"), keys(snapshot("alone")));
    assertTrue(load(snapshot("alone")).ownership().isUndivided());
    assertTrue(load(snapshot("alone")).view().restored());
  }

  @Test
  void eachNodeGetsItsShardsAndTheSameFirstGroup() throws Exception {
    Path backup = backup(first, shard);
    Files.createDirectories(folder.resolve("y/restoring")); // as after an interruption
    Files.createDirectories(folder.resolve("y/shards/1"));
    for (String node : NODES.keySet()) {
      restore(backup, node, new NewCluster(node, NODES, 0));
    }
    assertEquals(-1, Files.mismatch(snapshot("x"), snapshot("y")));
    assertEquals(List.of("a", "z"), keys(snapshot("y")));
    assertTrue(load(snapshot("y")).image().shards().contains(new ShardEntry.LeaseShard(7, 1)));
    assertFalse(Files.exists(folder.resolve("y/shards")));
    assertEquals(List.of("m2"), keys(snapshot("x/shards/1")));
    assertTrue(load(snapshot("x/shards/1")).leases().all().getFirst().isCopy());
    assertEquals(Map.of("x", "x:1"), InitialMembersFile.of(folder.resolve("x/shards/1")));
    assertInstanceOf(ToolResult.Refused.class, restore(backup, "x", null));
    assertTrue(StoredShards.isPartial(snapshot("x/shards/1"), DataKeys.none()));
    assertEquals(
        new ToolResult.Refused<>(ShardRestorer.partial("backup")),
        restore(snapshot("x"), "part", null));
  }

  @Test
  void aDamagedBackupLeavesNoData() throws Exception {
    Path backup = backup(first, shard);
    Files.write(backup, new byte[1], StandardOpenOption.APPEND);
    assertInstanceOf(ToolResult.Refused.class, restore(backup, "x", new NewCluster("x", NODES, 2)));
    assertNull(Restorer.rejectionReason(folder.resolve("x")));
  }
}
