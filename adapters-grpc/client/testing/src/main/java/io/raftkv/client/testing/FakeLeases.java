package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.GetLeaseRequest;
import io.raftkv.protocol.v1.GetLeaseResponse;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.GrantLeaseResponse;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.LeaseStatus;
import io.raftkv.protocol.v1.ListLeasesRequest;
import io.raftkv.protocol.v1.ListLeasesResponse;
import io.raftkv.protocol.v1.RenewLeaseRequest;
import io.raftkv.protocol.v1.RenewLeaseResponse;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.RevokeLeaseResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The leases of the fake store. They refuse a request with {@link FakeRefusal}. Not thread-safe.
 */
final class FakeLeases {
  private static final long TTL_LEAST = 1_000;
  private static final long TTL_MOST = 365L * 24 * 3_600_000;
  private static final int PAGE_SIZE_DEFAULT = 100;

  private record Granted(long ttl, long end) {}

  private final FakeKeys keys;
  private final TreeMap<Long, Granted> leases = new TreeMap<>(Long::compareUnsigned);
  private long lastId = 1_000;

  FakeLeases(FakeKeys keys) {
    this.keys = keys;
  }

  /** Returns the lease that a write names. Refuses a lease that does not exist. */
  long check(long id) {
    if (id != 0 && !leases.containsKey(id)) {
      throw FakeRefusal.leaseNotFound();
    }
    return id;
  }

  /** Removes the leases that have ended by this time, and returns them. */
  Set<Long> endedBy(long millis) {
    Set<Long> ended = new HashSet<>();
    leases.forEach(
        (id, lease) -> {
          if (lease.end() <= millis) {
            ended.add(id);
          }
        });
    leases.keySet().removeAll(ended);
    return ended;
  }

  private LeaseStatus status(long id) {
    Granted lease = leases.get(id);
    if (lease == null) {
      throw FakeRefusal.leaseNotFound();
    }
    return LeaseStatus.newBuilder()
        .setId(id)
        .setTtlMillis(lease.ttl())
        .setRemainingMillis(lease.end() - keys.nowMillis())
        .build();
  }

  GrantLeaseResponse grant(GrantLeaseRequest request) {
    if (request.getTtlMillis() <= 0) {
      throw FakeRefusal.invalid("invalid_ttl", "a lease needs a positive ttl_millis");
    }
    long id = request.getId() == 0 ? ++lastId : request.getId();
    if (leases.containsKey(id)) {
      throw FakeRefusal.leaseExists();
    }
    long ttl = Math.min(TTL_MOST, Math.max(TTL_LEAST, request.getTtlMillis()));
    leases.put(id, new Granted(ttl, keys.nowMillis() + ttl));
    return GrantLeaseResponse.newBuilder().setLease(status(id)).build();
  }

  private boolean extend(long id) {
    return leases.computeIfPresent(
            id, (same, lease) -> new Granted(lease.ttl(), keys.nowMillis() + lease.ttl()))
        != null;
  }

  RenewLeaseResponse renew(RenewLeaseRequest request) {
    extend(request.getId());
    return RenewLeaseResponse.newBuilder().setLease(status(request.getId())).build();
  }

  KeepAliveResponse keepAlive(KeepAliveRequest request) {
    KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
    for (long id : request.getIdsList()) {
      if (extend(id)) {
        response.addRenewed(status(id));
      } else {
        response.addGone(id);
      }
    }
    return response.build();
  }

  RevokeLeaseResponse revoke(RevokeLeaseRequest request) {
    if (leases.remove(request.getId()) == null) {
      throw FakeRefusal.leaseNotFound();
    }
    List<ByteString> attached = keys.keysOf(request.getId());
    attached.forEach(key -> keys.remove(key, EventType.EVENT_TYPE_DELETE));
    keys.commit();
    return RevokeLeaseResponse.newBuilder()
        .setRevision(keys.revision())
        .setDeleted(attached.size())
        .build();
  }

  GetLeaseResponse get(GetLeaseRequest request) {
    List<ByteString> attached = keys.keysOf(request.getId());
    int shown = Math.min(request.getKeyLimit(), attached.size());
    return GetLeaseResponse.newBuilder()
        .setLease(status(request.getId()))
        .addAllKeys(attached.subList(0, shown))
        .setMore(shown > 0 && shown < attached.size())
        .build();
  }

  ListLeasesResponse list(ListLeasesRequest request) {
    long after = request.getPageToken().isEmpty() ? 0 : Long.parseLong(request.getPageToken());
    int size = request.getPageSize() == 0 ? PAGE_SIZE_DEFAULT : request.getPageSize();
    Map<Long, Granted> rest = leases.tailMap(after, false);
    ListLeasesResponse.Builder response = ListLeasesResponse.newBuilder();
    rest.keySet().stream().limit(size).forEach(id -> response.addLeases(status(id)));
    if (rest.size() > size) {
      response.setNextPageToken(Long.toString(response.getLeases(size - 1).getId()));
    }
    return response.build();
  }
}
