package io.raftkv.adapters.raft.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The peers' port serves Raft and our own service for all groups, and nothing else. */
final class PeerEndpointTest {
  private static final long HANGS = 99;
  private static final long HAS_HISTORY = 77;
  private static final UUID CLUSTER = new UUID(1, 2);

  private final PeerPair nodes = new PeerPair();
  private final PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
  private final RaftServer ratis = mock(RaftServer.class);
  private volatile boolean isClosed;

  PeerEndpointTest() throws IOException {
    groups.add("", new Echo());
    RaftPeer member = RaftPeer.newBuilder().setId("n2").build();
    RaftConfiguration members = mock(RaftConfiguration.class, _ -> member);
    RaftServer.Division division = mock();
    when(division.getRaftConf()).thenReturn(members);
    groups.open(
        "",
        RaftGroupId.valueOf(CLUSTER),
        ratis,
        division,
        new StoredEntries(InvertingCipher.NONE),
        () -> 0,
        () -> null,
        mock(),
        _ -> {});
    nodes.serve(groups, null);
  }

  private class Echo implements PeerHandler {
    @Override
    public CompletableFuture<PeerMessage> handle(PeerMessage request) {
      return CompletableFuture.completedFuture(request);
    }

    @Override
    public InputStream transfer(PeerMessage.TransferSnapshot transfer) throws IOException {
      PeerMessage.FetchSnapshot request = transfer.fetch();
      if (request.withHistory() && request.leastIndex() == HAS_HISTORY) {
        return new ByteArrayInputStream(new byte[] {1, 2, 3});
      }
      if (request.leastIndex() == 0) {
        throw new IOException("there is none");
      }
      return new InputStream() {
        @Override
        public int read() throws IOException {
          if (request.leastIndex() == HANGS) {
            await(() -> isClosed);
          }
          return 7; // without end
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
          into[offset] = (byte) read();
          return 1;
        }

        @Override
        public void close() {
          isClosed = true;
        }
      };
    }

    @Override
    public @Nullable String objectionToVote(LogPosition end) {
      return end.isBefore(new LogPosition(5, 10)) ? "its log is too short" : null;
    }
  }

  private static void await(BooleanSupplier holds) {
    long deadline = System.nanoTime() + 30_000_000_000L;
    while (!holds.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "timed out");
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** Otherwise each unread snapshot would keep a file open as long as the node runs. */
  @Test
  void senderClosesASnapshotThatIsNotReadToItsEnd() throws Exception {
    PeerCalls calls = nodes.calls(null);
    PeerMessage.FetchSnapshot request = new PeerMessage.FetchSnapshot(CLUSTER, 1, false);
    try (InputStream in = calls.snapshot(nodes.address(), request, () -> true)) {
      assertEquals(7, in.read());
    }
    await(() -> isClosed);
  }

  @Test
  void snapshotComesWithItsHistory() throws Exception {
    var request = new PeerMessage.FetchSnapshot(CLUSTER, HAS_HISTORY, true);
    try (InputStream in = nodes.calls(null).snapshot(nodes.address(), request, () -> true)) {
      assertArrayEquals(new byte[] {1, 2, 3}, in.readNBytes(4));
    }
  }

  @Test
  void silentSenderOfASnapshotTimesOut() throws Exception {
    PeerCalls calls = nodes.calls(null);
    var request =
        new PeerMessage.TransferSnapshot(
            new PeerMessage.FetchSnapshot(CLUSTER, HANGS, false), UUID.randomUUID(), 0);
    String address = nodes.address();
    try (InputStream in = calls.stream(address, request, Duration.ofMillis(200))) {
      assertEquals(
          address + " has sent nothing for 200 ms",
          assertThrows(IOException.class, in::read).getMessage());
    }
    isClosed = true; // the disk is back
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  /** Ratis asks every member for its vote, even a node that must not vote. */
  @Test
  void voteIsRefusedBeforeRatisSeesTheRequest() throws IOException {
    when(ratis.getId()).thenReturn(RaftPeerId.valueOf("n1"));
    when(ratis.requestVote(any())).thenThrow(new IOException("Ratis was asked"));
    assertVoteRefused("its log is too short", CLUSTER, 5, 9);
    assertVoteRefused("Ratis was asked", CLUSTER, 5, 10);
    assertVoteRefused("Ratis was asked", CLUSTER, 6, 1);
    verify(ratis, times(2)).requestVote(any());
  }

  @Test
  void messagesForUnknownGroupsAreRefused() throws Exception {
    assertVoteRefused("this node takes no part in", new UUID(3, 4), 6, 1);
    PeerMessage asked = new PeerMessage.TermRequest(CLUSTER);
    CompletableFuture<PeerMessage> response =
        nodes.calls(null, "other").call(nodes.address(), asked, Duration.ofSeconds(10));
    assertInstanceOf(
        PeerUnreachableException.class,
        assertThrows(CompletionException.class, response::join).getCause());
  }

  @Test
  void eachGroupAnswersItsOwnMessages() {
    groups.add(
        "other",
        new Echo() {
          @Override
          public CompletableFuture<PeerMessage> handle(PeerMessage request) {
            return CompletableFuture.completedFuture(new PeerMessage.Term(7));
          }
        });
    PeerMessage asked = new PeerMessage.TermRequest(CLUSTER);
    Duration timeout = Duration.ofSeconds(10);
    assertEquals(asked, nodes.calls(null).call(nodes.address(), asked, timeout).join());
    assertEquals(
        new PeerMessage.Term(7),
        nodes.calls(null, "other").call(nodes.address(), asked, timeout).join());
  }

  private void assertVoteRefused(String reason, UUID cluster, long term, long index) {
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf("n2").toByteString())
                    .setReplyId(RaftPeerId.valueOf("n1").toByteString())
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(RaftGroupId.valueOf(cluster).toByteString())))
            .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(term).setIndex(index))
            .build();
    var reply =
        nodes.connections(null).to(nodes.address()).requestVote(request, Duration.ofSeconds(10));
    String refusal = assertThrows(CompletionException.class, reply::join).toString();
    assertTrue(refusal.contains(reason), refusal);
  }

  @Test
  void ownServiceIsServed() throws Exception {
    PeerCalls calls = nodes.calls(null);
    PeerMessage asked = new PeerMessage.TermRequest(new UUID(1, 2));
    String address = nodes.address();
    assertEquals(asked, calls.call(address, asked, Duration.ofSeconds(10)).join());
    var missing = new PeerMessage.FetchSnapshot(CLUSTER, 0, false);
    assertEquals(
        "the node at " + address + " refused: there is none",
        assertThrows(IOException.class, () -> calls.snapshot(address, missing, () -> true))
            .getMessage());
  }
}
