package io.raftkv.adapters.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Raft's messages reach the replica of their group, in an order that it can bear. */
final class RaftAnswersTest {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(3, 4));

  private final PeerPair nodes = new PeerPair();
  private final PeerGroups groups = new PeerGroups();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger callsAtOnce = new AtomicInteger();
  private final AtomicInteger mostAtOnce = new AtomicInteger();
  private final CountDownLatch firstMayGoOn = new CountDownLatch(1);

  @AfterEach
  void close() {
    nodes.close();
  }

  /** Stands for a replica that has checked the term and is about to add the entries. */
  private CompletableFuture<AppendEntriesReplyProto> append() throws InterruptedException {
    mostAtOnce.accumulateAndGet(callsAtOnce.incrementAndGet(), Math::max);
    if (calls.incrementAndGet() == 1) {
      assertTrue(firstMayGoOn.await(30, TimeUnit.SECONDS));
    }
    callsAtOnce.decrementAndGet();
    return CompletableFuture.completedFuture(AppendEntriesReplyProto.getDefaultInstance());
  }

  private CompletableFuture<AppendEntriesReplyProto> sendOverOwnConnection() throws IOException {
    ByteString id = UnsafeByteOperations.unsafeWrap(GROUP.toByteString().toByteArray());
    AppendEntriesRequestProto request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(id)))
            .build();
    CompletableFuture<AppendEntriesReplyProto> answer = new CompletableFuture<>();
    nodes
        .connections(null)
        .to(nodes.address())
        .append(
            request,
            (reply, fault) -> {
              if (reply == null) {
                answer.completeExceptionally(fault);
              } else {
                answer.complete(reply);
              }
            });
    return answer;
  }

  /** Two nodes take themselves for the leader for a moment, for example after one was paused. */
  @Test
  void appendsOfTwoLeadersComeOneAfterTheOther() throws Exception {
    RaftServer.Division division =
        mock(
            RaftServer.Division.class,
            withSettings().extraInterfaces(RaftServerAsynchronousProtocol.class));
    when(((RaftServerAsynchronousProtocol) division).appendEntriesAsync(any()))
        .thenAnswer(_ -> append());
    groups.add("", mock(PeerHandler.class));
    groups.open("", GROUP, mock(), division, new StoredEntries(InvertingCipher.NONE));
    nodes.serve(groups, null);
    ReentrantLock order = Objects.requireNonNull(groups.replica(GROUP)).order();

    var first = sendOverOwnConnection();
    var second = sendOverOwnConnection();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!order.hasQueuedThreads()) {
      assertTrue(System.nanoTime() < deadline, "both appends were under way at once");
      LockSupport.parkNanos(1_000_000);
    }
    firstMayGoOn.countDown();

    first.get(30, TimeUnit.SECONDS);
    second.get(30, TimeUnit.SECONDS);
    assertEquals(2, calls.get());
    assertEquals(1, mostAtOnce.get());
  }
}
