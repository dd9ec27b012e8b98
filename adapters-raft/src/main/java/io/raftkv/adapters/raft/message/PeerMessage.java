package io.raftkv.adapters.raft.message;

import io.raftkv.adapters.raft.member.Timeline;
import io.raftkv.adapters.raft.options.DebugFile;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.trace.RequestTrace;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/**
 * RaftKV's own messages between nodes, as opposed to those of Raft. A message is encoded as a
 * version byte, a tag, and its fields in their order. Text is a length u32 and UTF-8; a list is a
 * count u32 and its elements; a UUID is 16 bytes. A reader allocates no more than the remaining
 * bytes justify.
 *
 * <p>Nodes of two versions understand each other during an upgrade. A report has a length u32
 * before it, and a reader skips the fields that a later version has added at its end. A new kind of
 * message gets its own tag. It is sent only to nodes that know it, or else expects a refusal.
 */
public sealed interface PeerMessage {
  /** A message about the log. */
  sealed interface LogMessage extends PeerMessage {}

  /** A message about nodes and their shards. */
  sealed interface NodeMessage extends PeerMessage {}

  /** A message with which a node gets data that it lacks. */
  sealed interface FetchMessage extends PeerMessage {}

  /**
   * Asks the leader to append an encoded batch.
   *
   * @param traces the traces of the requests in the batch, for the leader's log
   */
  record Forward(UUID clusterId, List<RequestTrace> traces, Bytes batch) implements LogMessage {
    public Forward {
      traces = List.copyOf(traces);
    }
  }

  /** Says that the batch was applied at the index. The outcomes are encoded. */
  record ForwardApplied(long index, Bytes outcomes) implements LogMessage {}

  /** Says that the batch was not accepted and will never be applied. */
  record Refused(Refusal why) implements LogMessage {}

  /** Says that the batch may or may not be applied. */
  record Unknown(String reason) implements LogMessage {}

  /** Says that the receiver does not lead, and that the batch will never be applied. */
  record NotLeader() implements LogMessage {}

  /**
   * Asks the leader for an index that covers all writes acknowledged before this request.
   *
   * @param term the sender's term; if it is the leader's term, the sender has seen no later one
   * @param appliedIndex the last entry that the sender has applied; if later ones are needed, the
   *     leader sends them at once
   */
  record ReadIndex(UUID clusterId, String nodeId, long term, long appliedIndex)
      implements LogMessage {}

  /** Says which index the reader has to wait for. */
  record ReadAt(long index) implements LogMessage {}

  /** Asks for the current term of the receiver. */
  record TermRequest(UUID clusterId) implements LogMessage {}

  /** Says the current term; -1 in a node that is no member. */
  record Term(long term) implements LogMessage {}

  /** Asks the leader to renew leases, and for the remaining times of others. */
  record LeaseRequest(UUID clusterId, LeaseRenewer.Request request) implements LogMessage {}

  /**
   * Says how long the leases still live, as {@link LeaseRenewer.Response.Remaining} does. The
   * leader's revision follows the times.
   */
  record LeasesRemain(List<Long> millis) implements LogMessage {
    public LeasesRemain {
      millis = List.copyOf(millis);
    }
  }

  /**
   * Says that the callers must be authorized again, against a newer auth state. Nothing was
   * renewed.
   */
  record AccessChanged() implements LogMessage {}

  /** Names the sender's timeline. It is no request, but the introduction of a connection. */
  record Introduction(Timeline timeline) implements PeerMessage {}

  /** Reports on the sender, and asks for the receiver's report. */
  record Report(PeerStatus report) implements NodeMessage {}

  /**
   * Responds with the receiver's report.
   *
   * @param rejectionReason why the receiver does not accept the sender as the node that it claims
   *     to be; empty if it does
   */
  record ReportReply(PeerStatus report, String rejectionReason) implements NodeMessage {}

  /**
   * Asks a node that wants to join to create a log for this cluster.
   *
   * @param configurationIndex the log entry that names the present members
   * @param format the newest batch format that may be in the log
   */
  record Prepare(UUID clusterId, String nodeId, long configurationIndex, int format)
      implements NodeMessage {}

