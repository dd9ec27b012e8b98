package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.protocol.v1.LockResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leases that a client keeps from one lock for the next. No renewal is due in these tests. */
final class SpareLeasesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ByteString NAME = ByteString.copyFromUtf8("a");

  private final RealServer server = new RealServer();
  private final GrpcEndpoint endpoint;
  private final RaftKvClient client;
  private final RaftKvClient other;

  /** The client's calls about locks and leases. */
  private final List<String> methods = new CopyOnWriteArrayList<>();

  /** The methods whose next response is lost. */
  private final Set<String> unanswered = ConcurrentHashMap.newKeySet();

  private volatile boolean isServerOld;

  SpareLeasesTest() throws IOException {
    endpoint = server.open();
    String name = RealServer.name(endpoint);
    client = RaftKvClient.builder().endpoints(name).interceptors(new Network()).build();
    other = RaftKvClient.connect(name);
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.close();
    other.close();
    server.close();
    RealServer.stop(endpoint);
  }

  private HeldLock acquire(String name) {
    return client.lock(name).timeToLive(HOUR).acquire();
  }

  private List<Long> leases() {
    return other.leases().list().leases().stream().map(LeaseState::id).toList();
  }

  @Test
  void aFreeLockTakesOneWriteAndItsReleaseAnother() {
    acquire("a").close();
    methods.clear();
    long before = other.cluster().status().revision();

    acquire("a").close();
    assertEquals(List.of("Lock", "Unlock"), methods);
    assertEquals(before + 2, other.cluster().status().revision());
    assertEquals(List.of(), other.lock("a").contenders());
  }

  @Test
  void revokingTheLeaseOfAReleasedLockTakesNoOtherLockAway() {
    HeldLock released = acquire("a");
    long seen = other.lock("a").contenders().getFirst().leaseId();
    released.close();
    try (HeldLock held = acquire("b")) {
      other.leases().revoke(seen);
      assertTrue(holds(held));
    }
  }

  @Test
  void deletingTheKeyOfAnEarlierHolderTakesNoLockAway() {
    HeldLock earlier = acquire("a");
    ByteSequence key = earlier.key();
    earlier.close();
    try (HeldLock later = acquire("a")) {
      other.delete(key);
      assertTrue(holds(later));
    }
  }

  @Test
  void anEarlierHolderHasNoPowerOverTheNextLockOfItsLease() {
    HeldLock earlier = acquire("a");
    earlier.close();
    try (HeldLock later = acquire("a")) {
      earlier.close();
      earlier.lease().close();
      assertEquals(Optional.empty(), client.leases().revoke(earlier.lease().id()));

      assertEquals(earlier.key(), later.key());
      assertTrue(later.token() > earlier.token());
      assertTrue(earlier.lost().isCancelled());
      assertFalse(earlier.isHeld());
      assertFalse(earlier.lease().isAlive());
      assertFalse(holds(earlier));
      assertTrue(later.isHeld());
      assertTrue(holds(later));
    }
  }

  private boolean holds(HeldLock lock) {
    return other.txn(Transaction.when(lock.stillHeld()).then(Operation.put("k", "v"))).succeeded();
  }

  @Test
  void locksOfOneClientExcludeEachOther() {
    acquire("a").close();
    try (HeldLock held = acquire("a")) {
      assertEquals(Optional.empty(), client.lock("a").timeToLive(HOUR).tryAcquire(Duration.ZERO));
      assertTrue(holds(held));
    }
  }

  @Test
  void aLockGetsOnlyALeaseWithItsTimeToLive() {
    acquire("a").close();
    try (HeldLock held = client.lock("a").timeToLive(HOUR.dividedBy(2)).acquire()) {
      assertEquals(HOUR.dividedBy(2), held.lease().timeToLive());
    }
  }

  @Test
  void attachedKeysEndWithTheLock() {
    acquire("a").close();
    try (HeldLock held = acquire("a")) {
      client.put(ByteSequence.utf8("k"), ByteSequence.EMPTY, held.lease().id());
    }
    assertEquals(Optional.empty(), client.get("k"));
    assertEquals(List.of(), leases());
  }

  @Test
  void keysThatAnotherClientHasAttachedEndWithTheLock() {
    HeldLock held = acquire("a");
    long lease = other.lock("a").contenders().getFirst().leaseId();
    other.put(ByteSequence.utf8("a/k"), ByteSequence.EMPTY, lease);

    held.close();
    assertEquals(Optional.empty(), client.get("a/k"));
    assertEquals(List.of(), leases());
  }

  @Test
  void aLeaderKeepsNoLease() {
    client.election("a").timeToLive(HOUR).campaign("me").close();
    assertEquals(List.of(), leases());
  }

  @Test
  void aSpareLeaseThatIsGoneIsReplacedAndNoLoss() {
    acquire("a").close();
    long gone = leases().getFirst();
    other.leases().revoke(gone);
    try (HeldLock held = acquire("a")) {
      assertNotEquals(gone, held.lease().id());
    }
    assertEquals(List.of(), client.recentLosses());
  }

  @ParameterizedTest
  @ValueSource(strings = {"Lock", "Unlock"})
  void aLeaseEndsIfARequestWithItMayStillArrive(String method) {
    unanswered.add(method);
    acquire("a").close();
    assertEquals(List.of(), leases());
  }

  @Test
  void aLeaseEndsUnlessTheServerAllowsItsReuse() {
    isServerOld = true;
    acquire("a").close();
    assertEquals(List.of("Grant", "Lock", "Revoke"), methods);
  }

  @Test
  void theLeasesAreFewAndEndWithTheClient() {
    IntStream.range(0, SpareLeases.SPARES_MAX + 3)
        .mapToObj(i -> acquire("lock" + i))
        .toList()
        .forEach(HeldLock::close);
    Polling.await(() -> leases().size() == SpareLeases.SPARES_MAX, "the surplus is revoked");

    client.close();
    Polling.await(() -> leases().isEmpty(), "all are revoked");
  }

  @Test
  void aSpareLeaseServesAgainOnceItIsRenewed() {
    SpareLeases spares = CallStreamsTest.coreOf(client).spareLeases();
    LeaseState state = other.leases().grant(HOUR);
    spares.add(NAME, LeaseTimes.of(state, System.nanoTime() - HOUR.toNanos() / 2));

    Polling.await(() -> spares.take(NAME, HOUR) != null, "the lease is renewed");
    assertEquals(List.of("KeepAlive"), methods);
  }

  @Test
  void anOldLeaseIsRevoked() {
    SpareLeases spares = CallStreamsTest.coreOf(client).spareLeases();
    LeaseState state = other.leases().grant(HOUR);
    long now = System.nanoTime();
    spares.add(
        NAME,
        LeaseTimes.of(state, now - SpareLeases.LIVES_MAX * HOUR.toNanos()).renewed(state, now));

    assertNull(spares.take(NAME, HOUR));
    Polling.await(() -> leases().isEmpty(), "the lease is revoked");
  }

  /** Notes calls, loses responses, and removes what a server before 1.3.0 does not send. */
  private final class Network implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      String name = method.getFullMethodName().replaceFirst(".*\\.(Lock|Lease)/", "");
      if (!name.contains("/")) {
        methods.add(name);
      }
      boolean isLost = unanswered.remove(name);
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(changing(listener, method, isLost), headers);
        }
      };
    }

    private <R> ClientCall.Listener<R> changing(
        ClientCall.Listener<R> listener, MethodDescriptor<?, R> method, boolean isLost) {
      return new SimpleForwardingClientCallListener<>(listener) {
        @Override
        public void onMessage(R message) {
          if (isServerOld && message instanceof LockResponse response) {
            var old = response.toBuilder().clearLeaseReusable().build();
            super.onMessage(method.parseResponse(old.toByteString().newInput()));
          } else if (!isLost) {
            super.onMessage(message);
          }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
          super.onClose(isLost ? Status.UNAVAILABLE : status, isLost ? new Metadata() : trailers);
        }
      };
    }
  }
}
