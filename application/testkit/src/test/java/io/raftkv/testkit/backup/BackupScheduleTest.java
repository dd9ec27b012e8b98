package io.raftkv.testkit.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.backup.BackupSchedule;
import io.raftkv.application.backup.ForkCheck;
import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.StoreBackups;
import io.raftkv.application.backup.port.BackupFormat;
import io.raftkv.application.backup.port.BackupObserver;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.testkit.time.RealTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Schedules of nodes that share a backup store, or have one each. The test moves the clock. */
final class BackupScheduleTest {
  private static final Instant START = Instant.parse("2026-12-17T00:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  private final MemoryBackupStore backupStore = new MemoryBackupStore();
  private final List<String> reported = new ArrayList<>();
  private Instant now = START;
  private long revision;
  private boolean damaged;
  private boolean knowsRevision;
  private boolean isStandalone;
  private @Nullable Refusal behind;
  private long storeId = 0x0a1b_2c3d_4e5f_6071L;
  private WriteReply nameReply = new WriteReply.Refused(Refusal.NO_LEADER);

  private final class Node implements Snapshots, BackupFormat, BackupObserver, ChangeLog {
    private final BackupSchedule schedule;
    private boolean leads;

    Node(MemoryBackupStore at, boolean leads) {
      this.leads = leads;
      StoreBackups backups =
          new StoreBackups(
              at,
              this,
              this,
              new RetentionPolicy(3, 0),
              RealTime.environment(() -> now),
              new StoreIdentity(() -> storeId, BackupScheduleTest.this::name, new SecureRandom()),
              new ForkCheck(this, isStandalone, now),
              null);
      schedule =
          new BackupSchedule(
              backups,
              HOUR,
              RealTime.environment(() -> now),
              () -> this.leads,
              this,
              IOException::toString);
    }

    @Override
    public CompletableFuture<SnapshotReply> take() {
      throw new AssertionError("a backup needs an open snapshot");
    }

    @Override
    public CompletableFuture<BackupReply> backup(Executor files, ReadConsistency least) {
      assertEquals(ReadConsistency.LINEARIZABLE, least);
      if (behind != null) {
        return CompletableFuture.completedFuture(new BackupReply.Refused(behind));
      }
      revision++;
      InputStream contents = new ByteArrayInputStream(new byte[100]);
      return CompletableFuture.completedFuture(
          new BackupReply.Opened(
              new Snapshot("s", revision, revision, 1, 100, () -> contents), contents, null));
    }

    @Override
    public long storeId() {
      return storeId;
    }

    @Override
    public Reply read(long id, ChangePosition after) {
      throw new AssertionError("a full backup needs no changes");
    }

    @Override
    public Map<Long, Long> revisions() {
      return Map.of(0L, knowsRevision ? revision : Long.MAX_VALUE);
    }

    @Override
    public Encryption encryption() {
      return Encryption.NONE;
    }

    @Override
    public void write(InputStream snapshot, OutputStream out)
        throws IOException, MalformedBytesException {
      snapshot.transferTo(out);
      if (damaged) {
        throw new MalformedBytesException("at offset 7: a bit");
      }
    }

    @Override
    public void found(Optional<Instant> newest, int count) {
      reported.add(
          "newest "
              + newest
                  .map(taken -> Duration.between(START, taken).toMinutes() + " of ")
                  .orElse("of ")
              + count);
    }

    @Override
    public void advanced(long bytes) {}

    @Override
    public void kept(String name, long bytes, Duration took) {
      reported.add("kept " + bytes);
    }

    @Override
    public void removed(int count) {
      reported.add("removed " + count);
    }

    @Override
    public void spared(int count) {
      reported.add("spared " + count);
    }

    @Override
    public void refused(String why) {
      reported.add("refused: " + why);
    }

    @Override
    public void failed(IOException error) {
      reported.add("failed: " + error.getMessage());
    }
  }

  private CompletableFuture<WriteReply> name(Command command) {
    if (nameReply instanceof WriteReply.Applied) {
      storeId = ((Command.SetStoreId) command).id();
    }
    return CompletableFuture.completedFuture(nameReply);
  }

  private void pass(Duration time, Node... nodes) {
    Instant end = now.plus(time);
    while (now.isBefore(end)) {
      now = now.plus(Duration.ofMinutes(1));
      for (Node node : nodes) {
        node.schedule.takeIfDue(behind == null);
      }
    }
  }

  @Test
  void requestedBackupIsTakenThoughNoneIsDue() {
    Node node = new Node(backupStore, true);
    pass(Duration.ofMinutes(2), node);
    var first = node.schedule.takeNow();
    var second = node.schedule.takeNow();
    pass(Duration.ofMinutes(1), node);
    assertEquals(2, backupStore.names().size());
    assertEquals(first.join(), second.join());
    assertTrue(String.valueOf(first.join().newest()).contains("-r2-"), first.join()::toString);
    assertEquals(null, first.join().failure());
  }

  @Test
  void requestedBackupTellsWhyItFailed() {
    Node node = new Node(backupStore, true);
    var withoutQuorum = node.schedule.takeNow();
    node.schedule.takeIfDue(false);
    assertTrue(String.valueOf(withoutQuorum.join().failure()).contains("no quorum"));
    backupStore.broken(true);
    var broken = node.schedule.takeNow();
    pass(Duration.ofMinutes(1), node);
    assertTrue(String.valueOf(broken.join().failure()).contains("IOException"));
    backupStore.broken(false);
    pass(Duration.ofMinutes(10), node);
    assertEquals(null, node.schedule.state().failure());
  }

  @Test
  void oneNodeTakesEachBackup() {
    Node leader = new Node(backupStore, true);
    Node follower = new Node(backupStore, false);
    pass(HOUR.multipliedBy(24).plusMinutes(10), follower, leader);
    assertEquals(25, revision);
    assertEquals(3, backupStore.names().size());
    pass(Duration.ofMinutes(50), follower);
    assertEquals(25, revision, "a follower gives the leader time");
    pass(Duration.ofMinutes(15), follower);
    assertEquals(26, revision, "another node steps in");
  }

  /** Nodes that start together have no leader at first. */
  @Test
  void firstLeaderOfANewClusterTakesABackupAtOnce() {
    Node leader = new Node(backupStore, true);
    behind = Refusal.NO_LEADER;
    pass(Duration.ofMinutes(1), leader);
    assertEquals(0, backupStore.names().size());
    behind = null;
    pass(Duration.ofMinutes(1), leader);
    assertEquals(1, backupStore.names().size());
  }

  @Test
  void eachBackupStoreGetsItsOwnBackups() {
    MemoryBackupStore other = new MemoryBackupStore();
    pass(HOUR, new Node(backupStore, true), new Node(other, false));
    assertEquals(1, backupStore.names().size());
    assertEquals(1, other.names().size());
  }

  @Test
  void neverRemovesFilesOfOthers() {
    Set<String> others =
        Set.of(
            "raftkv-ffffffff-20200101T000000Z-r1.rkv",
            "raftkv-0a1b2c3d-20200101T000000Z-r1.rkv.bak",
            "notes.txt");
    others.forEach(backupStore::plant);
    backupStore.plant("raftkv-0a1b2c3d-20200101T000000Z-r1.rkv.age");
    pass(HOUR.multipliedBy(5), new Node(backupStore, true));
    assertTrue(backupStore.names().containsAll(others));
    assertEquals(others.size() + 3, backupStore.names().size());
  }

  @Test
  void aFailureRemovesNothingAndIsTriedAgain() {
    Node node = new Node(backupStore, true);
    pass(HOUR.multipliedBy(3), node);
    Set<String> before = backupStore.names();
    assertEquals(3, before.size());
    reported.clear();
    backupStore.corrupting(true);
    pass(HOUR, node);
    assertEquals(before, backupStore.names());
    assertTrue(reported.getLast().contains("has not kept"), reported.toString());
    backupStore.corrupting(false);
    damaged = true;
    pass(Duration.ofMinutes(10), node);
    assertEquals(before, backupStore.names());
    assertTrue(
        reported.getLast().startsWith("refused: the snapshot s is damaged (at offset 7: a bit); "),
        reported.toString());
    damaged = false;
    backupStore.broken(true);
    pass(Duration.ofMinutes(10), node);
    assertEquals("failed: the place does not answer", reported.getLast());
    backupStore.broken(false);
    reported.clear();
    pass(Duration.ofMinutes(10), node);
    assertTrue(reported.containsAll(List.of("kept 100", "removed 1")), reported.toString());
  }

  /** The file exists under its name all the same, but must not count as a backup. */
  @Test
  void removesAnUnverifiedBackup() {
    Node node = new Node(backupStore, true);
    pass(HOUR.multipliedBy(3), node);
    Set<String> before = backupStore.names();
    backupStore.unresponsive(true);
    pass(HOUR, node);
    assertEquals(4, backupStore.names().size());
    assertEquals("failed: the place does not answer", reported.getLast());
    backupStore.unresponsive(false);
    backupStore.broken(false);
    backupStore.unreadable(true);
    pass(Duration.ofMinutes(10), node);
    assertEquals(before, backupStore.names());
    assertEquals("failed: nothing can be read here", reported.getLast());
    backupStore.unreadable(false);
    reported.clear();
    pass(Duration.ofMinutes(10), node);
    assertTrue(reported.containsAll(List.of("kept 100", "removed 1")), reported.toString());
  }

  @Test
  void aClockThatIsSetBackDoesNotStopTheSchedule() {
    Node leader = new Node(backupStore, true);
    Node follower = new Node(backupStore, false);
    now = START.plus(Duration.ofDays(3));
    pass(HOUR.multipliedBy(2), leader, follower);
    long before = revision;
    now = START;
    reported.clear();
    pass(Duration.ofMinutes(1), leader, follower);
    assertEquals(before + 1, revision);
    assertEquals("newest of 2", reported.getFirst());
    pass(HOUR.multipliedBy(2), leader, follower);
    assertEquals(before + 3, revision);
    now = now.minus(Duration.ofDays(2));
    pass(Duration.ofMinutes(15), follower);
    assertEquals(before + 4, revision, "without a leader as well");
  }

  /** Two stores must have different identities, even if their settings are the same. */
  @Test
  void createsAnIdentityForTheFirstBackup() {
    storeId = Command.NO_STORE_ID;
    Node node = new Node(backupStore, true);
    pass(HOUR, node);
    assertEquals(
        List.of(
            "newest of 0",
            "refused: the first backup gives the store an identity, which could not be saved: NO_LEADER"),
        reported.subList(reported.size() - 2, reported.size()));
    assertEquals(Set.of(), backupStore.names());
    nameReply = new WriteReply.Applied(new Outcome.KeyNotFound());
    pass(Duration.ofMinutes(10), node);
    long drawn = storeId;
    assertEquals(1, backupStore.names().size());
    storeId = Command.NO_STORE_ID; // another store
    pass(HOUR.multipliedBy(4), node);
    assertNotEquals(drawn, storeId);
    assertEquals(4, backupStore.names().size());
  }

  /**
   * The store went back, for example to a snapshot of its machine. If only revisions counted, each
   * new backup would be removed at once.
   */
  @Test
  void keepsNewBackupsAfterTheStoreWentBack() throws IOException {
    Node node = new Node(backupStore, true);
    revision = 1_000;
    pass(HOUR.multipliedBy(3), node);
    Set<String> old = backupStore.names();
    revision = 0;
    reported.clear();
    pass(HOUR.multipliedBy(5), node);
    assertEquals(5, revision);
    assertEquals(6, backupStore.names().size());
    assertTrue(backupStore.names().containsAll(old));
    assertTrue(reported.contains("spared 3"), reported.toString());

    for (String name : old) {
      backupStore.remove(name);
    }
    reported.clear();
    pass(HOUR, node);
    assertEquals(6, revision);
    assertFalse(reported.toString().contains("spared"), reported.toString());
  }

  @Test
  void aNodeWithoutAQuorumFailsAndKeepsTheEarlierBackups() {
    Node node = new Node(backupStore, true);
    pass(HOUR.multipliedBy(3), node);
    Set<String> before = backupStore.names();
    behind = Refusal.NO_LEADER;
    revision += 5;
    pass(Duration.ofMinutes(12), node);
    assertNull(node.schedule.state().failure(), "no backup is due yet");
    pass(HOUR.multipliedBy(10), node, new Node(backupStore, false));
    assertEquals(before, backupStore.names());
    assertTrue(String.valueOf(node.schedule.state().failure()).contains("kvcli backup --stale"));
    behind = null;
    pass(HOUR, node);
    assertNull(node.schedule.state().failure());
    assertFalse(before.containsAll(backupStore.names()));
  }

  @Test
  void aNodeThatLosesItsQuorumMeanwhileIsRefused() {
    Node node = new Node(backupStore, true);
    behind = Refusal.NO_LEADER;
    now = now.plus(HOUR);
    node.schedule.takeIfDue(true);
    assertEquals(Set.of(), backupStore.names());
    assertTrue(
        reported.getLast().startsWith("refused: the node cannot confirm"), reported.toString());
  }

  /** The shards of a restored store get their keys a moment after the node is ready. */
  @Test
  void triesAgainSoonHoweverLongTheFailureHasLasted() {
    Node node = new Node(backupStore, true);
    behind = Refusal.MOVED;
    List<Integer> attempts = new ArrayList<>();
    for (int second = 0; second <= 1100; second++) {
      now = START.plusSeconds(second);
      reported.clear();
      node.schedule.takeIfDue(true);
      if (reported.contains("refused: keys are moving between shards")) {
        attempts.add(second);
      }
    }
    assertEquals(IntStream.rangeClosed(0, 110).mapToObj(i -> 10 * i).toList(), attempts);
  }

  @Test
  void aFailureToRemoveLastsUntilTheRemovalSucceeds() {
    Node node = new Node(backupStore, true);
    backupStore.locked(true);
    pass(HOUR.multipliedBy(3).plusMinutes(30), node);
    assertEquals(4, backupStore.names().size());
    assertTrue(String.valueOf(node.schedule.state().failure()).contains("nothing may be removed"));
    backupStore.locked(false);
    pass(Duration.ofMinutes(1), node);
    assertNull(node.schedule.state().failure());
    assertEquals(3, backupStore.names().size());
  }

  @Test
  void aBackupFromTheFutureDoesNotStopTheSchedule() {
    backupStore.plant("raftkv-0a1b2c3d-20990101T000000Z-r1.rkv");
    pass(HOUR.multipliedBy(2), new Node(backupStore, true));
    assertEquals(2, revision);
  }

  /** The continuous backup requests no full backup while the schedule knows none. */
  @Test
  void aNewLeaderListsTheBackupsAtOnce() {
    Node follower = new Node(backupStore, false);
    Node leader = new Node(backupStore, true);
    pass(Duration.ofMinutes(1), follower, leader);
    follower.leads = true;
    follower.schedule.takeIfDue(true);
    assertEquals(leader.schedule.state(), follower.schedule.state());
  }

  @Test
  void aBackupThatIsCutShortIsReplaced() {
    Node node = new Node(backupStore, true);
    pass(Duration.ofMinutes(1), node);
    backupStore.names().forEach(backupStore::plant);
    pass(Duration.ofMinutes(10), node);
    assertEquals(2, backupStore.names().size());
  }

  private static boolean reportsFork(Node node) {
    return String.valueOf(node.schedule.state().failure()).contains("two histories");
  }

  @Test
  void aRolledBackStoreSparesTheOldBackupsAfterItHasCaughtUp() {
    knowsRevision = true;
    pass(HOUR.multipliedBy(2).plusMinutes(5), new Node(backupStore, true));
    Set<String> old = backupStore.names();
    revision = 0;
    pass(Duration.ofMinutes(1), new Node(backupStore, true));
    revision = 1_000;
    Node restarted = new Node(backupStore, true);
    var requested = restarted.schedule.takeNow();
    pass(HOUR.multipliedBy(9), restarted);
    assertTrue(reportsFork(restarted));
    assertEquals(null, requested.join().failure());
    assertTrue(backupStore.names().containsAll(old));
    assertEquals(9, backupStore.names().size(), "3 old, the note, 2 around the restart, 3 new");
  }

  @Test
  void aStandaloneServerNoticesTheBackupOfItsCopy() {
    isStandalone = true;
    pass(HOUR, new Node(backupStore, true));
    Node original = new Node(backupStore, true);
    pass(HOUR.multipliedBy(3), original);
    assertEquals(null, original.schedule.state().failure());
    Node copy = new Node(backupStore, true);
    pass(Duration.ofMinutes(1), copy);
    Set<String> before = backupStore.names();
    pass(HOUR.multipliedBy(5), original, copy);
    assertTrue(reportsFork(original) && reportsFork(copy));
    assertTrue(backupStore.names().containsAll(before));
    assertEquals(3 + 1 + 2 * 3, backupStore.names().size());
  }
}
