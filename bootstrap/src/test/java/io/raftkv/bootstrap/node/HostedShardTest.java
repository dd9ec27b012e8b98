package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.Dismissal;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.LogStart;
import io.raftkv.application.port.ReplicatedLog;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica keeps its files while its group may count on them, and never votes after a loss. */
final class HostedShardTest {
  private static final Map<String, String> HERE = Map.of("n1", "a:1", "n2", "b:1");
  private static final Shard NEW = new Shard(1, KeyRange.ALL, Shard.Stage.FILLING, 0, 0, HERE);
  private static final Shard SERVING = NEW.withAttempt(1).in(Shard.Stage.SERVING, 0);

  private final GroupFactory factory = mock();
  private final Dismissal dismissal = mock();
  private final Group group = mock(Group.class, RETURNS_DEEP_STUBS);
  private ShardFolders folders;
  private HostedShard hosted;
  private long nanos;

  @BeforeEach
  void host(@TempDir Path folder) throws IOException {
    folders = new ShardFolders(folder, folder.resolve("raft"));
    when(factory.folders()).thenReturn(folders);
    when(factory.dismissalFrom(1)).thenReturn(dismissal);
    when(factory.create(anyLong(), any())).thenReturn(group);
    doReturn(new LogStart.Ready(0, 0, 0, 0)).when(group).start();
    ReplicatedLog log = mock();
    when(group.replication().log()).thenReturn(log);
    hosted = new HostedShard(1, "n1", factory, Runnable::run, () -> nanos);
  }

  private void resume() throws IOException {
    Files.createDirectories(folders.data(1));
    Files.createFile(MemberSnapshots.memberFile(folders.data(1)));
    hosted.resume();
  }

  private void lookLater(@Nullable Shard shard) {
    nanos += Duration.ofSeconds(4).toNanos();
    hosted.look(shard, false);
  }

  @Test
  void aNodeThatMayHaveLostFilesWaitsToBeAdmitted() {
    lookLater(NEW);
    verify(factory).create(1, Map.of());
  }

  @Test
  void aFounderThatRestartsLearnsTheOtherFoundersAgain() throws IOException {
    resume();
    lookLater(NEW);
    lookLater(NEW);
    verify(factory).create(1, HERE);
  }

  @Test
  void theTableAloneDoesNotDeleteAReplica() throws IOException {
    Shard elsewhere = SERVING.on(Map.of("n2", "b:1"));
    resume();
    lookLater(elsewhere);
    assertNotNull(hosted.group());
    when(dismissal.isConfirmedBy(any())).thenReturn(true);
    lookLater(elsewhere);
    assertFalse(folders.hasMember(1));
  }

  @Test
  void filesThatDoNotOpenStayUntilTheGroupGoesOnWithoutThem() throws IOException {
    doReturn(new LogStart.Refused("damaged")).when(group).start();
    resume();
    lookLater(SERVING);
    assertTrue(folders.hasMember(1));
    assertFalse(hosted.isStarting());
    when(dismissal.isConfirmedBy(any())).thenReturn(true);
    lookLater(SERVING);
    assertTrue(hosted.isGone());
  }

  @Test
  void theFilesOfAnEndedShardGoWithItsRow() throws IOException {
    resume();
    lookLater(SERVING.in(Shard.Stage.ENDED, 0));
    assertTrue(folders.hasMember(1));
    lookLater(null);
    assertFalse(Files.exists(folders.data(1)));
  }

  @Test
  void aShardWithoutALeaderDelaysReadinessOnlyBriefly() throws IOException {
    resume();
    lookLater(SERVING);
    assertTrue(hosted.isStarting());
    lookLater(SERVING);
    assertFalse(hosted.isStarting());
  }
}
