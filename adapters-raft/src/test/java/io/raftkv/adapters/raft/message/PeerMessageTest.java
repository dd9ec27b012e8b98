package io.raftkv.adapters.raft.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.member.Timeline;
import io.raftkv.adapters.raft.options.DebugFile;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.trace.TraceParent;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Each message can be read back, and other bytes are refused. */
final class PeerMessageTest {
  /** The size of the flags with which a report ends since 1.3.0. */
  private static final int FLAG_BYTES = 3;

  private static final UUID ID = new UUID(0x0102030405060708L, -2);
  private static final PeerStatus REPORT =
      new PeerStatus(
          "n1",
          new Release(OldestRelease.VERSION, OldestRelease.FORMAT),
          ID,
          new Incarnation(new UUID(3, 4), 12),
          true,
          "host:7000",
          new AdvertisedAddresses("[::1]:8080", "[::1]:9090"),
          "follower",
          7,
          100,
          99,
          98,
          5,
          List.of("n1", "n2"),
          "",
          List.of(new PeerStatus.Sample(64, 1, -1), new PeerStatus.Sample(98, 2, 3)),
          1_800_000_000_000L,
          6,
          null,
          List.of(),
          StoreClock.Report.NONE,
          VoterList.NONE);
  private static final PeerStatus NOBODY =
      new PeerStatus(
          "ä",
          new Release("", BatchFormat.NEWEST),
          null,
          Incarnation.initial(ID),
          false,
          "",
          AdvertisedAddresses.NONE,
          "",
          -1,
          -1,
          -1,
          0,
          -1,
          List.of(),
          "disk_full",
          List.of(),
          0,
          -1,
          null,
          List.of(),
          StoreClock.Report.NONE,
          VoterList.NONE);

  private static final PeerStatus CONDITION =
      PeerStatuses.with(
          REPORT,
          new NodeCondition(
              7,
              1,
              2,
              3,
              -1,
              5,
              98,
              "abcd",
              List.of(new Alarm("store_full", "the store is full", 9)),
              List.of("12ab", "34cd"),
              LeaderPreference.NEUTRAL,
              3,
              "",
              -1,
              null));

  static final List<PeerMessage> ALL =
      List.of(
          new PeerMessage.Forward(ID, List.of(), bytes(1, 2, 3)),
          new PeerMessage.Forward(
              ID,
              List.of(
                  new RequestTrace("order-17", null, true),
                  new RequestTrace("a_b.c", new TraceParent(1, 0, -1), true)),
              bytes(1, 2, 3)),
          new PeerMessage.ForwardApplied(9, bytes()),
          new PeerMessage.Refused(Refusal.DISK_FULL),
          new PeerMessage.Unknown("who knows"),
          new PeerMessage.NotLeader(),
          new PeerMessage.ReadIndex(ID, "n2", 8, 77),
          new PeerMessage.ReadAt(Long.MAX_VALUE),
          new PeerMessage.TermRequest(ID),
          new PeerMessage.Term(-1),
          new PeerMessage.LeaseRequest(
              ID, new LeaseRenewer.Request(7, List.of(1L, 2L), List.of(Long.MAX_VALUE))),
          new PeerMessage.LeasesRemain(List.of(1_000L, LeaseRenewer.GONE)),
          new PeerMessage.AccessChanged(),
          new PeerMessage.Report(REPORT),
          new PeerMessage.Report(CONDITION),
          new PeerMessage.Report(
              PeerStatuses.with(REPORT, REPORT.clients(), null, List.of("tls.enabled"))),
          new PeerMessage.Report(
              PeerStatuses.with(
                  CONDITION, REPORT.clients(), CONDITION.condition(), List.of("a", "b"))),
          new PeerMessage.ReportReply(NOBODY, "other_cluster: no"),
          new PeerMessage.Prepare(ID, "n4", 7, 2),
          new PeerMessage.Introduction(new Timeline(ID, Map.of("n1", ID))),
          new PeerMessage.Prepared(""),
          new PeerMessage.Swap(List.of("UNDECIDED", "")),
          new PeerMessage.Join(new JoinRequest("n4", "host:7000", true), "secret"),
          new PeerMessage.Change(ID, PeerMessage.ChangeKind.TRANSFER, "n3", ""),
          new PeerMessage.Changed(new ChangeReply.Done("n3")),
          new PeerMessage.Changed(new ChangeReply.NotMember("x", List.of("n1", "n2"))),
          new PeerMessage.Changed(new ChangeReply.Refused("code", "reason")),
          new PeerMessage.Changed(new ChangeReply.Unavailable(Refusal.NO_LEADER)),
          new PeerMessage.Changed(new ChangeReply.Unknown("lost")),
          new PeerMessage.Leave(ID, "n3"),
          new PeerMessage.Ack(),
          new PeerMessage.TransferSnapshot(new PeerMessage.FetchSnapshot(ID, 12, false), ID, 0),
          new PeerMessage.TransferSnapshot(new PeerMessage.FetchSnapshot(ID, 12, true), ID, 7),
          new PeerMessage.FetchValue(ID, 12, bytes(1, 2)),
          new PeerMessage.FetchDebugFiles(new UUID(1, 2), 5),
          new PeerMessage.DebugFiles(
              List.of(
                  new DebugFile("a.txt", bytes(3).buffer(), ""), DebugFile.missing("b", "why"))),
          new PeerMessage.FetchedValue(bytes(3)));

