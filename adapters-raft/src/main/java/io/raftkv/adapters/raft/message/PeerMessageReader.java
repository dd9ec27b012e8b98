package io.raftkv.adapters.raft.message;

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
import io.raftkv.domain.OldestRelease;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Decodes a {@link PeerMessage}. Any bytes are safe to read. */
final class PeerMessageReader {
  private static final int SAMPLE_BYTES = 3 * Long.BYTES;

  /** The smallest trace: the length of its id, one letter, and three numbers. */
  private static final int TRACE_BYTES_LEAST = Integer.BYTES + 1 + 3 * Long.BYTES;

  /** The smallest alarm: the lengths of two texts, and a time. */
  private static final int ALARM_BYTES_LEAST = 2 * Integer.BYTES + Long.BYTES;

  private final ByteBuffer in;

  private PeerMessageReader(ByteBuffer in) {
    this.in = in;
  }

  static PeerMessage read(byte[] bytes) throws MalformedBytesException {
    PeerMessageReader reader = new PeerMessageReader(ByteBuffer.wrap(bytes));
    try {
      int version = reader.in.get() & 0xFF;
      if (version > PeerMessageWriter.VERSION) {
        throw new NewerFormatException("a peer's message", version, PeerMessageWriter.VERSION);
      }
      if (version != PeerMessageWriter.VERSION) {
        throw new MalformedBytesException("no peer's message has version " + version);
      }
      PeerMessage message = reader.message(reader.in.get());
      if (reader.in.hasRemaining()) {
        throw new MalformedBytesException(reader.in.remaining() + " bytes after a message");
      }
      return message;
    } catch (BufferUnderflowException e) {
      throw new MalformedBytesException("an early end of a peer's message");
    } catch (IllegalArgumentException e) {
      throw new MalformedBytesException("no peer's message: " + e.getMessage());
    }
  }

  private PeerMessage message(int tag) throws MalformedBytesException {
    return switch (tag) {
      case PeerMessageWriter.FORWARD -> new PeerMessage.Forward(uuid(), List.of(), rest());
      case PeerMessageWriter.FORWARD_TRACED -> new PeerMessage.Forward(uuid(), traces(), rest());
      case PeerMessageWriter.FORWARD_APPLIED ->
          new PeerMessage.ForwardApplied(in.getLong(), rest());
      case PeerMessageWriter.REFUSED -> new PeerMessage.Refused(refusal());
      case PeerMessageWriter.UNKNOWN -> new PeerMessage.Unknown(text());
      case PeerMessageWriter.NOT_LEADER -> new PeerMessage.NotLeader();
      case PeerMessageWriter.READ_INDEX ->
          new PeerMessage.ReadIndex(uuid(), text(), in.getLong(), in.getLong());
      case PeerMessageWriter.READ_AT -> new PeerMessage.ReadAt(in.getLong());
      case PeerMessageWriter.TERM_REQUEST -> new PeerMessage.TermRequest(uuid());
      case PeerMessageWriter.TERM -> new PeerMessage.Term(in.getLong());
      case PeerMessageWriter.REPORT -> new PeerMessage.Report(report());
      case PeerMessageWriter.REPORT_REPLY -> new PeerMessage.ReportReply(report(), text());
      case PeerMessageWriter.PREPARE ->
          new PeerMessage.Prepare(uuid(), text(), in.getLong(), in.getInt());
      case PeerMessageWriter.PREPARED -> new PeerMessage.Prepared(text());
      case PeerMessageWriter.CHANGE ->
          new PeerMessage.Change(uuid(), PeerMessage.ChangeKind.valueOf(text()), text(), text());
      case PeerMessageWriter.JOIN ->
          new PeerMessage.Join(new JoinRequest(text(), text(), in.get() != 0), text());
      case PeerMessageWriter.CHANGED -> new PeerMessage.Changed(change(in.get()));
      case PeerMessageWriter.LEAVE -> new PeerMessage.Leave(uuid(), text());
      case PeerMessageWriter.SWAP -> new PeerMessage.Swap(texts());
      case PeerMessageWriter.ACK -> new PeerMessage.Ack();
      case PeerMessageWriter.SHARD_CALL -> new PeerMessage.ShardCall(rest());
      case PeerMessageWriter.SHARD_REPLY -> new PeerMessage.ShardReply(rest());

      case PeerMessageWriter.TRANSFER_SNAPSHOT ->
          new PeerMessage.TransferSnapshot(
              new PeerMessage.FetchSnapshot(
                  uuid(), in.getLong(), in.get() == PeerMessageWriter.WITH_HISTORY),
              uuid(),
              in.getLong());
      case PeerMessageWriter.FETCH_VALUE ->
          new PeerMessage.FetchValue(uuid(), in.getLong(), rest());
      case PeerMessageWriter.FETCHED_VALUE -> new PeerMessage.FetchedValue(rest());
      case PeerMessageWriter.FETCH_DEBUG_FILES ->
          new PeerMessage.FetchDebugFiles(uuid(), in.getInt());
      case PeerMessageWriter.DEBUG_FILES -> new PeerMessage.DebugFiles(debugFiles());
      case PeerMessageWriter.LEASE_REQUEST ->
          new PeerMessage.LeaseRequest(
              uuid(), new LeaseRenewer.Request(in.getLong(), numbers(), numbers()));
      case PeerMessageWriter.LEASES_REMAIN -> new PeerMessage.LeasesRemain(numbers());
      case PeerMessageWriter.ACCESS_CHANGED -> new PeerMessage.AccessChanged();
      case PeerMessageWriter.INTRODUCTION -> new PeerMessage.Introduction(timeline());
      default -> throw new MalformedBytesException("unknown message " + tag);
    };
  }

