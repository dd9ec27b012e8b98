package io.raftkv.client.cli.migrate.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.CopyTarget;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.LeaseSource;
import io.raftkv.client.cli.migrate.LiveSource;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.LeaseKeepAliveResponse;
import io.raftkv.protocol.etcd.LeaseLeasesRequest;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.LeaseTimeToLiveRequest;
import io.raftkv.protocol.etcd.LeaseTimeToLiveResponse;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A running etcd from which keys are copied, or to which they are copied. */
public final class EtcdStore implements LiveSource, CopyTarget {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /**
   * The greatest number of keys of a page. etcd visits all further keys of the range for each page,
   * so small pages would make it slow.
   */
  private static final int PAGE_KEYS_MAX = 10_000;

  /** The size that a page should have. etcd holds a page in memory, however large it is. */
  private static final long PAGE_BYTES = 4 << 20;

  private static final int PAGE_KEYS_FIRST = 100;
  private static final int PAGE_FACTOR = 8;

  /** The greatest number of operations that etcd allows in a transaction, by default. */
  private static final int TXN_OPERATIONS_MAX = 128;

  private final EtcdConnection connection;

  /** Leases for keys with a time to live, by the second in which they end. etcd has no other. */
  private final TreeMap<Long, Long> leasesByExpiry = new TreeMap<>();

  private int pageKeys = PAGE_KEYS_FIRST;

  /** Creates access through a connection, which {@link #close} closes as well. */
  public EtcdStore(EtcdConnection connection) {
    this.connection = connection;
  }

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public LeaseSource leases() {
    return another();
  }

  @Override
  public EtcdStore another() {
    return new EtcdStore(connection.another());
  }

  @Override
  public KeyScan scan(String prefix, long revision) {
    return new EtcdKeys(this, ByteString.copyFromUtf8(prefix), revision);
  }

  /**
   * Reads a page of the keys with a prefix.
   *
   * @param after the last key of the previous page; empty for the first page
   * @param revision the revision to read; 0 for the current one
   */
  RangeResponse page(ByteString prefix, ByteString after, long revision) {
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(after.isEmpty() ? first(prefix) : after.concat(ZERO))
            .setRangeEnd(end(prefix))
            .setRevision(revision);
    return connection.call(() -> page(request));
  }

  private RangeResponse page(RangeRequest.Builder request) {
    while (true) {
      try {
        RangeResponse page =
            connection.stub(KVGrpc::newBlockingStub).range(request.setLimit(pageKeys).build());
        adjustPages(page);
        return page;
      } catch (StatusRuntimeException error) {
        if (pageKeys == 1 || error.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
          throw error;
        }
        pageKeys = Math.max(1, pageKeys / PAGE_FACTOR);
      }
    }
  }

  /** Sets the size of the next page by that of the keys in this one. */
  private void adjustPages(RangeResponse page) {
    if (page.getKvsCount() == 0) {
      return;
    }
    long wanted = PAGE_BYTES * page.getKvsCount() / page.getSerializedSize();
    long most = Math.min(PAGE_KEYS_MAX, (long) PAGE_FACTOR * pageKeys);
    pageKeys = (int) Math.clamp(wanted, 1, most);
  }

  @Override
  public long revision(String prefix) {
    ByteString bytes = ByteString.copyFromUtf8(prefix);
    return count(RangeRequest.newBuilder().setKey(first(bytes)).setRangeEnd(end(bytes)).setLimit(1))
        .getHeader()
        .getRevision();
  }

  @Override
  public boolean has(ByteString key) {
    return count(RangeRequest.newBuilder().setKey(key)).getCount() > 0;
  }

  private RangeResponse count(RangeRequest.Builder range) {
    RangeRequest request = range.setKeysOnly(true).build();
    return connection.call(() -> connection.stub(KVGrpc::newBlockingStub).range(request));
  }

  @Override
  public EtcdWatch follow(String prefix, long revision, Consumer<Object> events) {
    connection.reconnectNow();
    var _ = revision(prefix); // fails if etcd is unreachable, and renews an old token
    ByteString bytes = ByteString.copyFromUtf8(prefix);
    EtcdWatch watch = new EtcdWatch(events, connection.errors());
    var _ = connection.longLivedStub(WatchGrpc::newStub).watch(watch);
    watch.begin(
        WatchCreateRequest.newBuilder()
            .setKey(first(bytes))
            .setRangeEnd(end(bytes))
            .setStartRevision(revision)
            .setProgressNotify(true)
            .setFragment(true)
            .build());
    return watch;
  }

  private static ByteString first(ByteString prefix) {
    return prefix.isEmpty() ? ZERO : prefix;
  }

  /** Returns the first key behind those with the prefix. The last byte of UTF-8 text can grow. */
  private static ByteString end(ByteString prefix) {
    if (prefix.isEmpty()) {
      return ZERO;
    }
    int last = prefix.size() - 1;
    byte[] next = {(byte) (prefix.byteAt(last) + 1)};
    return prefix.substring(0, last).concat(ByteString.copyFrom(next));
  }

  @Override
  public long timeToLive(long lease) {
    LeaseTimeToLiveResponse found =
        connection.call(
            () ->
                connection
                    .stub(LeaseGrpc::newBlockingStub)
                    .leaseTimeToLive(timeToLiveRequest(lease)));
    return found.getTTL() > 0 ? found.getGrantedTTL() : 0;
  }

  private static LeaseTimeToLiveRequest timeToLiveRequest(long lease) {
    return LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
  }

