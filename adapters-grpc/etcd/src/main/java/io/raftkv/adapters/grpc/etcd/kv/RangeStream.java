package io.raftkv.adapters.grpc.etcd.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RangeStreamResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The stream of etcd's RangeStream call. It sends a range in parts, as fast as the client reads
 * them. Thread-safe.
 */
final class RangeStream {
  /** The size at which a part is complete, in bytes. */
  private static final int PART_BYTES = 1 << 20;

  private final ServerCallStreamObserver<RangeStreamResponse> client;
  private final Executor scans;
  private final boolean withValues;
  // Guarded by this.
  private List<KeyEntry> entries = List.of();
  private int sent;
  private @Nullable RangeResponse end;
  private @Nullable CompletableFuture<Void> pageSent; // null between pages

  /**
   * Creates a stream, which sends nothing before its start.
   *
   * @param scans makes the parts
   */
  RangeStream(
      ServerCallStreamObserver<RangeStreamResponse> client, Executor scans, boolean withValues) {
    this.client = client;
    this.scans = scans;
    this.withValues = withValues;
  }

  /**
   * Sends a page. The result completes once its last part is on its way.
   *
   * @param last what the last part has beside its keys; null if another page follows
   */
  CompletableFuture<Void> send(List<KeyEntry> page, @Nullable RangeResponse last) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    synchronized (this) {
      entries = page;
      sent = 0;
      end = last;
      pageSent = result;
    }
    ready();
    return result;
  }

  /** Sends more, since the client has read most of what was sent. */
  void ready() {
    scans.execute(
        () -> {
          CompletableFuture<Void> ended = sendParts();
          if (ended != null) {
            ended.complete(null);
          }
        });
  }

  /** Sends what the client can take. Returns the result of a page that has ended, or null. */
  private synchronized @Nullable CompletableFuture<Void> sendParts() {
    while (pageSent != null && client.isReady()) {
      RangeResponse.Builder part = RangeResponse.newBuilder();
      for (int bytes = 0; sent < entries.size() && bytes < PART_BYTES; sent++) {
        KeyValue next = EtcdMessages.keyValue(entries.get(sent), withValues);
        part.addKvs(next);
        bytes += next.getSerializedSize();
      }
      boolean isLast = sent == entries.size();
      if (isLast && end != null) {
        part.mergeFrom(end);
      }
      client.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
      if (isLast) {
        if (end != null) {
          client.onCompleted();
        }
        CompletableFuture<Void> ended = pageSent;
        pageSent = null;
        entries = List.of();
        return ended;
      }
    }
    return null;
  }
}
