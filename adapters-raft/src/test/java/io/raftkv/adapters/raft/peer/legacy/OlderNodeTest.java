package io.raftkv.adapters.raft.peer.legacy;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.PeerPair;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.testkit.keys.InvertingCipher;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.grpc.server.GroupsService;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** During an upgrade, this version calls nodes of earlier ones, whose port speaks gRPC only. */
final class OlderNodeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final TestCa AUTHORITY = TestCa.named("authority");

  private final PeerPair nodes = new PeerPair();
  private static final InvertingCipher CIPHER = new InvertingCipher(1, true);

  private final PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
  private final RaftServer ratis = mock(RaftServer.class);
  private final RaftServer.Division division =
      mock(
          RaftServer.Division.class,
          withSettings().extraInterfaces(RaftServerAsynchronousProtocol.class));
  private @Nullable Server older;

  private static final class Handler implements PeerHandler {
    @Override
    public CompletableFuture<PeerMessage> handle(PeerMessage request) {
      return CompletableFuture.completedFuture(request);
    }

    @Override
    public InputStream snapshot(PeerMessage.FetchSnapshot request) throws IOException {
      if (request.withHistory()) {
        throw new IOException("unknown message 25");
      }
      return new ByteArrayInputStream(new byte[] {1, 2, 3});
    }

    @Override
    public @Nullable String objectionToVote(LogPosition end) {
      return "its log is too short";
    }
  }

  private String start(@Nullable PeerSecurity security) throws IOException {
    when(ratis.getId()).thenReturn(RaftPeerId.valueOf("n1"));
    when(division.getInfo()).thenReturn(mock(DivisionInfo.class));
    groups.add("", new Handler());
    groups.open(
        "",
        RaftGroupId.valueOf(CLUSTER),
        ratis,
        division,
        new StoredEntries(CIPHER),
        () -> 3,
        () -> null,
        mock(),
        _ -> {});
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new GroupsService(groups))
            .addService(new LegacyPeerService(groups).definition());
    if (security != null) {
      builder.sslContext(security.forPort());
    }
    Server started = builder.build().start();
    older = started;
    return "127.0.0.1:" + started.getPort();
  }

  @AfterEach
  void end() {
    nodes.close();
    if (older != null) {
      older.shutdownNow();
    }
  }

  private static LogEntryProto entry(ByteBuffer batch) {
    return LogEntryProto.newBuilder()
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(batch)))
        .build();
  }

  private static RaftRpcRequestProto.Builder header(long callId) {
    return RaftRpcRequestProto.newBuilder()
        .setCallId(callId)
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(CLUSTER).toByteString()));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void allCallsReachIt(boolean tls, boolean allowsPlain) throws Exception {
    PeerSecurity security =
        tls
            ? new PeerSecurity(
                AUTHORITY.issue(CertificateSpec.node("n1")).keys(), AUTHORITY.trust(), allowsPlain)
            : null;
    String address = start(allowsPlain ? null : security);
    PeerMessage asked = new PeerMessage.TermRequest(CLUSTER);
    PeerCalls calls = nodes.calls(security);
    assertEquals(asked, calls.call(address, asked, TIMEOUT).join());
    try (InputStream in =
        calls.snapshot(address, new PeerMessage.FetchSnapshot(CLUSTER, 1, true))) {
      assertArrayEquals(new byte[] {1, 2, 3}, in.readAllBytes());
    }

    PeerChannel channel = nodes.connections(security).to(address);
    RequestVoteRequestProto vote =
        RequestVoteRequestProto.newBuilder().setServerRequest(header(1)).build();
    ExecutionException refused =
        assertThrows(ExecutionException.class, () -> channel.requestVote(vote, TIMEOUT).get());
    assertTrue(String.valueOf(refused.getCause()).endsWith("its log is too short"));

    AppendEntriesReplyProto reply =
        AppendEntriesReplyProto.newBuilder()
            .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(7))
            .setMatchIndex(3)
            .build();
    var appends = (RaftServerAsynchronousProtocol) division;
    when(appends.appendEntriesAsync(any())).thenReturn(CompletableFuture.completedFuture(reply));
    CompletableFuture<AppendEntriesReplyProto> appended = new CompletableFuture<>();
    channel.append(
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header(7))
            .setPreviousLog(TermIndexProto.getDefaultInstance())
            .addEntries(entry(ByteBuffer.allocate(3)))
            .build(),
        (response, error) -> {
          if (response == null) {
            appended.completeExceptionally(error);
          } else {
            appended.complete(response);
          }
        });
    assertEquals(reply, appended.get());
    LogEntryProto stored = entry(CIPHER.encrypt(ByteBuffer.allocate(3)));
    verify(appends).appendEntriesAsync(argThat(got -> got.getEntries(0).equals(stored)));
  }
}
