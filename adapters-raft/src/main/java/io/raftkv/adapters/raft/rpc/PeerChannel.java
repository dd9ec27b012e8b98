package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.Payload;
import io.raftkv.adapters.raft.link.PeerConnection;
import io.raftkv.adapters.raft.link.ResponseStream;
import io.raftkv.adapters.raft.message.MessageKinds;
import io.raftkv.application.budget.SharedLimit;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * Sends Raft's messages and RaftKV's own to one other node. No call waits for the network. Answers
 * complete on a network thread. Thread-safe. Only the tests of races extend this class.
 */
public class PeerChannel {
  private final PeerConnection connection;

  public PeerChannel(PeerConnection connection) {
    this.connection = connection;
  }

  private <T> CompletableFuture<T> sendRequest(
      byte kind, Payload request, Duration deadline, Parser<T> parser) {
    return connection
        .sendRequest(kind, request, deadline)
        .thenApply(
            payload -> {
              try {
                return MessageKinds.parse(parser, payload);
              } catch (InvalidProtocolBufferException e) {
                throw new CompletionException(e);
              }
            });
  }

  /** Sends an encoded message of our own to the group on that node. */
  public CompletableFuture<byte[]> sendRequest(String group, byte[] request, Duration deadline) {
    return connection.sendRequest(
        MessageKinds.MESSAGE, MessageKinds.message(group, request), deadline);
  }

  /**
   * Opens the node's snapshot of the group. Reading blocks, and fails after the silence.
   *
   * @throws IOException if there is no connection
   */
  public InputStream snapshot(String group, byte[] request, Duration silence) throws IOException {
    return ResponseStream.open(
        connection, MessageKinds.SNAPSHOT, MessageKinds.message(group, request), silence);
  }

  /** Asks the node for its vote. */
  public CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline) {
    return sendRequest(
        MessageKinds.VOTE, MessageKinds.of(request), deadline, RequestVoteReplyProto.parser());
  }

  /** Asks the node to stand for election. */
  public CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline) {
    return sendRequest(
        MessageKinds.ELECTION,
        MessageKinds.of(request),
        deadline,
        StartLeaderElectionReplyProto.parser());
  }

  /**
   * Sends entries of the log, or a heartbeat, after those of earlier calls.
   *
   * @param callback gets the reply or the error, on a network thread; if there is no connection, it
   *     may be called at once
   */
  public void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> callback) {
    connection.sendRequest(
        MessageKinds.APPEND,
        MessageKinds.of(request),
        (payload, error) -> {
          AppendEntriesReplyProto reply = null;
          Throwable why = error;
          if (payload != null) {
            try {
              reply = MessageKinds.parse(AppendEntriesReplyProto.parser(), payload);
            } catch (InvalidProtocolBufferException e) {
              why = e;
            }
          }
          callback.accept(reply, why);
        });
  }

  /** Tells the node that it needs a snapshot. */
  public CompletableFuture<InstallSnapshotReplyProto> notifyInstallSnapshot(
      InstallSnapshotRequestProto request, Duration deadline) {
    return sendRequest(
        MessageKinds.INSTALL,
        MessageKinds.of(request),
        deadline,
        InstallSnapshotReplyProto.parser());
  }

  /** Returns whether the node takes what is sent to it. */
  public boolean isFlowing() {
    return connection.isFlowing();
  }

  /** Returns a number that grows while a request crosses a slow link, as long as bytes arrive. */
  public long progressReports() {
    return connection.progressReports();
  }

  /** Returns the bytes that wait for the network. */
  public SharedLimit.Share unsent() {
    return connection.unsent();
  }

  /**
   * Sends a heartbeat that gets no response, after earlier entries. Returns false if that is not
   * possible now.
   */
  public boolean announce(AppendEntriesRequestProto heartbeat) {
    return connection.sendOneWay(MessageKinds.APPEND, MessageKinds.of(heartbeat));
  }
}
