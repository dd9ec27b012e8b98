package io.raftkv.client;

import com.google.protobuf.MessageLite;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.OrderedTxnRequest;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.UnlockRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Routes small writes and locks to the leader of a store without shards. A follower names the
 * leader when it answers such a call. Any node serves any call, so no call waits for the route, and
 * an outdated one costs only a hop. Thread-safe.
 */
final class LeaderRoute {
  private static final Set<Class<?>> ROUTED =
      Set.of(
          PutRequest.class,
          DeleteRequest.class,
          SetTtlRequest.class,
          TxnRequest.class,
          OrderedTxnRequest.class,
          GrantLeaseRequest.class,
          RevokeLeaseRequest.class,
          LockRequest.class,
          UnlockRequest.class);

  /** A leader may hang. After this time, the client's own endpoints probably know the next one. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** A larger request could need that time for its way. */
  private static final int REQUEST_BYTES_MAX = 64 << 10;

  private final ClientCore core;
  private final ReentrantLock lock = new ReentrantLock(); // guards changes of the field below
  private volatile @Nullable Known leader;

  private record Known(LeaderHint hint, @Nullable DirectNode node) {}

  LeaderRoute(ClientCore core) {
    this.core = core;
  }

  /** Returns whether a follower's response to this request names the leader. */
  static boolean isRouted(Object request) {
    return ROUTED.contains(request.getClass());
  }

  /** Returns the leader for a request; null if the client's own endpoints are as good. */
  @Nullable Endpoint pick(MessageLite request) {
    Known known = leader;
    DirectNode node = known == null ? null : known.node();
    return node != null
            && isRouted(request)
            && request.getSerializedSize() <= REQUEST_BYTES_MAX
            && node.isUsable(core.threads()::execute)
        ? node.endpoint
        : null;
  }

  /** Returns the time that the leader gets, which leaves half of the call's time for a retry. */
  static long nanosFor(MessageLite request, long nanosLeft) {
    long waitNanos =
        request instanceof LockRequest waiting
            ? Duration.ofMillis(waiting.getWaitMillis()).toNanos()
            : 0;
    return waitNanos + Math.min(PATIENCE.toNanos(), (nanosLeft - waitNanos) / 2);
  }

  /** Follows what an endpoint has said when it answered a routed request. */
  void answered(Endpoint endpoint) {
    ClientSettings settings = core.settings();
    if (!settings.directRouting() || settings.retry().maxAttempts() == 1) {
      return; // without a retry, no call could fall back
    }
    Known known = leader;
    LeaderHint hint = endpoint.leaderHint();
    boolean stillLeads = hint == null && endpoint.isDirect() && endpoint.tag() == null;
    if (!stillLeads && !Objects.equals(hint, known == null ? null : known.hint())) {
      replace(known, hint);
    }
  }

  @SuppressWarnings("ReferenceEquality") // another response may have come first
  private void replace(@Nullable Known old, @Nullable LeaderHint hint) {
    lock.lock();
    try {
      if (leader == old && !core.isClosed()) {
        leader =
            hint == null ? null : new Known(hint, DirectNode.at(core, hint.address(), hint.tag()));
        if (old != null && old.node() != null) {
          old.node().retire();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Avoids the leader for a while after a failure that another node may not have. */
  void failed(Endpoint endpoint, AttemptFailure failure) {
    Known known = leader;
    if (known != null && known.node() != null) {
      known.node().failed(endpoint, failure);
    }
  }

  void close() {
    lock.lock();
    try {
      Known known = leader;
      if (known != null && known.node() != null) {
        known.node().endpoint.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
