package io.raftkv.adapters.raft.message;

import io.raftkv.adapters.raft.member.Timeline;
import io.raftkv.adapters.raft.options.DebugFile;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.trace.TraceParent;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Encodes a {@link PeerMessage}. */
final class PeerMessageWriter {
  static final int VERSION = 1;
  static final int FORWARD = 1;
  static final int FORWARD_APPLIED = 2;
  static final int REFUSED = 3;
  static final int UNKNOWN = 4;
  static final int NOT_LEADER = 5;
  static final int READ_INDEX = 6;
  static final int READ_AT = 7;
  static final int TERM_REQUEST = 8;
  static final int TERM = 9;
  static final int REPORT = 10;
  static final int REPORT_REPLY = 11;
  static final int PREPARE = 12;
  static final int PREPARED = 13;
  static final int CHANGE = 14;
  static final int CHANGED = 15;
  static final int LEAVE = 16;
  static final int ACK = 17;
  static final int FORWARD_TRACED = 19;
  static final int LEASE_REQUEST = 20;
  static final int LEASES_REMAIN = 21;
  static final int ACCESS_CHANGED = 22;
  static final int SHARD_CALL = 23;
  static final int SHARD_REPLY = 24;
  static final int FETCH_VALUE = 26;
  static final int FETCHED_VALUE = 27;
  static final int TRANSFER_SNAPSHOT = 28;
  static final int INTRODUCTION = 29;
  static final int FETCH_DEBUG_FILES = 35;
  static final int DEBUG_FILES = 36;
  static final int SWAP = 37;
  static final int JOIN = 38;
  static final int CHANGE_DONE = 1;
  static final int CHANGE_NOT_MEMBER = 2;
  static final int CHANGE_REFUSED = 3;
  static final int CHANGE_UNAVAILABLE = 4;
  static final int CHANGE_UNKNOWN = 5;

  /** Asks a transfer for the history, too. */
  static final int WITH_HISTORY = 2;

  /** The size of a request's trace whose id is a UUID. */
  private static final int TRACE_BYTES = 64;

  /** The size of a report with a few samples. */
  private static final int REPORT_BYTES = 512;

  private final ByteArrayOutputStream bytes;
  private final DataOutputStream out;

  private PeerMessageWriter(int size) {
    bytes = new ByteArrayOutputStream(size);
    out = new DataOutputStream(bytes);
  }

