package io.raftkv.adapters.raft.rpc;

import io.raftkv.application.budget.SharedLimit;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Sends Raft's messages and RaftKV's own to one other node. No call waits for the network. Answers
 * complete on a network thread, and fail with {@link PeerUnreachableException}. Thread-safe.
 */
public interface PeerChannel {
  /** Sends an encoded message of our own to the group on that node. */
  CompletableFuture<byte[]> sendRequest(String group, byte[] request, Duration deadline);

  /**
   * Opens the node's snapshot of the group. Reading blocks, and fails after the silence.
   *
   * @throws IOException if there is no connection
   */
  InputStream snapshot(String group, byte[] request, Duration silence) throws IOException;

  /** Asks the node for its vote. */
  CompletableFuture<RequestVoteReplyProto> requestVote(
      RequestVoteRequestProto request, Duration deadline);

  /** Asks the node to stand for election. */
  CompletableFuture<StartLeaderElectionReplyProto> startElection(
      StartLeaderElectionRequestProto request, Duration deadline);

  /**
   * Sends entries of the log, or a heartbeat, after those of earlier calls.
   *
   * @param callback gets the reply or the error, on a network thread; if there is no connection, it
   *     may be called at once
   */
  void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> callback);

  /**
   * Sends a heartbeat that gets no response, after earlier entries. Returns false if that is not
   * possible now.
   */
  default boolean announce(AppendEntriesRequestProto heartbeat) {
    return false;
  }

  /** Tells the node that it needs a snapshot. */
  CompletableFuture<InstallSnapshotReplyProto> notifyInstallSnapshot(
      InstallSnapshotRequestProto request, Duration deadline);

  /** Returns whether the node takes what is sent to it. */
  boolean isFlowing();

  /** Returns a number that grows while a request crosses a slow link, as long as bytes arrive. */
  default long progressReports() {
    return 0;
  }

  /** Returns the bytes that wait for the network; null if this channel does not count them. */
  default SharedLimit.@Nullable Share unsent() {
    return null;
  }
}
