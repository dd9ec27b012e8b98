package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import io.raftkv.protocol.v1.Contender;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.GetLeaderRequest;
import io.raftkv.protocol.v1.GetLeaderResponse;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.GetQueueResponse;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.LockResponse;
import io.raftkv.protocol.v1.ProclaimRequest;
import io.raftkv.protocol.v1.ProclaimResponse;
import io.raftkv.protocol.v1.UnlockRequest;
import io.raftkv.protocol.v1.UnlockResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The locks of the fake store. They refuse a request with {@link FakeRefusal}. Not thread-safe. */
final class FakeLocks {
  private final FakeKeys keys;
  private final FakeLeases leases;

  FakeLocks(FakeKeys keys, FakeLeases leases) {
    this.keys = keys;
    this.leases = leases;
  }

  private static ByteString key(ByteString name, long lease) {
    return FakeStore.key(name).concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
  }

  private List<Contender> queue(ByteString name) {
    ByteString prefix = FakeStore.key(name).concat(ByteString.copyFromUtf8("/"));
    List<Contender> contenders = new ArrayList<>();
    for (ByteString key : keys.keysIn(KeyRange.newBuilder().setPrefix(prefix).build(), false)) {
      KeyValue kv = keys.read(key, keys.revision(), true);
      if (kv != null && kv.getLease() != 0 && key.equals(key(name, kv.getLease()))) {
        contenders.add(
            Contender.newBuilder()
                .setKey(key)
                .setLease(kv.getLease())
                .setToken(kv.getCreateRevision())
                .setRevision(kv.getModRevision())
                .setValue(kv.getValue())
                .build());
      }
    }
    contenders.sort(Comparator.comparingLong(Contender::getToken));
    return contenders;
  }

  private @Nullable Contender first(ByteString name) {
    List<Contender> queue = queue(name);
    return queue.isEmpty() ? null : queue.get(0);
  }

  /** Adds the contender to the queue, if it is not there yet. */
  void join(LockRequest request) {
    leases.check(request.getLease());
    ByteString key = key(request.getName(), request.getLease());
    FakeKeys.Stored known = keys.get(key);
    if (known == null) {
      keys.put(key, request.getValue(), 0, request.getLease());
      keys.commit();
    } else if (known.lease() != request.getLease()) {
      throw FakeRefusal.conflict(
          "key_exists",
          "an ordinary key has the name that this lease needs below the lock; use another lease");
    }
  }

  /** Returns the response if the contender is first, or null if it has to wait. */
  @Nullable LockResponse acquired(LockRequest request) {
    Contender first = first(request.getName());
    if (keys.get(key(request.getName(), request.getLease())) == null) {
      throw lost();
    }
    // The lease is not reusable: a test that moves the time expects a lock to have its full time.
    return first == null || first.getLease() != request.getLease()
        ? null
        : LockResponse.newBuilder().setHolder(first).build();
  }

  /** Ends a wait that was too long. */
  FakeRefusal givenUp(LockRequest request) {
    if (!request.getKeepPlace()) {
      remove(request.getName(), request.getLease());
    }
    return FakeRefusal.conflict("lock_taken", "another contender holds the lock");
  }

  private static FakeRefusal lost() {
    return FakeRefusal.conflict("lock_lost", "this lease does not hold the lock, or wait for it");
  }

  private boolean remove(ByteString name, long lease) {
    boolean existed = keys.remove(key(name, lease), EventType.EVENT_TYPE_DELETE);
    keys.commit();
    return existed;
  }

  UnlockResponse unlock(UnlockRequest request) {
    boolean isMeant =
        queue(request.getName()).stream()
            .anyMatch(contender -> is(contender, request.getLease(), request.getToken()));
    return UnlockResponse.newBuilder()
        .setReleased(isMeant && remove(request.getName(), request.getLease()))
        .build();
  }

  private static boolean is(Contender contender, long lease, long token) {
    return contender.getLease() == lease && (token == 0 || contender.getToken() == token);
  }

  GetQueueResponse queue(GetQueueRequest request) {
    List<Contender> queue = queue(request.getName());
    return GetQueueResponse.newBuilder()
        .setRevision(keys.revision())
        .addAllContenders(queue)
        .setTotal(queue.size())
        .build();
  }

  ProclaimResponse proclaim(ProclaimRequest request) {
    Contender first = first(request.getName());
    if (first == null || !is(first, request.getLease(), request.getToken())) {
      throw lost();
    }
    keys.put(first.getKey(), request.getValue(), 0, request.getLease());
    keys.commit();
    return ProclaimResponse.newBuilder()
        .setLeader(first.toBuilder().setRevision(keys.revision()).setValue(request.getValue()))
        .build();
  }

  /** Returns the leader if the client does not know it yet, or null if it has to wait. */
  @Nullable GetLeaderResponse changed(GetLeaderRequest request) {
    Contender first = first(request.getName());
    long revision = first == null ? 0 : first.getRevision();
    return revision == request.getSeenRevision() ? null : leader(request);
  }

  GetLeaderResponse leader(GetLeaderRequest request) {
    Contender first = first(request.getName());
    GetLeaderResponse.Builder response = GetLeaderResponse.newBuilder();
    return first == null ? response.build() : response.setLeader(first).build();
  }
}