  private Timeline timeline() throws MalformedBytesException {
    UUID clusterId = uuid();
    Map<String, UUID> folders = new HashMap<>();
    for (int left = count(Integer.BYTES + 2 * Long.BYTES); left > 0; left--) {
      folders.put(text(), uuid());
    }
    return new Timeline(clusterId, folders);
  }

  private ChangeReply change(int tag) throws MalformedBytesException {
    return switch (tag) {
      case PeerMessageWriter.CHANGE_DONE -> new ChangeReply.Done(text());
      case PeerMessageWriter.CHANGE_NOT_MEMBER -> new ChangeReply.NotMember(text(), texts());
      case PeerMessageWriter.CHANGE_REFUSED -> new ChangeReply.Refused(text(), text());
      case PeerMessageWriter.CHANGE_UNAVAILABLE -> new ChangeReply.Unavailable(refusal());
      case PeerMessageWriter.CHANGE_UNKNOWN -> new ChangeReply.Unknown(text());
      default -> throw new MalformedBytesException("unknown outcome of a change " + tag);
    };
  }

  /**
   * Returns the reason of a refusal. A later version may have reasons that are unknown here, but
   * its refusal counts all the same.
   */
  private Refusal refusal() throws MalformedBytesException {
    String name = text();
    for (Refusal known : Refusal.values()) {
      if (known.name().equals(name)) {
        return known;
      }
    }
    return Refusal.UPGRADING;
  }

  private PeerStatus report() throws MalformedBytesException {
    int length = count(1);
    PeerStatus report = new PeerMessageReader(in.slice(in.position(), length)).fields();
    in.position(in.position() + length); // a later version may add fields
    return report;
  }

  private PeerStatus fields() throws MalformedBytesException {
    String nodeId = text();
    Release release = new Release(text(), in.getInt());
    if (!OldestRelease.isAfter(release.format())) {
      return fieldsOf(nodeId, release);
    }
    try {
      PeerStatus report = fieldsOf(nodeId, release);
      if (report.clusterId() == null) {
        return report; // 1.3.0 names format 1 when it asks whether it was removed
      }
    } catch (BufferUnderflowException _) {
      // The report of an older release lacks the last fields.
    }
    throw new OlderReleaseException(nodeId);
  }

