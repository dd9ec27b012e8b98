package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.server.InternalErrors;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.problem.LockProblems;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.key.Key;
import io.raftkv.protocol.v1.ObserveResponse;
import org.jspecify.annotations.Nullable;

/**
 * The stream of an Observe call, which sends the leaders of an election. A slow client gets the
 * newest one when it is ready again.
 */
final class LeaderStream {
  private final Locks locks;
  private final Key name;
  private final ServerCallStreamObserver<ObserveResponse> client;

  // Guarded by this.
  private Locks.@Nullable Pending<Locks.Queue> request;
  private long seen = -1; // no state has this revision, so the first one is sent at once
  private boolean ended;

  private LeaderStream(Locks locks, Key name, ServerCallStreamObserver<ObserveResponse> client) {
    this.locks = locks;
    this.name = name;
    this.client = client;
  }

  static void open(Locks locks, Key name, StreamObserver<ObserveResponse> client) {
    LeaderStream stream =
        new LeaderStream(locks, name, (ServerCallStreamObserver<ObserveResponse>) client);
    stream.client.setOnReadyHandler(stream::awaitNext);
    stream.client.setOnCancelHandler(stream::end);
    stream.awaitNext();
  }

  /** Waits for the next leader, unless the client is slow or the stream waits already. */
  private void awaitNext() {
    Locks.Pending<Locks.Queue> next;
    synchronized (this) {
      if (ended || request != null || !client.isReady()) {
        return;
      }
      next = locks.awaitChange(name, seen, Locks.UNLIMITED);
      request = next;
    }
    var _ = next.reply().whenComplete((reply, error) -> onReply(reply, error));
  }

  private void onReply(@Nullable LockReply<Locks.Queue> reply, @Nullable Throwable error) {
    synchronized (this) {
      request = null;
      if (ended) {
        return;
      }
      if (reply instanceof LockReply.Done<Locks.Queue>(Locks.Queue queue)) {
        Locks.Contender leader = queue.first();
        seen = leader == null ? 0 : leader.revision();
        ObserveResponse.Builder response = ObserveResponse.newBuilder();
        client.onNext(
            leader == null
                ? response.build()
                : response.setLeader(LockMessages.message(leader)).build());
      } else {
        ended = true;
        if (reply == null) {
          Throwable why = error == null ? new IllegalStateException("no reply") : error;
          client.onError(InternalErrors.statusOf(why).asRuntimeException());
        } else {
          Problem problem = LockProblems.of(reply);
          client.onError(Statuses.of(problem).asRuntimeException(Statuses.trailers(problem)));
        }
      }
    }
    awaitNext();
  }

  private void end() {
    Locks.Pending<Locks.Queue> open;
    synchronized (this) {
      ended = true;
      open = request;
    }
    if (open != null) {
      open.cancel();
    }
  }
}
