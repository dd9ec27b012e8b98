package io.raftkv.adapters.grpc.etcd.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.budget.WatchBuffer;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** etcd's Watch service, on RaftKV's watches. Each stream can have any number of watches. */
public final class EtcdWatchService extends WatchGrpc.WatchImplBase {

  /** The time without a leader after which the streams that require a leader end. */
  private static final Duration NO_LEADER_TIMEOUT = Duration.ofSeconds(5);

  private final ResponseHeaders responseHeaders;
  private final ChangeEvents events = new ChangeEvents();
  private final Cluster cluster;
  private final Duration progressInterval;
  private final LongSupplier nanoTime;
  private final Set<EtcdWatchStream> streams = ConcurrentHashMap.newKeySet();
  private volatile long leaderSeenNanos;

  /**
   * Creates the service.
   *
   * @param progressInterval the time without events after which a watch with {@code
   *     progress_notify} gets a notification
   */
  public EtcdWatchService(
      ResponseHeaders responseHeaders,
      Cluster cluster,
      LongSupplier nanoTime,
      Duration progressInterval) {
    this.progressInterval = progressInterval;
    this.responseHeaders = responseHeaders;
    this.cluster = cluster;
    this.nanoTime = nanoTime;
    this.leaderSeenNanos = nanoTime.getAsLong();
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
    ServerCallStreamObserver<WatchResponse> client =
        (ServerCallStreamObserver<WatchResponse>) observer;
    WatchBuffer buffer = CallMemory.RESERVATION.get().forWatches(client::isReady);
    EtcdWatchStream stream =
        new EtcdWatchStream(
            client, buffer, CallContext.CURRENT.get(), responseHeaders, events, progressInterval);
    streams.add(stream);
    client.setOnReadyHandler(stream::ready);
    client.setOnCancelHandler(() -> end(stream));
    client.setOnCloseHandler(() -> end(stream));
    stream.start();
    return stream;
  }

  private void end(EtcdWatchStream stream) {
    streams.remove(stream);
    stream.cancel();
  }

  /** Ends the streams that need a leader, if there has been none for long. Called regularly. */
  public void tick() {
    long now = nanoTime.getAsLong();
    if (cluster.leadership().leaderId() != null) {
      leaderSeenNanos = now;
    } else if (now - leaderSeenNanos > NO_LEADER_TIMEOUT.toNanos()) {
      streams.forEach(EtcdWatchStream::lostLeader);
    }
  }
}
