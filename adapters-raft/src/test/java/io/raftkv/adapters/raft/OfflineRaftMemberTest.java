package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogBytes;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.MemberFile;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the offline tools learn about a node from its folders. */
final class OfflineRaftMemberTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final Member MEMBER =
      Member.create("n1", CLUSTER, Incarnation.initial(new UUID(3, 4))).withLogCreated();

  /**
   * Decodes a batch as the deletion of the key that its bytes spell. The text "?" is malformed, and
   * "!" is of a later version.
   */
  private static final BatchCodec CODEC =
      new BatchCodec() {
        @Override
        public int newestFormat() {
          return OldestRelease.FORMAT;
        }

        @Override
        public int formatOf(ByteBuffer encoded) {
          return OldestRelease.FORMAT;
        }

        @Override
        public ByteBuffer encode(CommandBatch batch) {
          throw new UnsupportedOperationException();
        }

        @Override
        public CommandBatch decode(ByteBuffer bytes) throws MalformedBytesException {
          String key = StandardCharsets.UTF_8.decode(bytes).toString();
          if (key.equals("?")) {
            throw new MalformedBytesException("it is malformed");
          }
          if (key.equals("!")) {
            throw new NewerFormatException("the batch", newestFormat() + 1, newestFormat());
          }
          return batch(key);
        }

        @Override
        public ByteBuffer encodeOutcomes(List<Outcome> outcomes) {
          throw new UnsupportedOperationException();
        }

        @Override
        public List<Outcome> decodeOutcomes(ByteBuffer bytes) {
          throw new UnsupportedOperationException();
        }
      };

  @TempDir Path folder;
  private Path raft;
  private Path log;
  private MemberFile file;
  private OfflineRaftMember node;

  @BeforeEach
  void make() throws IOException {
    raft = folder.resolve("raft");
    log = Files.createDirectories(raft.resolve(CLUSTER + "/current"));
    file = new MemberFile(folder.resolve("member.properties"));
    node = new OfflineRaftMember(file.path(), raft, CODEC, InvertingCipher.NONE);
  }

  private static CommandBatch batch(String key) {
    return new CommandBatch(1, List.of(new Command.Delete(Key.of(key), Precondition.NONE)));
  }

  private static LogBytes segment() {
    return LogBytes.segment()
        .configuration(1, 0)
        .batch(1, 1, "a".getBytes(StandardCharsets.UTF_8))
        .configuration(2, 2)
        .batch(2, 3, "b".getBytes(StandardCharsets.UTF_8));
  }

  private Path fill(LogBytes segment) throws IOException {
    file.write(MEMBER);
    Files.writeString(log.resolve("raft-meta"), "term=2\nvotedFor=\n");
    FlushMark.storeLimit(log, LogPosition.NONE);
    return Files.write(log.resolve("log_inprogress_0"), segment.bytes());
  }

  @Test
  void readsTheBatchesAfterASnapshot() throws IOException, UnreadableBytesException {
    fill(segment());
    assertEquals(new OfflineMember.Identity("n1", CLUSTER.toString(), false), node.identity());
    assertNull(node.rejectionReason());
    List<LogEntry> seen = new ArrayList<>();
    OfflineMember.Log whole = node.read(0, seen::add);
    assertEquals(new OfflineMember.Log.Sound(log.toString(), 0, 3, 2, null, -1), whole);
    assertEquals(List.of(new LogEntry(1, 1, batch("a")), new LogEntry(2, 3, batch("b"))), seen);
    seen.clear();
    assertEquals(whole, node.read(1, seen::add));
    assertEquals(List.of(new LogEntry(2, 3, batch("b"))), seen);
  }

  @Test
  void tornTailIsReportedAndLeftInPlace() throws IOException, UnreadableBytesException {
    int sound = segment().size();
    LogBytes torn = segment().batch(2, 4, "c".getBytes(StandardCharsets.UTF_8));
    byte[] bytes = Arrays.copyOf(torn.bytes(), torn.size() - 1);
    Path open = fill(segment());
    Files.write(open, bytes);
    assertEquals(
        new OfflineMember.Log.Sound(
            log.toString(),
            0,
            3,
            2,
            new OfflineMember.Torn(open.toString(), sound, bytes.length - sound),
            -1),
        node.read(0, entry -> {}));
    assertEquals(bytes.length, Files.size(open));
  }

  @Test
  void reportsTheLastAcknowledgedEntry() throws IOException, UnreadableBytesException {
    fill(segment());
    Path group = Objects.requireNonNull(log.getParent());
    FlushMark.create(group, new LogPosition(2, 7), LogPosition.NONE).close();
    OfflineMember.Log.Sound sound =
        assertInstanceOf(OfflineMember.Log.Sound.class, node.read(0, entry -> {}));
    assertEquals(7, sound.acknowledged());
    assertTrue(sound.hasLostItsEnd(6));
    assertFalse(sound.hasLostItsEnd(7));
  }

  @Test
  void voteOlderThanTheLogIsRejected() throws IOException {
    fill(segment());
    Files.writeString(log.resolve("raft-meta"), "term=1\nvotedFor=\n");
    assertTrue(String.valueOf(node.rejectionReason()).contains("is of term 1"));
  }

  @Test
  void damageIsReportedWithItsPosition() throws IOException, UnreadableBytesException {
    Path open = fill(segment());
    byte[] bytes = segment().bytes();
    bytes[20] ^= 1;
    Files.write(open, bytes);
    assertTrue(
        assertInstanceOf(OfflineMember.Log.Damaged.class, node.read(0, entry -> {}))
            .what()
            .startsWith(open + " is damaged at offset "));
    fill(segment().batch(2, 4, "?".getBytes(StandardCharsets.UTF_8)));
    assertEquals(
        new OfflineMember.Log.Damaged(
            log + ": entry 4 is no batch of this version: it is malformed"),
        node.read(0, entry -> {}));
  }

  @Test
  void damageInAReplacedSegmentIsReportedButStopsNothing()
      throws IOException, UnreadableBytesException {
    Files.delete(fill(segment()));
    byte[] replaced = segment().bytes();
    replaced[20] ^= 1;
    Path closed = Files.write(log.resolve("log_0-3"), replaced);
    Files.write(
        log.resolve("log_inprogress_4"),
        LogBytes.segment().batch(2, 4, "c".getBytes(StandardCharsets.UTF_8)).bytes());
    List<LogEntry> seen = new ArrayList<>();
    assertInstanceOf(OfflineMember.Log.Sound.class, node.read(3, seen::add));
    assertEquals(List.of(new LogEntry(2, 4, batch("c"))), seen);
    assertNull(node.rejectionReason(3, List.of()));
    assertTrue(node.damagedFiles().getFirst().startsWith(closed + " is damaged"));

    assertInstanceOf(OfflineMember.Log.Damaged.class, node.read(2, _ -> {}));
    assertTrue(String.valueOf(node.rejectionReason(2, List.of())).contains(" is damaged"));
  }

  @Test
  void entryOfALaterVersionIsNotDamage() throws IOException {
    fill(segment().batch(2, 4, "!".getBytes(StandardCharsets.UTF_8)));
    String message =
        String.valueOf(
            assertThrows(NewerFormatException.class, () -> node.read(0, entry -> {})).getMessage());
    assertTrue(message.startsWith("entry 4 in " + log + " was written by a newer RaftKV"), message);
  }

  @Test
  void reportsWhyTheNodeCannotStart() throws IOException, UnreadableBytesException {
    assertNull(node.identity());
    Path open = fill(segment());
    file.write(MEMBER.markedRemoved());
    assertTrue(String.valueOf(node.rejectionReason()).contains("was removed"));
    file.write(MEMBER);
    Files.writeString(log.resolve("raft-meta"), "");
    assertTrue(String.valueOf(node.rejectionReason()).contains("raft-meta is empty"));
    Files.writeString(log.resolve("raft-meta.conf"), "damaged");
    assertEquals(2, node.damagedFiles().size());
    assertFalse(node.hasLostMembership());
    Files.delete(log.resolve("raft-meta.conf"));
    Files.delete(log.resolve("raft-meta"));
    assertTrue(String.valueOf(node.rejectionReason()).contains("the log of this node is missing"));
    assertTrue(node.hasLostMembership());
    Files.delete(open);
    Files.delete(log);
    assertEquals(new OfflineMember.Log.Missing(log.toString()), node.read(0, entry -> {}));
    file.write(Member.create("n1", CLUSTER, Incarnation.initial(new UUID(3, 4))));
    assertNull(node.rejectionReason()); // no log yet: a start creates it
  }

  @Test
  void logThatWasSetAsideCanStillBeRead() throws IOException, UnreadableBytesException {
    fill(segment());
    String aside = node.setLogAside();
    assertEquals(aside, node.setLogAside());
    assertFalse(Files.exists(log));
    assertTrue(
        String.valueOf(node.rejectionReason()).contains("recover --force-new-cluster again"));
    assertEquals(
        new OfflineMember.Log.Sound(Path.of(aside, "current").toString(), 0, 3, 2, null, -1),
        node.read(0, entry -> {}));
    String identity = node.setIdentityAside();
    assertTrue(Files.exists(Path.of(identity)));
    assertNull(node.identity());
  }

  @Test
  void aToolPredictsNoStartThatTheServerRefuses() throws IOException {
    Files.move(fill(LogBytes.segment()), log.resolve("log_inprogress_7"));
    assertNull(node.rejectionReason(6, List.of()));
    assertTrue(String.valueOf(node.rejectionReason(5, List.of())).startsWith("entries 6 to 6 "));
  }

  @Test
  void aLoneMemberWithADamagedMarkNeedsARecovery() throws IOException {
    fill(segment());
    var members = LogEntryProto.newBuilder();
    members
        .getConfigurationEntryBuilder()
        .addPeersBuilder()
        .setId(RaftPeerId.valueOf("n1").toByteString());
    Files.write(log.resolve("raft-meta.conf"), members.build().toByteArray());
    assertTrue(node.isOnlyMember("n1"));

    Files.writeString(log.resolveSibling("flushed"), "");
    assertFalse(node.isOnlyMember("n1"));
    assertTrue(String.valueOf(node.incompleteLogReason(3)).contains("raftkv recover"));
  }
}
