package io.raftkv.bootstrap.tools.convert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.bolt.DamagedFileException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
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
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final CRC32C crc = new CRC32C();
  private final List<EtcdMember> inDatabase = new ArrayList<>();
  private long index;

  /** Returns a message whose fields are numbered from 1. */
  private static ByteString message(Object... values) {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    for (int i = 0; i < values.length; i++) {
      var field = UnknownFieldSet.Field.newBuilder();
      fields.addField(
          i + 1,
          (values[i] instanceof Number number
                  ? field.addVarint(number.longValue())
                  : field.addLengthDelimited((ByteString) values[i]))
              .build());
    }
    return fields.build().toByteString();
  }

  private void append(int type, ByteString data) {
    crc.update(data.toByteArray());
    byte[] record = message(type, crc.getValue(), data).toByteArray();
    log.writeBytes(
        ByteBuffer.allocate(8 + Math.ceilDiv(record.length, 8) * 8)
            .putLong(Long.reverseBytes(record.length))
            .put(record)
            .array());
  }

  private void entry(int type, int id, String context) {
    append(2, message(1, 1, ++index, message(0, type, id, ByteString.copyFromUtf8(context))));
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
    append(5, message(at, term));
  }

  private EtcdMembership read(long applied) throws IOException {
    EtcdFiles files = new EtcdFiles(folder);
    Files.write(
        Files.createDirectories(files.log()).resolve("0000000000000000-0000000000000000.wal"),
        log.toByteArray());
    return EtcdMembership.read(folder, EtcdLog.ofStopped(files, null), inDatabase, applied);
  }

  /** Describes the members, with a question mark after each learner. */
  private String members(long applied) throws IOException {
    return read(applied).members().stream()
        .map(one -> one.address() + (one.isLearner() ? "?" : ""))
        .collect(Collectors.joining(" "));
  }

  private void assertUnknown(String why, long applied) {
    String text = assertThrows(DamagedFileException.class, () -> members(applied)).toString();
    assertTrue(text.contains(why), text);
  }

  @BeforeEach
  void begin() {
    append(1, message(1, 77));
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
    assertEquals("a:1 moved:1 c:1?", members(index));
    assertEquals(
        new EtcdPeers(77, Set.of("moved:1", "c:1"), Set.of("a:1", "b:1", "stale:1")),
        read(index).peers());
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
    assertEquals("a:1 b:1", members(index));
  }

  @Test
  void aFurtherLearnerCountsOnlyIfEtcdHasAcceptedIt() throws IOException {
    change(ADD_LEARNER, 2, "b");
    change(ADD_LEARNER, 3, "c");
    change(ADD_LEARNER, 4, "c");
    promote(4);
    change(ADD_LEARNER, 5, "d");
    inDatabase.add(new EtcdMember(5, "", List.of(), true));
    assertEquals("a:1 b:1? c:1 d:1?", members(index));
  }

  @Test
  void aChangeOfVotersIsUnknownUntilItIsCommittedOrOverwritten() throws IOException {
    change(ADD, 2, "b");
    change(ADD, 3, "c");
    assertUnknown("may have been committed", 1);
    index = 1;
    change(ADD_LEARNER, 4, "d");
    assertEquals("a:1", members(1));
    promote(4);
    append(3, message(1, 1, index));
    assertEquals("a:1 d:1", members(1));
  }

  @Test
  void aSnapshotFileIsNeededUnlessTheLogHasItsEntries() throws IOException {
    snapshot(1, 1);
    assertEquals("a:1", members(1));
    snapshot(5, 1);
    assertUnknown("lacks the .snap file", 5);
    index = 5;
    change(MOVE, 1, "b");
    assertUnknown("lacks the .snap file", 6);
  }

  @Test
  void entriesThatALeadersSnapshotHasReplacedDoNotCount() {
    change(MOVE, 1, "b");
    snapshot(2, 2);
    assertUnknown("lacks the .snap file", 2);
  }

  @Test
  void aVoterNeedsAnAddress() {
    entry(ADD, 2, "{}");
    assertUnknown("lack the address", 2);
  }

  @Test
  void theDatabaseNamesOnlyMembersThatHaveNoName() throws IOException {
    entry(ADD, 2, "{\"peerURLs\":[\"http://b:1\"],\"name\":\"logged\"}");
    inDatabase.add(new EtcdMember(1, "restored", List.of(), true));
    inDatabase.add(new EtcdMember(2, "outdated", List.of(), true));
    assertEquals(
        List.of("restored", "logged"),
        read(index).members().stream().map(EtcdMember::name).toList());
    assertEquals("a:1 b:1", members(index));
  }
}
