import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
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
import io.raftkv.protocol.etcd.WatchProgressRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import java.io.IOException;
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
  private static final int WATCHES = 100; // enough for batched deliveries
  private static final int PUTS_TOGETHER = 50;
  private static final int CALLS_UNDER_WAY = 8;
  private static final int BURST = 400; // so many puts wait for their turns

  /** The key that has many watches. */
  private static final ByteString WATCHED = ByteString.copyFromUtf8("/training/watched");

  /** A value for the heap, and one for a value file. */
  private static final List<ByteString> VALUES =
      List.of(ByteString.copyFrom(new byte[500]), ByteString.copyFrom(new byte[3_000]));

  private final ManagedChannel channel;

  private EtcdLoad(String address, ChannelCredentials credentials) {
    channel = Grpc.newChannelBuilder(address, credentials).directExecutor().build();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(new Unread<>());
    var all =
        WatchCreateRequest.newBuilder()
            .setKey(PREFIX)
            .setRangeEnd(END)
            .setPrevKv(true)
            .setProgressNotify(true);
    stream.onNext(WatchRequest.newBuilder().setCreateRequest(all).build());
    for (int i = 0; i < WATCHES; i++) {
      var one = WatchCreateRequest.newBuilder().setKey(WATCHED).setStartRevision(i == 0 ? 2 : 0);
      stream.onNext(WatchRequest.newBuilder().setCreateRequest(one).build());
    }
    stream.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  static EtcdLoad plain(String address) {
    return new EtcdLoad(address, InsecureChannelCredentials.create());
  }

  static EtcdLoad secured(String address, TrainingCertificate files) throws IOException {
    return new EtcdLoad(
        address, TlsChannelCredentials.newBuilder().trustManager(files.ca().toFile()).build());
  }

  /** Makes several calls at once, and waits for them. Rounds are numbered from 0. */
  void round(int number) throws ExecutionException, InterruptedException, TimeoutException {
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel);
    List<Future<?>> calls = new ArrayList<>();
    for (int call = 0; call < CALLS_UNDER_WAY; call++) {
      calls.add(kv.txn(update(randomKey(), VALUES.get(call % VALUES.size()))));
      calls.add(kv.range(RangeRequest.newBuilder().setKey(randomKey()).build()));
    }
    calls.add(kv.txn(update(WATCHED, VALUES.getFirst())));
    if (number % 10 == 0) {
      var grant = LeaseGrantRequest.newBuilder().setTTL(2).build();
      long lease =
          LeaseGrpc.newFutureStub(channel).leaseGrant(grant).get(1, TimeUnit.MINUTES).getID();
      var renewals = LeaseGrpc.newStub(channel).leaseKeepAlive(new Unread<>());
      for (int i = 0; i < 10 * CALLS_UNDER_WAY; i++) {
        renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      }
      renewals.onCompleted();
      calls.add(kv.put(PutRequest.newBuilder().setKey(randomKey()).build()));
      calls.add(
          kv.range(RangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).setLimit(50).build()));
      calls.add(
          kv.range(
              RangeRequest.newBuilder()
                  .setKey(PREFIX)
                  .setRangeEnd(END)
                  .setCountOnly(true)
                  .build()));
      calls.add(kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(randomKey()).build()));
      calls.add(kv.txn(newKeys()));
      calls.add(MaintenanceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance()));
    }
    for (int call = 0; number % 20 == 1 && call < BURST; call++) {
      calls.add(
          kv.withDeadlineAfter(1, TimeUnit.MINUTES)
              .put(PutRequest.newBuilder().setKey(randomKey()).setValue(PREFIX).build()));
    }
    for (Future<?> call : calls) {
      call.get(1, TimeUnit.MINUTES);
    }
  }

  private static ByteString randomKey() {
    return PREFIX.concat(
        ByteString.copyFromUtf8("key" + ThreadLocalRandom.current().nextInt(KEYS)));
  }

  private static TxnRequest newKeys() {
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    for (int i = 0; i < PUTS_TOGETHER; i++) {
      ByteString key = randomKey().concat(ByteString.copyFromUtf8("/" + i));
      puts.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(VALUES.getFirst())));
    }
    return puts.build();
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
