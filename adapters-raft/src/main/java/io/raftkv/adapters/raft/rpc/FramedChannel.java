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

/** The channel to a node over the framed protocol of a {@link PeerConnection}. */
public final class FramedChannel implements PeerChannel {
  private final PeerConnection connection;

  public FramedChannel(PeerConnection connection) {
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

  @Override
  public CompletableFuture<byte[]> sendRequest(String group, byte[] request, Duration deadline) {
    return connection.sendRequest(
        MessageKinds.MESSAGE, MessageKinds.message(group, request), deadline);
  }

  @Override
  public InputStream snapshot(String group, byte[] request, Duration silence) throws IOException {
    return ResponseStream.open(
        connection, MessageKinds.SNAPSHOT, MessageKinds.message(group, request), silence);
  }

  @Override
  public CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline) {
    return sendRequest(
        MessageKinds.VOTE, MessageKinds.of(request), deadline, RequestVoteReplyProto.parser());
  }

  @Override
  public CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline) {
    return sendRequest(
        MessageKinds.ELECTION,
        MessageKinds.of(request),
        deadline,
        StartLeaderElectionReplyProto.parser());
  }

  @Override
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

  @Override
  public CompletableFuture<InstallSnapshotReplyProto> notifyInstallSnapshot(
      InstallSnapshotRequestProto request, Duration deadline) {
    return sendRequest(
        MessageKinds.INSTALL,
        MessageKinds.of(request),
        deadline,
        InstallSnapshotReplyProto.parser());
  }

  @Override
  public boolean isFlowing() {
    return connection.isFlowing();
  }

  @Override
  public long progressReports() {
    return connection.progressReports();
  }

  @Override
  public SharedLimit.Share unsent() {
    return connection.unsent();
  }

  @Override
  public boolean announce(AppendEntriesRequestProto heartbeat) {
    return connection.sendOneWay(MessageKinds.APPEND, MessageKinds.of(heartbeat));
  }
}