  /** Says that the node is ready to join; or why it cannot join, if the reason is not empty. */
  record Prepared(String reason) implements NodeMessage {}

  /** Asks the leader for a change of the members or of the leadership. */
  record Change(UUID clusterId, ChangeKind kind, String nodeId, String address)
      implements NodeMessage {}

  /** The kind of a change. */
  enum ChangeKind {
    /** A node becomes a member. */
    JOIN,
    /** A member leaves. */
    REMOVE,
    /** The leader transfers the leadership to a member of its choice. */
    STEP_DOWN,
    /** The leader transfers the leadership to the named member. */
    TRANSFER,
    /** A node becomes a member without a vote. */
    JOIN_AS_LEARNER,
    /** A node joins or moves, if its address is still registered. */
    ADMIT,
    /** A learner gets a vote. */
    PROMOTE,
    /** A registration is stored. Its {@link RegistrationText} stands in place of the address. */
    REGISTER,
    /** A registration, in the same form, is removed. */
    UNREGISTER
  }

  /**
   * Asks any member to add the sender, which has no data. The response is {@link Changed}.
   *
   * @param token the proof of the sender's {@code raft.cluster_token}, or from 1.3.0 the token
   *     itself; empty if it has none
   */
  record Join(JoinRequest request, String token) implements NodeMessage {
    @Override
    public String toString() {
      return request.toString();
    }
  }

  /** Says what became of the change. */
  record Changed(ChangeReply reply) implements NodeMessage {}

  /** Tells a node that it is no longer a member. */
  record Leave(UUID clusterId, String nodeId) implements NodeMessage {}

  /**
   * Carries a member's report on its swap from etcd, and asks for the receiver's. A reader skips
   * the fields that a later version has added.
   */
  record Swap(List<String> fields) implements NodeMessage {
    public Swap {
      fields = List.copyOf(fields);
    }
  }

  /** Confirms a message that needs no response. */
  record Ack() implements NodeMessage {}

  /**
   * The snapshot that a {@link TransferSnapshot} asks for: the newest one.
   *
   * @param leastIndex the entry that the snapshot must cover
   * @param withHistory whether the history is wanted, too
   */
  record FetchSnapshot(UUID clusterId, long leastIndex, boolean withHistory) {}

  /**
   * Asks for a snapshot as a stream that can be resumed.
   *
   * @param transfer a random id, the same in all requests of one transfer
   * @param offset the number of bytes that have arrived; 0 begins the transfer
   */
  record TransferSnapshot(FetchSnapshot fetch, UUID transfer, long offset)
      implements FetchMessage {}

  /** Asks for the value that a revision wrote to a key. */
  record FetchValue(UUID clusterId, long modRevision, Bytes key) implements FetchMessage {}

  /** Carries a fetched value. It is empty if the node has no sound copy; no value on disk is. */
  record FetchedValue(Bytes value) implements FetchMessage {}

  /** Asks for the receiver's files of a bug report. */
  record FetchDebugFiles(UUID clusterId, int recordingSeconds) implements FetchMessage {}

  /** Carries a node's files of a bug report. */
  record DebugFiles(List<DebugFile> files) implements FetchMessage {
    public DebugFiles {
      files = List.copyOf(files);
    }
  }

  /** Carries an encoded request for a shard of which the sender has no replica. */
  record ShardCall(Bytes request) implements NodeMessage {}

  /** Carries the encoded response to a request for a shard. */
  record ShardReply(Bytes response) implements NodeMessage {}

  /** Returns the encoded message, in a new array. */
  default byte[] toBytes() {
    return PeerMessageWriter.write(this);
  }

  /**
   * Decodes a message.
   *
   * @throws MalformedBytesException if this version knows no such message
   */
  static PeerMessage of(byte[] bytes) throws MalformedBytesException {
    return PeerMessageReader.read(bytes);
  }

  /** Bytes that nobody changes. */
  record Bytes(ByteBuffer buffer) {
    /** Creates a read-only view of the buffer. */
    public Bytes {
      buffer = buffer.asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer buffer() {
      return buffer.duplicate();
    }

    /** Returns a copy of the bytes. */
    public byte[] toArray() {
      byte[] array = new byte[buffer.remaining()];
      buffer().get(array);
      return array;
    }
  }
}
