package io.raftkv.benchmarks.interfaces;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.raftkv.protocol.v1.Comparison;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.ListLeasesRequest;
import io.raftkv.protocol.v1.ListLeasesResponse;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.Operation;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.UnlockRequest;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.time.Duration;
import java.util.Iterator;

/** The API {@code raftkv.v1}, through its generated stubs. */
final class GrpcApi implements Api {
  private static final ByteString LOCK = copyFromUtf8("free");

  private final ManagedChannel channel;
  private final KVGrpc.KVBlockingStub kv;
  private final LeaseGrpc.LeaseBlockingStub leases;
  private final LockGrpc.LockBlockingStub locks;

  GrpcApi(ManagedChannel channel) {
    this.channel = channel;
    kv = KVGrpc.newBlockingStub(channel);
    leases = LeaseGrpc.newBlockingStub(channel);
    locks = LockGrpc.newBlockingStub(channel);
  }

  @Override
  public String name() {
    return "gRPC";
  }

  @Override
  public long use(Feature feature, Input input) {
    ByteString name = copyFromUtf8(input.name());
    KeyRange prefix = KeyRange.newBuilder().setPrefix(name).build();
    RangeRequest.Builder range = RangeRequest.newBuilder().setRange(prefix).setLimit(PAGE);
    WatchRequest.Builder watch = WatchRequest.newBuilder().setRange(prefix);
    long lease = input.lease();
    return switch (feature) {
      case PUT -> {
        ByteString value = copyFromUtf8(input.value());
        var _ = kv.put(PutRequest.newBuilder().setKey(name).setValue(value).build());
        yield input.size();
      }
      case GET -> kv.get(GetRequest.newBuilder().setKey(name).build()).getKv().getValue().size();
      case TTL -> {
        long millis = Duration.ofHours(1).toMillis();
        var _ = kv.setTtl(SetTtlRequest.newBuilder().setKey(name).setTtlMillis(millis).build());
        yield input.size();
      }
      case TRANSACTION -> kv.txn(txn(input)).getResultsCount();
      case LIST -> pages(range, input);
      case KEYS -> pages(range.setKeysOnly(true), input);
      case COUNT -> kv.range(range.setLimit(1).setCount(true).build()).getTotal();
      case PAST -> pages(range.setRevision(input.revision()), input);
      case REPLAY -> events(watch.setStartRevision(input.revision() + 1), input);
      case INITIAL -> events(watch.setInitial(true), input);
      case LEASES -> leases();
      case LOCK -> {
        var _ = locks.lock(LockRequest.newBuilder().setName(LOCK).setLease(lease).build());
        var _ = locks.unlock(UnlockRequest.newBuilder().setName(LOCK).setLease(lease).build());
        yield input.size();
      }
      case DELETION ->
          kv.deleteRange(DeleteRangeRequest.newBuilder().setRange(prefix).build()).getDeleted();
      case REVOCATION ->
          leases.revoke(RevokeLeaseRequest.newBuilder().setId(lease).build()).getDeleted();
      case DIFF, USAGE, EXPORT, BACKUP, HISTORY, CHANGES, LOCKS -> LACKS;
    };
  }

  private static TxnRequest txn(Input input) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String name : input.keys()) {
      ByteString key = copyFromUtf8(name);
      txn.addCompareBuilder()
          .setKey(key)
          .setRelation(Comparison.Relation.RELATION_GREATER)
          .setVersion(0);
      txn.addThenBuilder().setPut(Operation.Put.newBuilder().setKey(key).setValue(key));
    }
    return txn.build();
  }

  private long pages(RangeRequest.Builder range, Input input) {
    RangeResponse page = kv.range(range.build());
    long keys = page.getKvsCount();
    while (page.getMore()) {
      ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
      range
          .getRangeBuilder()
          .getIntervalBuilder()
          .setStart(last.concat(copyFromUtf8("\0")))
          .setEnd(copyFromUtf8(input.end()));
      page = kv.range(range.build());
      keys += page.getKvsCount();
    }
    return keys;
  }

  private long events(WatchRequest.Builder watch, Input input) {
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      Context before = call.attach();
      Iterator<WatchResponse> responses = kv.watch(watch.build());
      call.detach(before);
      long events = 0;
      while (events < input.size()) {
        WatchResponse response = responses.next();
        events += response.getInitial().getKvsCount() + response.getChanges().getEventsCount();
      }
      return events;
    }
  }

  private long leases() {
    ListLeasesRequest.Builder request = ListLeasesRequest.newBuilder().setPageSize(PAGE);
    long count = 0;
    do {
      ListLeasesResponse page = leases.list(request.build());
      count += page.getLeasesCount();
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return count;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