  /** Asks for each lease by itself. Only an administrator of etcd may list all leases. */
  @Override
  public Set<Long> living(Collection<Long> leases) {
    if (leases.isEmpty()) {
      return Set.of();
    }
    return connection.call(
        () -> {
          EtcdPendingCalls<LeaseTimeToLiveResponse> responses =
              new EtcdPendingCalls<>(leases.size());
          LeaseGrpc.LeaseStub stub = connection.stub(LeaseGrpc::newStub);
          leases.forEach(lease -> stub.leaseTimeToLive(timeToLiveRequest(lease), responses));
          return responses.await(connection.timeout()).stream()
              .filter(response -> response.getTTL() > 0)
              .map(LeaseTimeToLiveResponse::getID)
              .collect(Collectors.toSet());
        });
  }

  @Override
  public Set<Long> leasesWithoutKeys(Set<Long> except) {
    LeaseLeasesRequest all = LeaseLeasesRequest.getDefaultInstance();
    return connection
        .call(() -> connection.stub(LeaseGrpc::newBlockingStub).leaseLeases(all))
        .getLeasesList()
        .stream()
        .map(lease -> lease.getID())
        .filter(lease -> !except.contains(lease) && !hasKeys(lease))
        .collect(Collectors.toSet());
  }

  private boolean hasKeys(long lease) {
    LeaseTimeToLiveRequest request = timeToLiveRequest(lease).toBuilder().setKeys(true).build();
    return connection
            .call(() -> connection.stub(LeaseGrpc::newBlockingStub).leaseTimeToLive(request))
            .getKeysCount()
        > 0;
  }

  /** Fails if etcd cannot be reached. A running etcd cannot raise its revisions. */
  @Override
  public @Nullable String prepare(String prefix, long revision) {
    var _ = revision(prefix);
    return null;
  }

  @Override
  public int keysAtOnce() {
    return TXN_OPERATIONS_MAX;
  }

  @Override
  public boolean write(List<KeyState> keys) {
    try {
      TxnRequest.Builder request = TxnRequest.newBuilder();
      keys.forEach(key -> request.addSuccess(operation(key)));
      TxnRequest txn = request.build();
      var _ = connection.attempt(() -> connection.stub(KVGrpc::newBlockingStub).txn(txn));
      return true;
    } catch (StatusRuntimeException error) {
      if (isAbout(error, "lease not found")) {
        leasesByExpiry.clear();
        return false;
      }
      throw isAbout(error, "too large") || isAbout(error, "larger than max")
          ? tooLarge(error, keys)
          : connection.errors().of(error.getStatus());
    }
  }

  private static boolean isAbout(StatusRuntimeException error, String words) {
    return String.valueOf(error.getStatus().getDescription()).contains(words);
  }

  private CliException tooLarge(StatusRuntimeException error, List<KeyState> keys) {
    KeyState largest = keys.stream().max(Comparator.comparingLong(KeyState::bytes)).orElseThrow();
    return new CliException(
        CliException.REFUSED,
        connection.errors().of(error.getStatus()).text()
            + "; the key "
            + largest.name()
            + " has "
            + largest.bytes()
            + " bytes, so start etcd with a higher --max-request-bytes");
  }

  private RequestOp operation(KeyState key) {
    ByteString value = key.value();
    RequestOp.Builder operation = RequestOp.newBuilder();
    if (value == null) {
      operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key.key()));
    } else {
      operation.setRequestPut(
          PutRequest.newBuilder().setKey(key.key()).setValue(value).setLease(lease(key)));
    }
    return operation.build();
  }

  private long lease(KeyState key) {
    if (key.lease() != 0 || key.ttlMillis() == 0) {
      return key.lease();
    }
    long now = System.currentTimeMillis();
    leasesByExpiry.headMap(now / 1000).clear();
    long end = Math.ceilDiv(now + key.ttlMillis(), 1000);
    return leasesByExpiry.computeIfAbsent(
        end, _ -> granted(0, Math.ceilDiv(key.ttlMillis(), 1000)));
  }

  @Override
  public void grant(long lease, long seconds) {
    try {
      var _ = granted(lease, seconds);
    } catch (StatusRuntimeException error) {
      if (!isAbout(error, "already exists")) {
        throw connection.errors().of(error.getStatus());
      }
    }
  }

  /** Creates a lease, and returns its id. If the wanted id is 0, etcd chooses one. */
  private long granted(long id, long seconds) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
    return connection
        .attempt(() -> connection.stub(LeaseGrpc::newBlockingStub).leaseGrant(request))
        .getID();
  }

  @Override
  public Set<Long> renew(Collection<Long> leases) {
    if (leases.isEmpty()) {
      return Set.of();
    }
    return connection.call(
        () -> {
          EtcdPendingCalls<LeaseKeepAliveResponse> responses =
              new EtcdPendingCalls<>(leases.size());
          StreamObserver<LeaseKeepAliveRequest> requests =
              connection.stub(LeaseGrpc::newStub).leaseKeepAlive(responses);
          leases.forEach(
              lease -> requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
          requests.onCompleted();
          return responses.await(connection.timeout()).stream()
              .filter(response -> response.getTTL() <= 0)
              .map(LeaseKeepAliveResponse::getID)
              .collect(Collectors.toSet());
        });
  }

  @Override
  public void revoke(long lease) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    try {
      var _ =
          connection.attempt(
              () -> connection.stub(LeaseGrpc::newBlockingStub).leaseRevoke(request));
    } catch (StatusRuntimeException error) {
      if (error.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw connection.errors().of(error.getStatus());
      }
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
