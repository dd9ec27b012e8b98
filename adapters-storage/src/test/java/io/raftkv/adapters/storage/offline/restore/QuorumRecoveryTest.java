package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.OfflineData;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node's snapshots and log become the start of a new cluster, and an interruption does no damage.
 */
final class QuorumRecoveryTest {
  private static final long TERM = 3;

  @TempDir Path data;
  private final FakeMember node = new FakeMember();

  @BeforeEach
  void createFolders() throws IOException {
    Files.createDirectories(data.resolve("wal"));
    Files.createDirectories(data.resolve("snapshots"));
  }

  /** A stopped node whose log holds the entries from {@code first} to {@code last}. */
  private static final class FakeMember implements OfflineMember {
    private long first = 1;
    private long last = 10;
    private @Nullable String damage;
    private boolean missing;
    private @Nullable Identity identity = new Identity("n1", "c1", false);
    private boolean failAside;
    private final List<String> steps = new ArrayList<>();

    @Override
    public @Nullable Identity identity() {
      return identity;
    }

    @Override
    public Log read(long after, Consumer<LogEntry> batches) {
      if (missing) {
        return new Log.Missing("raft");
      }
      for (long index = Math.max(first, after + 1); index <= last; index++) {
        batches.accept(new LogEntry(TERM, index, OfflineData.batch(index)));
      }
      return damage == null
          ? new Log.Sound("raft", first, last, last < first ? 0 : TERM, null, -1)
          : new Log.Damaged(damage);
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
    public String setLogAside() throws IOException {
      if (failAside) {
        throw new IOException("no");
      }
      steps.add("log");
      return "raft.aside";
    }

    @Override
    public String setIdentityAside() {
      steps.add("identity");
      identity = null;
      return "member.aside";
    }
  }

  private static StateMachine stateAt(long index) {
    StateMachine machine = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    for (long i = 1; i <= index; i++) {
      machine.apply(new LogEntry(TERM, i, OfflineData.batch(i)));
    }
    return machine;
  }

  private SnapshotFolder snapshots() throws IOException {
    return new SnapshotFolder(NioFolder.at(data.resolve("snapshots")));
  }

  private Path snapshot(long index) throws IOException {
    try (StateImage image = stateAt(index).image()) {
      return Path.of(
          snapshots()
              .describe(
                  snapshots()
                      .writeSeed(image, new SnapshotHeader(image.view(), 5), List.of(), () -> {})));
    }
  }

  private QuorumRecovery.Recovered recovered(boolean dryRun) throws IOException {
    return QuorumRecovery.of(data, DataKeys.none(), node, dryRun, Progress.NONE)
        .orElseThrow(AssertionError::new);
  }

  private String refused() throws IOException {
    String reason =
        assertInstanceOf(
                ToolResult.Refused.class,
                QuorumRecovery.of(data, DataKeys.none(), node, false, Progress.NONE))
            .reason();
    assertEquals(List.of(), node.steps);
    return reason;
  }

  private AppliedState assertSeedAt(long index) throws Exception {
    SnapshotFolder.Stored newest = snapshots().newestFirst().getFirst();
    assertEquals(index, newest.index());
    AppliedState view = snapshots().load(newest, new StateCheck()).view();
    assertEquals(0, view.appliedTerm());
    assertEquals(Command.NO_STORE_ID, view.storeId(), "it belongs to a new store");
    assertTrue(view.restored(), "its revisions leap ahead");
    assertEquals(stateAt(index).view().hash(), view.hash());
    return view;
  }

  @Test
  void logAfterTheNewestSnapshotIsIncluded() throws Exception {
    snapshot(4);
    snapshot(6);
    node.first = 5;
    QuorumRecovery.Recovered found = recovered(false);
    assertEquals(6, found.report().snapshotIndex());
    assertEquals(4, found.report().beyond());
    assertEquals(TERM, found.report().log().lastTerm());
    assertEquals(stateAt(10).view(), found.report().state());
    QuorumRecovery.Kept kept = found.kept();
    assertNotNull(kept);
    assertEquals(
        data.resolve("snapshots/snapshot-00000000000000000010.rkv").toString(), kept.snapshot());
    assertEquals("raft.aside", kept.logAside());
    assertEquals(List.of("log", "log", "identity"), node.steps);
    AppliedState view = assertSeedAt(10);
    StateMachine next = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    var loader = next.loader();
    snapshots().load(snapshots().newestFirst().getFirst(), loader);
    ReplicatedState.of(next).install(loader, view);
    next.apply(new LogEntry(1, 11, OfflineData.batch(11))); // the first entry of the new cluster
  }

