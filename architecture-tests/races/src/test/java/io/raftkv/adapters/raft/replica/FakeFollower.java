package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.races.Race;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** A follower that responds when the test says so, on one thread at a time. */
final class FakeFollower extends PeerChannel {
  /** The indexes of all entries that were sent, in their order. */
  final List<Long> sent = new ArrayList<>();

  long lastIndex;
  long commitIndex;

  /** The term of the last notice of a snapshot; 0 if none has come. */
  long noticeTerm;

  private final Queue<Call> calls = new ArrayDeque<>();
  private final SharedLimit.Share unsent = new SharedLimit(Long.MAX_VALUE).newShare();

  private record Call(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> callback) {}

  @SuppressWarnings("NullAway") // each method that an appender calls is overridden
  FakeFollower() {
    super(null);
  }

  @Override
  public synchronized void append(
      AppendEntriesRequestProto request, BiConsumer<AppendEntriesReplyProto, Throwable> callback) {
    for (LogEntryProto entry : request.getEntriesList()) {
      sent.add(entry.getIndex());
    }
    calls.add(new Call(request, callback));
  }

  @Override
  public boolean announce(AppendEntriesRequestProto heartbeat) {
    append(heartbeat, (_, _) -> {});
    return true;
  }

  /** Responds to the oldest request, and returns whether there was one. */
  boolean respond() {
    Call call = next();
    if (call != null) {
      call.callback().accept(Race.untraced(() -> reply(call.request())), null);
    }
    return call != null;
  }

  /** Fails the oldest request, which never reaches the follower. */
  void loseRequest() {
    Call call = next();
    if (call != null) {
      call.callback().accept(null, new IOException("connection reset"));
    }
  }

  private synchronized @Nullable Call next() {
    return calls.poll();
  }

  private AppendEntriesReplyProto reply(AppendEntriesRequestProto request) {
    AppendEntriesReplyProto.Builder reply = AppendEntriesReplyProto.newBuilder();
    long previous = request.getPreviousLog().getIndex();
    if (previous > lastIndex) {
      return reply.setResult(AppendResult.INCONSISTENCY).setNextIndex(lastIndex + 1).build();
    }
    long last = previous + request.getEntriesCount();
    lastIndex = Math.max(lastIndex, last);
    commitIndex = Math.max(commitIndex, Math.min(last, request.getLeaderCommit()));
    return reply
        .setResult(AppendResult.SUCCESS)
        .setMatchIndex(last > previous ? last : RaftLog.INVALID_LOG_INDEX)
        .setFollowerCommit(commitIndex)
        .build();
  }

  @Override
  public boolean isFlowing() {
    return true;
  }

  @Override
  public long progressReports() {
    return 0;
  }

  @Override
  public SharedLimit.Share unsent() {
    return unsent;
  }

  @Override
  public CompletableFuture<InstallSnapshotReplyProto> notifyInstallSnapshot(
      InstallSnapshotRequestProto request, Duration deadline) {
    noticeTerm = request.getLeaderTerm();
    return CompletableFuture.failedFuture(new IOException("connection reset"));
  }
}