  static byte[] write(PeerMessage message) {
    int size =
        64
            + switch (message) {
              case PeerMessage.Forward forward ->
                  forward.batch().buffer().remaining() + TRACE_BYTES * forward.traces().size();
              case PeerMessage.ForwardApplied applied -> applied.outcomes().buffer().remaining();
              case PeerMessage.ShardCall call -> call.request().buffer().remaining();
              case PeerMessage.ShardReply reply -> reply.response().buffer().remaining();
              case PeerMessage.FetchedValue fetched -> fetched.value().buffer().remaining();
              default -> 0;
            };
    PeerMessageWriter writer = new PeerMessageWriter(size);
    try {
      writer.out.writeByte(VERSION);
      writer.message(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // memory does not fail like this
    }
    return writer.bytes.toByteArray();
  }

  private void message(PeerMessage message) throws IOException {
    switch (message) {
      case PeerMessage.LogMessage log -> write(log);
      case PeerMessage.NodeMessage nodes -> write(nodes);
      case PeerMessage.FetchMessage fetch -> write(fetch);
      case PeerMessage.Introduction(Timeline timeline) -> {
        out.writeByte(INTRODUCTION);
        uuid(timeline.clusterId());
        out.writeInt(timeline.folders().size());
        for (var folder : new TreeMap<>(timeline.folders()).entrySet()) {
          text(folder.getKey());
          uuid(folder.getValue());
        }
      }
    }
  }

  private void write(PeerMessage.LogMessage message) throws IOException {
    switch (message) {
      case PeerMessage.Forward(UUID clusterId, var requests, PeerMessage.Bytes batch) -> {
        out.writeByte(requests.isEmpty() ? FORWARD : FORWARD_TRACED);
        uuid(clusterId);
        if (!requests.isEmpty()) {
          traces(requests);
        }
        rest(batch);
      }
      case PeerMessage.ForwardApplied(long index, PeerMessage.Bytes outcomes) -> {
        out.writeByte(FORWARD_APPLIED);
        out.writeLong(index);
        rest(outcomes);
      }
      case PeerMessage.Refused refused -> {
        out.writeByte(REFUSED);
        text(refused.why().name());
      }
      case PeerMessage.Unknown(String reason) -> {
        out.writeByte(UNKNOWN);
        text(reason);
      }
      case PeerMessage.NotLeader _ -> out.writeByte(NOT_LEADER);
      case PeerMessage.ReadIndex(UUID clusterId, String nodeId, long term, long appliedIndex) -> {
        out.writeByte(READ_INDEX);
        uuid(clusterId);
        text(nodeId);
        out.writeLong(term);
        out.writeLong(appliedIndex);
      }
      case PeerMessage.ReadAt(long index) -> {
        out.writeByte(READ_AT);
        out.writeLong(index);
      }
      case PeerMessage.TermRequest(UUID clusterId) -> {
        out.writeByte(TERM_REQUEST);
        uuid(clusterId);
      }
      case PeerMessage.Term(long term) -> {
        out.writeByte(TERM);
        out.writeLong(term);
      }
      case PeerMessage.LeaseRequest(UUID clusterId, LeaseRenewer.Request request) -> {
        out.writeByte(LEASE_REQUEST);
        uuid(clusterId);
        out.writeLong(request.authRevision());
        numbers(request.renewed());
        numbers(request.queried());
      }
      case PeerMessage.LeasesRemain(List<Long> millis) -> {
        out.writeByte(LEASES_REMAIN);
        numbers(millis);
      }
      case PeerMessage.AccessChanged _ -> out.writeByte(ACCESS_CHANGED);
    }
  }

  private void write(PeerMessage.NodeMessage message) throws IOException {
    switch (message) {
      case PeerMessage.Report(PeerStatus report) -> {
        out.writeByte(REPORT);
        report(report);
      }
      case PeerMessage.ReportReply(PeerStatus report, String rejectionReason) -> {
        out.writeByte(REPORT_REPLY);
        report(report);
        text(rejectionReason);
      }
      case PeerMessage.Prepare(UUID clusterId, String nodeId, long index, int format) -> {
        out.writeByte(PREPARE);
        uuid(clusterId);
        text(nodeId);
        out.writeLong(index);
        out.writeInt(format);
      }
      case PeerMessage.Swap(List<String> fields) -> {
        out.writeByte(SWAP);
        texts(fields);
      }
      case PeerMessage.Prepared(String reason) -> {
        out.writeByte(PREPARED);
        text(reason);
      }
      case PeerMessage.Change(UUID clusterId, var kind, String nodeId, String address) -> {
        out.writeByte(CHANGE);
        uuid(clusterId);
        text(kind.name());
        text(nodeId);
        text(address);
      }
      case PeerMessage.Join(JoinRequest request, String token) -> {
        out.writeByte(JOIN);
        text(request.nodeId());
        text(request.address());
        out.writeBoolean(request.learner());
        text(token);
      }
      case PeerMessage.Changed(ChangeReply reply) -> {
        out.writeByte(CHANGED);
        change(reply);
      }
      case PeerMessage.Leave(UUID clusterId, String nodeId) -> {
        out.writeByte(LEAVE);
        uuid(clusterId);
        text(nodeId);
      }
      case PeerMessage.Ack _ -> out.writeByte(ACK);
      case PeerMessage.ShardCall(PeerMessage.Bytes request) -> {
        out.writeByte(SHARD_CALL);
        rest(request);
      }
      case PeerMessage.ShardReply(PeerMessage.Bytes response) -> {
        out.writeByte(SHARD_REPLY);
        rest(response);
      }
    }
  }

  private void write(PeerMessage.FetchMessage message) throws IOException {
    switch (message) {
      case PeerMessage.FetchValue(UUID clusterId, long modRevision, PeerMessage.Bytes key) -> {
        out.writeByte(FETCH_VALUE);
        uuid(clusterId);
        out.writeLong(modRevision);
        rest(key);
      }
      case PeerMessage.FetchedValue(PeerMessage.Bytes value) -> {
        out.writeByte(FETCHED_VALUE);
        rest(value);
      }
      case PeerMessage.FetchDebugFiles(UUID clusterId, int seconds) -> {
        out.writeByte(FETCH_DEBUG_FILES);
        uuid(clusterId);
        out.writeInt(seconds);
      }
      case PeerMessage.DebugFiles(var files) -> {
        out.writeByte(DEBUG_FILES);
        out.writeInt(files.size());
        for (DebugFile file : files) {
          text(file.name());
          out.writeInt(file.gzip().remaining());
          rest(new PeerMessage.Bytes(file.gzip()));
          text(file.problem());
        }
      }
      case PeerMessage.TransferSnapshot(var fetch, UUID transfer, long offset) -> {
        out.writeByte(TRANSFER_SNAPSHOT);
        uuid(fetch.clusterId());
        out.writeLong(fetch.leastIndex());
        out.writeByte(fetch.withHistory() ? WITH_HISTORY : 0);
        uuid(transfer);
        out.writeLong(offset);
      }
    }
  }

  private void change(ChangeReply reply) throws IOException {
    switch (reply) {
      case ChangeReply.Done(String nodeId) -> {
        out.writeByte(CHANGE_DONE);
        text(nodeId);
      }
      case ChangeReply.NotMember(String nodeId, List<String> members) -> {
        out.writeByte(CHANGE_NOT_MEMBER);
        text(nodeId);
        texts(members);
      }
      case ChangeReply.Refused(String code, String reason) -> {
        out.writeByte(CHANGE_REFUSED);
        text(code);
        text(reason);
      }
      case ChangeReply.Unavailable unavailable -> {
        out.writeByte(CHANGE_UNAVAILABLE);
        text(unavailable.why().name());
      }
      case ChangeReply.Unknown(String reason) -> {
        out.writeByte(CHANGE_UNKNOWN);
        text(reason);
      }
    }
  }

  /** Writes the report after its length, so that a reader can skip unknown fields at its end. */
  private void report(PeerStatus report) throws IOException {
    PeerMessageWriter fields = new PeerMessageWriter(REPORT_BYTES);
    fields.fields(report);
    out.writeInt(fields.bytes.size());
    fields.bytes.writeTo(out);
  }

  private void fields(PeerStatus report) throws IOException {
    text(report.nodeId());
    text(report.release().version());
    out.writeInt(report.release().format());
    UUID clusterId = report.clusterId();
    out.writeBoolean(clusterId != null);
    if (clusterId != null) {
      uuid(clusterId);
    }
    uuid(report.incarnation().id());
    out.writeLong(report.incarnation().admitted());
    out.writeBoolean(report.joined());
    text(report.address());
    text(report.clients().http());
    text(report.clients().grpc());
    text(report.role());
    out.writeLong(report.term());
    out.writeLong(report.lastLogIndex());
    out.writeLong(report.commitIndex());
    out.writeLong(report.appliedIndex());
    out.writeLong(report.configurationIndex());
    texts(report.members());
    text(report.unavailableReason());
    out.writeInt(report.samples().size());
    for (PeerStatus.Sample sample : report.samples()) {
      out.writeLong(sample.index());
      out.writeLong(sample.high());
      out.writeLong(sample.low());
    }
    out.writeLong(report.clockMillis());
    out.writeLong(report.lastLogTerm());
    NodeCondition condition = report.condition();
    out.writeBoolean(condition != null);
    if (condition != null) {
      condition(condition);
    }
    pairs(report.clients().others());
    if (condition != null) {
      text(condition.leaderPreference().code());
    }
    texts(report.securitySettings());
    if (condition != null) {
      out.writeLong(condition.limitBytes());
      text(condition.commit());
    }
    out.writeLong(report.storeTime().millis());
    if (condition != null) {
      out.writeLong(condition.delayMillis());
    }
    out.writeBoolean(report.storeTime().isConfirmed());
    out.writeBoolean(report.storeTime().isCorrecting());
    Map<String, String> settings = condition == null ? null : condition.settings();
    out.writeBoolean(settings != null);
    if (settings != null) {
      pairs(settings);
    }
    voterList(report.voterList());
  }

  /** Only the last field can be left out. So a further one needs even an empty list before it. */
  private void voterList(VoterList list) throws IOException {
    if (!list.equals(VoterList.NONE)) {
      text(list.clusterName());
      pairs(list.voters());
      out.writeBoolean(list.isBinding());
    }
  }

  /** Writes names and values by turns. */
  private void pairs(Map<String, String> values) throws IOException {
    List<String> all = new ArrayList<>();
    values.forEach((name, value) -> all.addAll(List.of(name, value)));
    texts(all);
  }

  private void condition(NodeCondition condition) throws IOException {
    out.writeLong(condition.term());
    out.writeLong(condition.uptimeMillis());
    out.writeLong(condition.sizeBytes());
    out.writeLong(condition.quotaBytes());
    out.writeLong(condition.diskFreeBytes());
    out.writeLong(condition.lastBackupMillis());
    out.writeLong(condition.stateIndex());
    text(condition.stateHash());
    out.writeInt(condition.alarms().size());
    for (Alarm alarm : condition.alarms()) {
      text(alarm.code());
      text(alarm.message());
      out.writeLong(alarm.sinceMillis());
    }
    texts(condition.secretFingerprints());
  }

  private void traces(List<RequestTrace> traces) throws IOException {
    out.writeInt(traces.size());
    for (RequestTrace trace : traces) {
      text(trace.requestId());
      TraceParent parent = trace.parent();
      out.writeLong(parent == null ? 0 : parent.traceHigh());
      out.writeLong(parent == null ? 0 : parent.traceLow());
      out.writeLong(parent == null ? 0 : parent.spanId());
    }
  }

  private void texts(List<String> texts) throws IOException {
    out.writeInt(texts.size());
    for (String text : texts) {
      text(text);
    }
  }

  private void numbers(List<Long> numbers) throws IOException {
    out.writeInt(numbers.size());
    for (long number : numbers) {
      out.writeLong(number);
    }
  }

  private void text(String text) throws IOException {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    out.writeInt(utf8.length);
    out.write(utf8);
  }

  private void uuid(UUID id) throws IOException {
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }

  /** Writes the last field of a message, which needs no length. */
  private void rest(PeerMessage.Bytes rest) throws IOException {
    out.write(rest.toArray());
  }
}
