package io.raftkv.benchmarks.interfaces;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.raftkv.protocol.etcd.Compare;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseLeasesRequest;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.LockRequest;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.SnapshotRequest;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.UnlockRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.io.IOException;

/** The API of etcd, through its generated stubs. Its revisions are higher by one. */
final class EtcdApi implements Api {
  private final ManagedChannel channel;
  private final KVGrpc.KVBlockingStub kv;
  private final LeaseGrpc.LeaseBlockingStub leases;
  private final LockGrpc.LockBlockingStub locks;

  EtcdApi(ManagedChannel channel) {
    this.channel = channel;
    kv = KVGrpc.newBlockingStub(channel);
    leases = LeaseGrpc.newBlockingStub(channel);
    locks = LockGrpc.newBlockingStub(channel);
  }

  @Override
  public String name() {
    return "etcd's API";
  }

  @Override
  public long use(Feature feature, Input input) throws IOException, InterruptedException {
    ByteString name = copyFromUtf8(input.name());
    ByteString end = copyFromUtf8(input.end());
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(name).setRangeEnd(end);
    return switch (feature) {
      case PUT -> {
        ByteString value = copyFromUtf8(input.value());
        var _ = kv.put(PutRequest.newBuilder().setKey(name).setValue(value).build());
        yield input.size();
      }
      case GET -> kv.range(range.clearRangeEnd().build()).getKvs(0).getValue().size();
      case TRANSACTION -> kv.txn(txn(input)).getResponsesCount();
      case LIST -> pages(range);
      case KEYS -> pages(range.setKeysOnly(true));
      case COUNT -> kv.range(range.setCountOnly(true).build()).getCount();
      case PAST -> pages(range.setRevision(input.revision() + 1));
      case REPLAY -> events(input);
      case BACKUP -> {
        MaintenanceGrpc.newBlockingStub(channel)
            .snapshot(SnapshotRequest.getDefaultInstance())
            .forEachRemaining(_ -> {});
        yield input.size();
      }
      case LEASES -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount();
      case LOCK -> {
        var lock = LockRequest.newBuilder().setName(copyFromUtf8("free")).setLease(input.lease());
        ByteString key = locks.lock(lock.build()).getKey();
        var _ = locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
        yield input.size();
      }
      case DELETION ->
          kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(name).setRangeEnd(end).build())
              .getDeleted();
      case REVOCATION -> {
        var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(input.lease()).build());
        yield input.size();
      }
      case TTL, INITIAL, DIFF, USAGE, EXPORT, HISTORY, CHANGES, LOCKS -> LACKS;
    };
  }

  private static TxnRequest txn(Input input) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String name : input.keys()) {
      ByteString key = copyFromUtf8(name);
      txn.addCompareBuilder().setKey(key).setResult(Compare.CompareResult.GREATER).setVersion(0);
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(key);
    }
    return txn.build();
  }

  private long pages(RangeRequest.Builder range) {
    RangeResponse page = kv.range(range.setLimit(PAGE).build());
    long keys = page.getKvsCount();
    while (page.getMore()) {
      ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
      page = kv.range(range.setKey(last.concat(copyFromUtf8("\0"))).build());
      keys += page.getKvsCount();
    }
    return keys;
  }

  private long events(Input input) throws IOException, InterruptedException {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(copyFromUtf8(input.name()))
        .setRangeEnd(copyFromUtf8(input.end()))
        .setStartRevision(input.revision() + 2);
    BlockingClientCall<WatchRequest, WatchResponse> call =
        WatchGrpc.newBlockingV2Stub(channel).watch();
    try {
      var _ = call.write(request.build());
      long events = 0;
      while (events < input.size()) {
        events += call.read().getEventsCount();
      }
      return events;
    } catch (StatusException e) {
      throw new IOException(e);
    } finally {
      call.cancel("all events have arrived", null);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