  private static PeerMessage.Bytes bytes(int... values) {
    ByteBuffer buffer = ByteBuffer.allocate(values.length);
    for (int value : values) {
      buffer.put((byte) value);
    }
    return new PeerMessage.Bytes(buffer.flip());
  }

  @Test
  void eachMessageCanBeReadBack() throws MalformedBytesException {
    for (PeerMessage message : ALL) {
      assertEquals(message, PeerMessage.of(message.toBytes()));
    }
  }

  @Test
  void messageOfTheWrongLengthIsMalformed() {
    for (PeerMessage message : ALL) {
      byte[] whole = message.toBytes();
      boolean open =
          message instanceof PeerMessage.Forward
              || message instanceof PeerMessage.ForwardApplied
              || message instanceof PeerMessage.FetchValue
              || message instanceof PeerMessage.FetchedValue;
      if (!open) { // the last field extends to the end of the message
        byte[] cut = Arrays.copyOf(whole, whole.length - 1);
        assertThrows(MalformedBytesException.class, () -> PeerMessage.of(cut), message.toString());
        byte[] longer = Arrays.copyOf(whole, whole.length + 1);
        assertThrows(MalformedBytesException.class, () -> PeerMessage.of(longer));
      }
    }
  }

  @Test
  void otherVersionIsReported() {
    byte[] later = new PeerMessage.Ack().toBytes();
    later[0] = 2;
    NewerFormatException error =
        assertThrows(NewerFormatException.class, () -> PeerMessage.of(later));
    assertTrue(
        String.valueOf(error.getMessage())
            .startsWith("a peer's message was written by a newer RaftKV (format 2, "));
    later[0] = 0;
    assertThrows(MalformedBytesException.class, () -> PeerMessage.of(later));
  }

  /** Nodes of two versions meet while a cluster is upgraded. */
  @Test
  void fieldsOfALaterVersionAreSkipped() throws MalformedBytesException {
    byte[] reply = new PeerMessage.ReportReply(REPORT, "no").toBytes();
    int length = ByteBuffer.wrap(reply).getInt(2);
    byte[] added = {0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 3}; // an empty list of voters, and a new field
    ByteBuffer longer = ByteBuffer.allocate(reply.length + added.length);
    longer.put(reply, 0, 6 + length).put(added).put(reply, 6 + length, 6);
    longer.putInt(2, length + added.length);
    assertEquals(new PeerMessage.ReportReply(REPORT, "no"), PeerMessage.of(longer.array()));
    byte[] refused = new PeerMessage.Refused(Refusal.DISK_FULL).toBytes();
    refused[refused.length - 1] = 'Y';
    assertEquals(new PeerMessage.Refused(Refusal.UPGRADING), PeerMessage.of(refused));
  }

