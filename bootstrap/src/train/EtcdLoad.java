import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.StatusRequest;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A client of etcd's API for the training run. As a Kubernetes API server does, it writes by
 * transactions, reads keys and pages, and watches all its keys. Thread-safe.
 */
final class EtcdLoad implements AutoCloseable {
  private static final ByteString PREFIX = ByteString.copyFromUtf8("/training/");
  private static final ByteString END = ByteString.copyFromUtf8("/training0");
  private static final int KEYS = 2_000;
  private static final int CALLS_UNDER_WAY = 8;

  /** A value for the heap, and one for a value file. */
  private static final List<ByteString> VALUES =
      List.of(ByteString.copyFrom(new byte[500]), ByteString.copyFrom(new byte[3_000]));

  private final ManagedChannel channel;

  EtcdLoad(String address) {
    channel = ManagedChannelBuilder.forTarget(address).usePlaintext().directExecutor().build();
    var watch = WatchCreateRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).setPrevKv(true);
    WatchGrpc.newStub(channel)
        .watch(new Unread<>())
        .onNext(WatchRequest.newBuilder().setCreateRequest(watch).build());
  }

  /** Makes several calls at once, and waits for them. Rounds are numbered from 0. */
  void round(int number) throws ExecutionException, InterruptedException, TimeoutException {
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel);
    List<Future<?>> calls = new ArrayList<>();
    for (int call = 0; call < CALLS_UNDER_WAY; call++) {
      calls.add(kv.txn(update(randomKey(), VALUES.get(call % VALUES.size()))));
      calls.add(kv.range(RangeRequest.newBuilder().setKey(randomKey()).build()));
    }
    if (number % 10 == 0) {
      var grant = LeaseGrantRequest.newBuilder().setTTL(2).build();
      long lease =
          LeaseGrpc.newFutureStub(channel).leaseGrant(grant).get(1, TimeUnit.MINUTES).getID();
      var renewals = LeaseGrpc.newStub(channel).leaseKeepAlive(new Unread<>());
      renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      renewals.onCompleted();
      calls.add(kv.put(PutRequest.newBuilder().setKey(randomKey()).build()));
      calls.add(
          kv.range(RangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).setLimit(50).build()));
      calls.add(MaintenanceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance()));
    }
    for (Future<?> call : calls) {
      call.get(1, TimeUnit.MINUTES);
    }
  }

  private static ByteString randomKey() {
    return PREFIX.concat(
        ByteString.copyFromUtf8("key" + ThreadLocalRandom.current().nextInt(KEYS)));
  }

  private static TxnRequest update(ByteString key, ByteString value) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.LESS)
                .setModRevision(Long.MAX_VALUE))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /** The responses of a stream. Only the server's work on them matters. */
  private static final class Unread<T> implements StreamObserver<T> {
    @Override
    public void onNext(T response) {}

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onCompleted() {}
  }
}
