package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;

import io.raftkv.adapters.raft.log.DroppedLog;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogBytes;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the decision at a start. */
final class StartCheckTest {
  @TempDir Path folder;

  private final Incarnation any = Incarnation.initial(new UUID(3, 4));
  private Member member = Member.create("n1", new UUID(1, 2), any).withLogCreated();

  private RaftOptions options() {
    Path file = folder.resolve("member.properties");
    Duration time = Duration.ofSeconds(1);
    return new RaftOptions(
        "",
        folder.resolve("raft"),
        file,
        InvertingCipher.NONE,
        new StartMode.CreateAlone(false),
        time,
        time.plus(time),
        time,
        16 << 20,
        BatchLimits.DEFAULT);
  }

  private StartCheck.Decision decide(@Nullable AppliedState snapshot) throws IOException {
    var identity =
        new LocalIdentity("n1", "n1:1", new Release("1", 9), options().memberFile(), null);
    identity.store(member);
    return new StartCheck(options(), identity)
        .decide(StoredReplica.read(options(), identity, snapshot, List.of()));
  }

  private Map<String, String> initialMembers(long snapshotTerm) throws IOException {
    AppliedState snapshot = new AppliedState(snapshotTerm, 100, 0, 0, 0, new StateDigest(0, 0));
    FlushMark.storeLimit(options().logFolder(member.clusterId()), LogPosition.NONE);
    var plan = assertInstanceOf(StartCheck.Decision.Resume.class, decide(snapshot));
    assertEquals(0, LogPreparation.run(plan, snapshot.appliedIndex()));
    return plan.members();
  }

  @Test
  void aRestoredNodeThatStoppedBeforeItsFirstEntryTakesTheMembersFromItsSettings()
      throws IOException {
    Path log = Files.createDirectories(options().logFolder(member.clusterId()));
    Files.writeString(log.resolve("raft-meta"), "term=0\nvotedFor=\n");
    assertEquals(Map.of("n1", "n1:1"), initialMembers(0));
    assertEquals(Map.of(), initialMembers(1));
  }

  /** The node has stopped after it had fetched the snapshot, and before Ratis installed it. */
  @ParameterizedTest
  @CsvSource({"98, log_97-98", "100, log_inprogress_97"})
  void aSegmentThatEndsBeforeTheSnapshotIsClosed(long last, String name) throws IOException {
    Path log = Files.createDirectories(options().logFolder(member.clusterId()));
    Files.writeString(log.resolve("raft-meta"), "term=1\nvotedFor=\n");
    LogBytes segment = LogBytes.segment();
    LongStream.rangeClosed(97, last).forEach(index -> segment.configuration(1, index));
    Files.write(log.resolve("log_inprogress_97"), segment.bytes());
    assertEquals(Map.of(), initialMembers(1));
    assertArrayEquals(segment.bytes(), Files.readAllBytes(log.resolve(name)));
  }

  @Test
  void aLogThatCannotBeReachedIsNotTakenForLost() throws IOException {
    Path raft = options().raftFolder();

    assertInstanceOf(StartCheck.Decision.Refused.class, decide(null));
    Files.createSymbolicLink(raft, raft); // a missing permission would not stop root
    assertThrows(FileSystemException.class, () -> decide(null));
  }

  @Test
  void aStartChangesOnlyWhatItsDecisionCallsFor() throws IOException {
    Path log = Files.createDirectories(options().logFolder(member.clusterId()));
    Files.writeString(log.resolve("raft-meta"), "term=1\nvotedFor=\n");
    Files.writeString(log.resolve("raft-meta.conf"), "damaged");
    Files.writeString(log.resolve("log_0-99"), "damaged");
    byte[] sound = LogBytes.segment().configuration(1, 100).bytes();
    byte[] torn =
        Arrays.copyOf(
            LogBytes.segment().configuration(1, 100).configuration(1, 101).bytes(),
            sound.length + 3);
    Path open = Files.write(log.resolve("log_inprogress_100"), torn);
    member = member.withPeer("n2", new Member.Peer(any, 1, Map.of()));

    var plan =
        (StartCheck.Decision.Resume)
            decide(new AppliedState(1, 100, 0, 0, 0, new StateDigest(0, 0)));
    assertArrayEquals(torn, Files.readAllBytes(open));
    assertEquals(3, LogPreparation.run(plan, 100));
    assertArrayEquals(sound, Files.readAllBytes(open));
    assertFalse(
        Files.exists(log.resolve("log_0-99")) || Files.exists(log.resolve("raft-meta.conf")));
    assertTrue(new DroppedLog(log).isMarked());

    assertEquals(Map.of(), initialMembers(1)); // with a mark that lacks nothing
    assertFalse(new DroppedLog(log).isMarked());
  }

  @Test
  void aNodeWithoutAnIdentityFindsTheLogsOfOthers() throws IOException {
    Path raft = options().raftFolder();
    assertEquals(List.of(), StoredReplica.read(options(), mock(), null, List.of()).foreignLogs());
    Files.createDirectories(raft.resolve(member.clusterId() + ".before-recovery"));
    Path log = Files.createDirectory(raft.resolve(member.clusterId().toString()));
    assertEquals(
        List.of(log), StoredReplica.read(options(), mock(), null, List.of()).foreignLogs());
  }
}