  /** Returns the message of a report that names this format, and lacks its last bytes. */
  private static byte[] reportOf(PeerStatus status, int format, int missingBytes) {
    byte[] whole = new PeerMessage.Report(status).toBytes();
    ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(whole, whole.length - missingBytes));
    bytes.putInt(2, bytes.getInt(2) - missingBytes);
    int versionAt = 6 + Integer.BYTES + bytes.getInt(6);
    return bytes.putInt(versionAt + Integer.BYTES + bytes.getInt(versionAt), format).array();
  }

  /** A report of 1.2.0 ends before the flags. */
  @Test
  void theReportOfAnOlderReleaseIsRefusedWithAdvice() {
    for (PeerStatus status : List.of(REPORT, CONDITION, NOBODY)) {
      byte[] report = reportOf(status, 11, FLAG_BYTES);
      assertEquals(
          "the node " + status.nodeId() + " runs a release before 1.3.0; " + OldestRelease.ADVICE,
          assertThrows(OlderReleaseException.class, () -> PeerMessage.of(report)).getMessage());
    }
    assertThrows(OlderReleaseException.class, () -> PeerMessage.of(reportOf(REPORT, 11, 0)));
  }

  @Test
  void aShortReportOfASupportedReleaseIsOnlyMalformed() {
    byte[] report = reportOf(REPORT, OldestRelease.FORMAT, FLAG_BYTES);
    assertFalse(
        assertThrows(MalformedBytesException.class, () -> PeerMessage.of(report))
            instanceof OlderReleaseException);
  }

  /** A node of 1.3.0 sends such a report when it asks whether it was removed. */
  @Test
  void aCompleteReportWithFormatOneAndNoClusterIsRead() throws MalformedBytesException {
    PeerMessage read = PeerMessage.of(reportOf(NOBODY, 1, 0));
    assertTrue(
        read instanceof PeerMessage.Report(PeerStatus status)
            && status.release().format() == 1
            && status.nodeId().equals(NOBODY.nodeId()),
        read::toString);
  }

  @Test
  void addressesOfFurtherApisAreReported() throws MalformedBytesException {
    AdvertisedAddresses clients = REPORT.clients().with(Map.of("other", "[::1]:1234"));
    PeerMessage.Report report =
        new PeerMessage.Report(PeerStatuses.with(REPORT, clients, null, List.of()));
    assertEquals(report, PeerMessage.of(report.toBytes()));
  }

  @Test
  void thePreferenceIsReported() throws MalformedBytesException {
    NodeCondition avoiding =
        Objects.requireNonNull(CONDITION.condition()).with(LeaderPreference.AVOID);
    PeerMessage report = new PeerMessage.Report(PeerStatuses.with(REPORT, avoiding));
    assertEquals(report, PeerMessage.of(report.toBytes()));
  }

  @Test
  void theLimitAndTheCommitAreReported() throws MalformedBytesException {
    NodeCondition newer =
        Objects.requireNonNull(CONDITION.condition()).withLimitAndCommit(2, "0123abcd");
    PeerMessage report = new PeerMessage.Report(PeerStatuses.with(REPORT, newer));
    assertEquals(report, PeerMessage.of(report.toBytes()));
  }

  @Test
  void theDelayIsReported() throws MalformedBytesException {
    NodeCondition slow = Objects.requireNonNull(CONDITION.condition()).withDelay(200);
    PeerMessage report = new PeerMessage.Report(PeerStatuses.with(REPORT, slow));
    assertEquals(report, PeerMessage.of(report.toBytes()));
  }

  @Test
  void theSettingsAreReported() throws MalformedBytesException {
    NodeCondition set =
        Objects.requireNonNull(CONDITION.condition()).withSettings(Map.of("a", "b"));
    PeerMessage report = new PeerMessage.Report(PeerStatuses.with(REPORT, set));
    assertEquals(report, PeerMessage.of(report.toBytes()));
  }
}