  private PeerStatus fieldsOf(String nodeId, Release release) throws MalformedBytesException {
    UUID clusterId = in.get() != 0 ? uuid() : null;
    Incarnation incarnation = new Incarnation(uuid(), in.getLong());
    boolean joined = in.get() != 0;
    String address = text();
    AdvertisedAddresses clients = new AdvertisedAddresses(text(), text());
    String role = text();
    long term = in.getLong();
    long lastLogIndex = in.getLong();
    long commitIndex = in.getLong();
    long appliedIndex = in.getLong();
    long configurationIndex = in.getLong();
    List<String> members = texts();
    String unavailableReason = text();
    List<PeerStatus.Sample> samples = samples();
    long clockMillis = in.getLong();
    long lastLogTerm = in.getLong();
    NodeCondition condition = in.get() != 0 ? condition() : null;
    Map<String, String> others = pairs();
    if (condition != null) {
      condition = condition.with(LeaderPreference.ofCode(text()));
    }
    List<String> securitySettings = texts();
    if (condition != null) {
      condition = condition.withLimitAndCommit(in.getLong(), text());
    }
    long storeMillis = in.getLong();
    if (condition != null) {
      condition = condition.withDelay(in.getLong());
    }
    StoreClock.Report storeTime = new StoreClock.Report(storeMillis, in.get() != 0, in.get() != 0);
    if (in.get() != 0 && condition != null) {
      condition = condition.withSettings(pairs());
    }
    return new PeerStatus(
        nodeId,
        release,
        clusterId,
        incarnation,
        joined,
        address,
        clients.with(others),
        role,
        term,
        lastLogIndex,
        commitIndex,
        appliedIndex,
        configurationIndex,
        members,
        unavailableReason,
        samples,
        clockMillis,
        lastLogTerm,
        condition,
        securitySettings,
        storeTime,
        in.hasRemaining() ? new VoterList(text(), pairs(), in.get() != 0) : VoterList.NONE);
  }

  /** Reads names and values by turns. */
  private Map<String, String> pairs() throws MalformedBytesException {
    Iterator<String> texts = texts().iterator();
    Map<String, String> values = new HashMap<>();
    while (texts.hasNext()) {
      String name = texts.next();
      if (!texts.hasNext()) {
        throw new MalformedBytesException("a name without a value");
      }
      values.put(name, texts.next());
    }
    return values;
  }

  /** Reads the first fields of a condition. The others lie between later fields of the report. */
  private NodeCondition condition() throws MalformedBytesException {
    return new NodeCondition(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        text(),
        alarms(),
        texts(),
        LeaderPreference.NEUTRAL,
        0,
        "",
        -1,
        null);
  }

  private List<DebugFile> debugFiles() throws MalformedBytesException {
    List<DebugFile> files = new ArrayList<>();
    for (int left = count(3 * Integer.BYTES); left > 0; left--) {
      String name = text();
      byte[] gzip = new byte[count(1)];
      in.get(gzip);
      files.add(new DebugFile(name, ByteBuffer.wrap(gzip), text()));
    }
    return files;
  }

  private List<Alarm> alarms() throws MalformedBytesException {
    int count = count(ALARM_BYTES_LEAST);
    List<Alarm> alarms = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      alarms.add(new Alarm(text(), text(), in.getLong()));
    }
    return alarms;
  }

  private List<PeerStatus.Sample> samples() throws MalformedBytesException {
    int count = count(SAMPLE_BYTES);
    List<PeerStatus.Sample> samples = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      samples.add(new PeerStatus.Sample(in.getLong(), in.getLong(), in.getLong()));
    }
    return samples;
  }

  private List<RequestTrace> traces() throws MalformedBytesException {
    int count = count(TRACE_BYTES_LEAST);
    List<RequestTrace> traces = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      String requestId = text();
      if (!RequestTrace.isRequestId(requestId)) {
        throw new MalformedBytesException("no id of a request");
      }
      traces.add(new RequestTrace(requestId, traceParent(), true));
    }
    return traces;
  }

  /** Returns the trace's parent; null if all three numbers are 0. */
  private @Nullable TraceParent traceParent() {
    long traceHigh = in.getLong();
    long traceLow = in.getLong();
    long spanId = in.getLong();
    return (traceHigh | traceLow | spanId) == 0
        ? null
        : new TraceParent(traceHigh, traceLow, spanId);
  }

  private List<Long> numbers() throws MalformedBytesException {
    int count = count(Long.BYTES);
    List<Long> numbers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      numbers.add(in.getLong());
    }
    return numbers;
  }

  private List<String> texts() throws MalformedBytesException {
    int count = count(Integer.BYTES);
    List<String> texts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      texts.add(text());
    }
    return texts;
  }

  private String text() throws MalformedBytesException {
    byte[] utf8 = new byte[count(1)];
    in.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }

  /**
   * Reads the number of elements that follow.
   *
   * @param leastBytes the smallest size of an element
   */
  private int count(int leastBytes) throws MalformedBytesException {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / leastBytes) {
      throw new MalformedBytesException(
          "count " + count + " with " + in.remaining() + " bytes left");
    }
    return count;
  }

  private UUID uuid() {
    return new UUID(in.getLong(), in.getLong());
  }

  private PeerMessage.Bytes rest() {
    ByteBuffer rest = in.slice();
    in.position(in.limit());
    return new PeerMessage.Bytes(rest);
  }
}