  @Test
  void logOrSnapshotAloneIsEnough() throws Exception {
    assertEquals(10, recovered(false).report().beyond());
    assertSeedAt(10);
    node.identity = new OfflineMember.Identity("n1", "c2", true);
    node.first = 11;
    node.last = 10;
    QuorumRecovery.Recovered again = recovered(false);
    assertEquals(0, again.report().beyond());
    assertEquals(10, again.report().snapshotIndex());
    assertSeedAt(10);
  }

  @Test
  void dryRunChangesNothing() throws Exception {
    snapshot(6);
    QuorumRecovery.Recovered found = recovered(true);
    assertEquals(stateAt(10).view(), found.report().state());
    assertNull(found.kept());
    assertEquals(List.of(), node.steps);
    assertEquals(6, snapshots().newestFirst().getFirst().index());
  }

  @Test
  void interruptedRecoveryCanBeRepeated() throws Exception {
    snapshot(6);
    node.failAside = true; // changes nothing before the snapshot has its name
    assertThrows(
        IOException.class,
        () -> QuorumRecovery.of(data, DataKeys.none(), node, false, Progress.NONE));
    assertEquals(6, snapshots().newestFirst().getFirst().index());
    node.failAside = false;
    assertNotNull(recovered(false).kept());
    assertSeedAt(10);
    node.identity = new OfflineMember.Identity("n1", "c1", false); // killed before the last step
    QuorumRecovery.Recovered again = recovered(false);
    assertEquals(0, again.report().beyond());
    assertEquals(stateAt(10).view().hash(), again.report().state().hash());
    assertSeedAt(10);
  }

  @Test
  void damagedSnapshotIsSkippedIfTheLogReachesBack() throws Exception {
    snapshot(4);
    Path bad = snapshot(6);
    byte[] bytes = Files.readAllBytes(bad);
    bytes[100] ^= 1;
    Files.write(bad, bytes);
    node.first = 6;
    assertTrue(refused().contains("entries 5 to 5 are neither in a sound snapshot nor in raft; "));
    node.first = 5;
    node.last = 5;
    assertTrue(refused().contains("entries 6 to 6 are neither"));
    node.last = 8;
    QuorumRecovery.Recovered found = recovered(false);
    assertEquals(4, found.report().snapshotIndex());
    assertEquals(1, found.report().notes().size());
    assertTrue(Files.exists(bad.resolveSibling(bad.getFileName() + ".bad")));
    assertSeedAt(8);
  }

  @Test
  void damagedOrIncompleteNodeIsRefused() throws Exception {
    node.damage = "raft/log_0-2 is damaged at offset 8: it is";
    assertTrue(refused().startsWith(node.damage + ": recover another node"));
    node.missing = true;
    assertTrue(refused().contains("by --raft-dir"));
    node.missing = false;
    node.damage = null;
    node.last = 0;
    assertTrue(refused().contains("the node has no data"));
    node.first = 3;
    node.last = 5;
    assertTrue(refused().contains("entries 1 to 2 are neither"));
    node.identity = null;
    assertTrue(refused().contains("belongs to no node of a cluster"));
    node.identity = new OfflineMember.Identity("n1", "c1", false);
    try (Closeable lock = NioFolder.at(data.resolve("wal")).tryLock("LOCK")) {
      assertNotNull(lock);
      assertTrue(refused().contains("is in use by a running server"));
    }
  }

  private void snapshotAfter(StandbyCommand command) throws IOException {
    StateMachine machine = stateAt(9);
    machine.apply(
        new LogEntry(TERM, 10, new CommandBatch(1, List.of(new Command.StandbyOp(command)))));
    try (StateImage image = machine.image()) {
      var _ =
          snapshots().writeSeed(image, new SnapshotHeader(image.view(), 5), List.of(), () -> {});
    }
  }

  @Test
  void aStandbyThatWasCopyingIsRefused() throws IOException {
    snapshotAfter(new StandbyCommand.Follow(5, 1, true));
    assertTrue(refused().contains("incomplete"));
  }

  @Test
  void aDemotedStoreGetsAWarning() throws IOException {
    snapshotAfter(new StandbyCommand.Demote(5));
    assertTrue(recovered(true).report().notes().getFirst().contains("demote the other site"));
  }

  @Test
  void aDamagedValueRefusesTheRecovery() throws Exception {
    Path kept = Path.of(Objects.requireNonNull(getClass().getResource("/snapshot-11")).toURI());
    try (Stream<Path> files = Files.list(kept)) {
      for (Path file : files.toList()) {
        byte[] bytes = Files.readAllBytes(file);
        String name = file.getFileName().toString();
        Files.write(
            data.resolve("snapshots").resolve(name),
            name.endsWith(".val") ? new byte[bytes.length] : bytes);
      }
    }
    node.last = 0;
    String reason = refused();
    assertTrue(reason.contains(".val cannot be read"), reason);
  }
}
