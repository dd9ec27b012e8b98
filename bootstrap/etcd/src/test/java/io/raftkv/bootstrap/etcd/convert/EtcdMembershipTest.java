package io.raftkv.bootstrap.etcd.convert;

import static io.raftkv.bootstrap.etcd.convert.WalBytes.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.bolt.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests logs that etcd writes only rarely. Each begins with member 1 as the only voter. */
final class EtcdMembershipTest {
  private static final int ADD = 0;
  private static final int REMOVE = 1;
  private static final int MOVE = 2;
  private static final int ADD_LEARNER = 3;

  @TempDir private Path folder;
  private final WalBytes log = new WalBytes();
  private final List<EtcdMember> inDatabase = new ArrayList<>();
  private long index;

  private void entry(int type, int id, String context) {
    log.append(2, message(1, 1, ++index, message(0, type, id, ByteString.copyFromUtf8(context))));
  }

  private void change(int type, int id, String host) {
    entry(
        type,
        id,
        "{\"peerURLs\":[\"http://%s:1\"],\"isLearner\":%b}".formatted(host, type == ADD_LEARNER));
  }

  private void promote(int id) {
    entry(ADD, id, "{\"peerURLs\":null,\"isPromote\":true}");
  }

  private void snapshot(long at, long term) {
    log.append(5, message(at, term));
  }

  private EtcdMembership read() throws IOException {
    EtcdFiles files = new EtcdFiles(folder);
    Files.write(Files.createDirectories(files.log()).resolve(WalBytes.FIRST_FILE), log.bytes());
    return EtcdMembership.read(folder, EtcdLog.ofStopped(files, null), inDatabase, new V2Keys());
  }

  /** Describes the members, with a question mark after each learner. */
  private String members() throws IOException {
    return read().members().stream()
        .map(one -> one.address() + (one.isLearner() ? "?" : ""))
        .collect(Collectors.joining(" "));
  }

  private void assertUnknown(String why) {
    String text = assertThrows(DamagedFileException.class, () -> members()).toString();
    assertTrue(text.contains(why), text);
  }

  @BeforeEach
  void begin() {
    log.append(1, message(1, 77));
    snapshot(0, 0);
    change(ADD, 1, "a");
  }

  @Test
  void theLogDecidesAndEverySourceNamesPeers() throws IOException {
    inDatabase.add(new EtcdMember(2, "", List.of("http://b:1"), true));
    inDatabase.add(new EtcdMember(9, "", List.of("http://stale:1"), false));
    change(ADD_LEARNER, 2, "b");
    promote(2);
    change(MOVE, 2, "moved");
    change(ADD_LEARNER, 3, "c");
    change(ADD, 4, "removed");
    entry(REMOVE, 4, "");
    assertEquals("a:1 moved:1 c:1?", members());
    assertEquals(
        new EtcdPeers(77, Set.of("moved:1", "c:1"), Set.of("a:1", "b:1", "stale:1")),
        read().peers());
  }

  @Test
  void changesThatEtcdRejectsHaveNoEffect() throws IOException {
    change(ADD, 1, "same-id");
    change(ADD, 2, "a");
    promote(2);
    change(MOVE, 2, "unknown");
    entry(REMOVE, 2, "");
    change(ADD, 2, "b");
    change(MOVE, 2, "a");
    change(ADD, 3, "c");
    entry(REMOVE, 3, "");
    change(ADD, 3, "again");
    assertEquals("a:1 b:1", members());
  }

  @Test
  void aFurtherLearnerCountsOnlyIfEtcdHasAcceptedIt() throws IOException {
    change(ADD_LEARNER, 2, "b");
    change(ADD_LEARNER, 3, "c");
    change(ADD_LEARNER, 4, "c");
    promote(4);
    change(ADD_LEARNER, 5, "d");
    inDatabase.add(new EtcdMember(5, "", List.of(), true));
    assertEquals("a:1 b:1? c:1 d:1?", members());
  }

  @Test
  void aChangeCountsOnceItIsInTheLogUntilItIsOverwritten() throws IOException {
    change(ADD, 2, "b");
    change(ADD, 3, "c");
    assertEquals("a:1 b:1 c:1", members());
    index = 1;
    change(ADD_LEARNER, 4, "d");
    assertEquals("a:1 d:1?", members());
    promote(4);
    assertEquals("a:1 d:1", members());
  }

  @Test
  void aSnapshotFileIsNeededUnlessTheLogHasItsEntries() throws IOException {
    snapshot(1, 1);
    assertEquals("a:1", members());
    snapshot(5, 1);
    assertUnknown("lacks the .snap file");
    index = 5;
    change(MOVE, 1, "b");
    assertUnknown("lacks the .snap file");
  }

  @Test
  void entriesThatALeadersSnapshotHasReplacedDoNotCount() {
    change(MOVE, 1, "b");
    snapshot(2, 2);
    assertUnknown("lacks the .snap file");
  }

  @Test
  void aVoterNeedsAnAddress() {
    entry(ADD, 2, "{}");
    assertUnknown("lack the address");
  }

  @Test
  void theDatabaseNamesOnlyMembersThatHaveNoName() throws IOException {
    entry(ADD, 2, "{\"peerURLs\":[\"http://b:1\"],\"name\":\"logged\"}");
    inDatabase.add(new EtcdMember(1, "restored", List.of(), true));
    inDatabase.add(new EtcdMember(2, "outdated", List.of(), true));
    assertEquals(
        List.of("restored", "logged"), read().members().stream().map(EtcdMember::name).toList());
    assertEquals("a:1 b:1", members());
  }
}
