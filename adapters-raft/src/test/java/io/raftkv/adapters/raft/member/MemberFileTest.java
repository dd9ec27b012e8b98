package io.raftkv.adapters.raft.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.NewerFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's identity survives a crash, and damage to its file is reported. */
final class MemberFileTest {
  private static final Member MEMBER =
      Member.create("n1", new UUID(1, 2), Incarnation.initial(new UUID(3, 4)))
          .withPeer(
              "n2",
              new Member.Peer(
                  new Incarnation(new UUID(5, 6), 12),
                  3,
                  Map.of("urls", "https://a:1,unix:///b", "name", " é=&%\\\nremoved=true")))
          .withPeer(
              "node-3.example", new Member.Peer(Incarnation.initial(new UUID(7, 8)), 1, Map.of()));

  @TempDir Path folder;

  private MemberFile file() {
    return new MemberFile(folder.resolve("data/member.properties"));
  }

  private String damage(String text) throws IOException {
    Files.createDirectories(folder.resolve("data"));
    Files.writeString(file().path(), text);
    String message =
        String.valueOf(assertThrows(IOException.class, () -> file().read()).getMessage());
    assertTrue(message.startsWith(file().path() + " is damaged: "), message);
    return message;
  }

  @Test
  void writtenIdentityCanBeRead() throws Exception {
    assertNull(file().read());
    for (Member member :
        List.of(
            MEMBER,
            MEMBER.withLogCreated(),
            MEMBER.withLogCreated().markedRemoved(),
            MEMBER.withoutPeer("n2"),
            Member.create("n1", new UUID(1, 2), new Incarnation(new UUID(3, 4), 0)))) {
      file().write(member);
      assertEquals(member, file().read());
    }
  }

  @Test
  void fileOfAnEarlierVersionHasTheTimelineOfItsInitialMembers() throws Exception {
    file().write(MEMBER);
    Path path = file().path();
    Files.writeString(path, Files.readString(path).replaceAll("(?m)^checksum=.*", ""));
    assertTrue(file().impliesFlushMark());
    Files.writeString(path, Files.readString(path).replaceAll("(?m)^initial\\..*", ""));
    assertFalse(file().impliesFlushMark());
    var folders = Map.of("n1", new UUID(3, 4), "node-3.example", new UUID(7, 8));
    assertEquals(MEMBER.withTimeline(new Timeline(MEMBER.clusterId(), folders)), file().read());
  }

  @Test
  void damageIsReported() throws IOException {
    file().write(MEMBER);
    String whole = Files.readString(file().path());
    assertTrue(damage(whole.replaceAll("(?m)^format=1", "format=0")).contains("no format"));
    assertTrue(damage("").contains("no format"));
    assertTrue(
        damage(whole.replaceAll("(?m)^cluster_id=.*", "")).contains("cluster_id is no UUID"));
    assertTrue(
        damage(whole.replaceAll("(?m)^incarnation=.*", "incarnation=x"))
            .contains("incarnation is no UUID"));
    assertTrue(damage(whole.replaceAll("(?m)^node_id=.*", "")).contains("node_id is missing"));
    assertTrue(damage(whole.replaceAll("(?m)^peer.n2=.*", "peer.n2=?")).contains("peer.n2"));
    assertTrue(damage("format=\\u12").contains("Malformed"));
    Files.write(file().path(), new byte[] {-1});
    String binary =
        String.valueOf(assertThrows(IOException.class, () -> file().read()).getMessage());
    assertTrue(binary.endsWith("member.properties is damaged: it is not UTF-8 text"), binary);
  }

  @Test
  void fileOfALaterVersionIsNotDamaged() throws IOException {
    file().write(MEMBER);
    Path path = file().path();
    Files.writeString(path, Files.readString(path).replaceAll("(?m)^format=1", "format=2"));
    String message =
        String.valueOf(assertThrows(NewerFormatException.class, () -> file().read()).getMessage());
    assertTrue(
        message.startsWith(path + " was written by a newer RaftKV (format 2, and this"), message);
  }

  @Test
  void fileIsReplacedAsAWhole() throws Exception {
    file().write(MEMBER);
    Path aside = file().path().resolveSibling("member.properties.tmp");
    Files.writeString(aside, "left by a crash, and longer than any real file: ".repeat(100));
    assertEquals(MEMBER, file().read());
    file().write(MEMBER.markedRemoved());
    assertEquals(MEMBER.markedRemoved(), file().read());
    assertFalse(Files.exists(aside));
    try (Stream<Path> left = Files.list(folder.resolve("data"))) {
      assertEquals(List.of(file().path()), left.toList());
    }
  }

  @Test
  void failedWriteLeavesTheOldFile() throws Exception {
    file().write(MEMBER);
    // A folder with the name of the temporary file makes each write fail.
    Files.createDirectory(file().path().resolveSibling("member.properties.tmp"));
    assertThrows(IOException.class, () -> file().write(MEMBER.markedRemoved()));
    assertEquals(MEMBER, file().read());
  }

  @Test
  void noCutOrFlippedFileGivesAnotherIdentity() throws Exception {
    Member removed = MEMBER.markedRemoved();
    file().write(removed);
    byte[] sound = Files.readAllBytes(file().path());
    for (int i = 0; i < sound.length; i++) {
      byte[] flipped = sound.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(sound, i))) {
        Files.write(file().path(), damaged);
        try {
          assertEquals(removed, file().read(), "byte " + i);
        } catch (IOException e) {
          assertTrue(String.valueOf(e.getMessage()).contains(" is damaged: "), e.getMessage());
        }
      }
    }
  }
}
