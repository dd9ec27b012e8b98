package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.Payload;
import io.raftkv.adapters.raft.link.PeerConnection;
import io.raftkv.adapters.raft.link.ResponseStream;
import io.raftkv.adapters.raft.message.MessageKinds;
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
  private final PeerConnection link;

  public FramedChannel(PeerConnection link) {
    this.link = link;
  }

  private <T> CompletableFuture<T> ask(
      byte kind, Payload question, Duration deadline, Parser<T> parser) {
    return link.ask(kind, question, deadline)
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
  public CompletableFuture<byte[]> ask(String group, byte[] question, Duration deadline) {
    return link.ask(MessageKinds.MESSAGE, MessageKinds.message(group, question), deadline);
  }

  @Override
  public InputStream snapshot(String group, byte[] question, Duration silence) throws IOException {
    return ResponseStream.open(
        link, MessageKinds.SNAPSHOT, MessageKinds.message(group, question), silence);
  }

  @Override
  public CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline) {
    return ask(
        MessageKinds.VOTE, MessageKinds.of(request), deadline, RequestVoteReplyProto.parser());
  }

  @Override
  public CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline) {
    return ask(
        MessageKinds.ELECTION,
        MessageKinds.of(request),
        deadline,
        StartLeaderElectionReplyProto.parser());
  }

  @Override
  public void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> answered) {
    link.ask(
        MessageKinds.APPEND,
        MessageKinds.of(request),
        (payload, fault) -> {
          AppendEntriesReplyProto reply = null;
          Throwable why = fault;
          if (payload != null) {
            try {
              reply = MessageKinds.parse(AppendEntriesReplyProto.parser(), payload);
            } catch (InvalidProtocolBufferException e) {
              why = e;
            }
          }
          answered.accept(reply, why);
        });
  }

  @Override
  public CompletableFuture<InstallSnapshotReplyProto> askToInstall(
      InstallSnapshotRequestProto request, Duration deadline) {
    return ask(
        MessageKinds.INSTALL,
        MessageKinds.of(request),
        deadline,
        InstallSnapshotReplyProto.parser());
  }

  @Override
  public boolean isFlowing() {
    return link.isFlowing();
  }
}
