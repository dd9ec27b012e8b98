package io.raftkv.benchmarks.controlplane;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.KeyValue;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrantResponse;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.LeaseKeepAliveResponse;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.TxnResponse;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Answers the loads of a control plane with fixed messages of the real sizes. It has no store, no
 * Raft and no metrics, so its processor time is that of gRPC-Java alone.
 */
final class BareGrpcServer implements AutoCloseable {
  private static final KeyValue ENTRY =
      KeyValue.newBuilder()
          .setKey(ByteString.copyFromUtf8("/registry/pods/ns-000/pod-00000000"))
          .setValue(ByteString.copyFrom(new byte[LoadResult.VALUE_BYTES]))
          .setCreateRevision(1_000)
          .setModRevision(100_000)
          .setVersion(2)
          .build();

  /** The responses that each stream gets for one write. Also the lock of these streams. */
  private final Map<StreamObserver<WatchResponse>, List<WatchResponse>> watches = new HashMap<>();

  private final Server server;

  /** Starts the server on a free port. */
  BareGrpcServer() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
            .addService(new Keys())
            .addService(new Watches())
            .addService(new Leases())
            .build()
            .start();
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private static <T> void respond(StreamObserver<T> call, T response) {
    call.onNext(response);
    call.onCompleted();
  }

  private record Requests<T>(Consumer<T> handler, Runnable end) implements StreamObserver<T> {
    @Override
    public void onNext(T request) {
      handler.accept(request);
    }

    @Override
    public void onError(Throwable error) {
      end.run();
    }

    @Override
    public void onCompleted() {
      end.run();
    }
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
      int count = request.getCountOnly() ? 0 : Math.max(1, (int) request.getLimit());
      respond(
          call, RangeResponse.newBuilder().addAllKvs(Collections.nCopies(count, ENTRY)).build());
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
      synchronized (watches) {
        watches.forEach((stream, responses) -> responses.forEach(stream::onNext));
      }
      respond(call, TxnResponse.newBuilder().setSucceeded(true).build());
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> stream) {
      return new Requests<>(
          request -> open(stream, request),
          () -> {
            synchronized (watches) {
              watches.remove(stream);
            }
          });
    }

    private void open(StreamObserver<WatchResponse> stream, WatchRequest request) {
      Event.Builder event = Event.newBuilder().setKv(ENTRY);
      if (request.getCreateRequest().getPrevKv()) {
        event.setPrevKv(ENTRY);
      }
      synchronized (watches) {
        stream.onNext(WatchResponse.newBuilder().setCreated(true).build());
        watches
            .computeIfAbsent(stream, _ -> new ArrayList<>())
            .add(WatchResponse.newBuilder().addEvents(event).build());
      }
    }
  }

  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
      respond(call, LeaseGrantResponse.newBuilder().setID(1).setTTL(request.getTTL()).build());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> stream) {
      return new Requests<>(
          request ->
              stream.onNext(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build()),
          () -> {});
    }
  }
}
