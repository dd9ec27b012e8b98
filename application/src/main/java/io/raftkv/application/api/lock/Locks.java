package io.raftkv.application.api.lock;

import io.raftkv.application.api.kv.Leases;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Locks and elections. Both are a queue of contenders for a name: the first contender holds the
 * lock, or leads, until it leaves the queue or its lease ends.
 *
 * <p>A contender is the key {@code NAME/LEASE} with the lease's id in lower-case hexadecimal digits
 * and attached to that lease, as in etcd. A negative id has a minus sign. The key with the lowest
 * creation revision is first. This revision is the contender's fencing token: each holder has a
 * greater one than all holders before.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread.
 */
public interface Locks {
  /** The most bytes that a slash and a positive lease add to the name in a contender's key. */
  int KEY_SUFFIX_BYTES = 17;

  /** The wait of a caller who waits until the request is cancelled. */
  Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  /** The token of a caller who means whichever contender has the lease now. */
  long ANY_TOKEN = 0;

  /** Works as {@link #KEY_SUFFIX_BYTES}, for a lease that may have a minus sign. */
  static int keySuffixBytes(long lease) {
    return lease < 0 ? KEY_SUFFIX_BYTES + 1 : KEY_SUFFIX_BYTES;
  }

  /** Returns the key of a contender. */
  static Key key(Key name, long lease) {
    byte[] suffix = ("/" + Long.toString(lease, 16)).getBytes(StandardCharsets.US_ASCII);
    byte[] start = name.toByteArray();
    return Key.wrap(
        ByteBuffer.allocate(start.length + suffix.length).put(start).put(suffix).array());
  }

  /**
   * Joins the queue and waits until the contender is first. A later request with the same lease
   * continues the wait of an earlier one, also at another node.
   *
   * <p>Cancelling the request removes the contender, even if it has become first meanwhile. Call it
   * if the client cannot be told the result. It does nothing if a later request has the same lease.
   *
   * <p>If this node refuses to continue, a contender with a lease of the caller keeps its place.
   * The caller can continue at another node.
   */
  Pending<Acquired> acquire(Request request);

  /**
   * Removes the contender with this lease. The lease stays.
   *
   * @param token the contender's token, or {@link #ANY_TOKEN}. A lease can contend several times,
   *     and only the token keeps a late request from removing a later contender
   * @return whether there was such a contender
   */
  CompletableFuture<LockReply<Boolean>> release(Key name, long lease, long token);

  /** Returns the queue. */
  CompletableFuture<LockReply<Queue>> show(Key name);

  /**
   * Returns a page of the locks that have contenders, in the order of their keys. The work for a
   * page is bounded, so a page can be short or empty although more locks follow.
   *
   * @param prefix the beginning of the names
   * @param after the {@link Listing#next} of the previous page; null for the first page
   * @param limit the greatest number of locks, at least 1
   */
  CompletableFuture<LockReply<Listing>> list(byte[] prefix, @Nullable Key after, int limit);

  /**
   * Waits until another contender is first, the first one has another value, or nobody is left. If
   * the wait ends before that, the result is the unchanged queue.
   *
   * @param seen the {@link Contender#revision} of the first contender that the caller knows; 0 if
   *     it knows that there was none
   */
  Pending<Queue> awaitChange(Key name, long seen, Duration wait);

  /**
   * Changes the value of the first contender, which must have this lease.
   *
   * @param token the token that the contender must have, or {@link #ANY_TOKEN}
   */
  CompletableFuture<LockReply<Contender>> proclaim(Key name, long lease, long token, Value value);

  /**
   * A request for a lock.
   *
   * @param lease the contender's lease, which the caller keeps alive; {@link Leases#ANY_ID} grants
   *     a new one. The store renews that lease until the reply, and revokes it if the request fails
   * @param timeToLive the time to live of a new lease
   * @param value the value of the contender's key, for whoever looks at the queue
   * @param waitTimeout how long to wait at most for earlier contenders; zero does not wait
   * @param keepsPlace whether the contender stays in the queue if the wait ends or is cancelled, so
   *     that the caller can continue it. Then only {@link #release} and the end of the lease remove
   *     the contender. Has no effect on a new lease
   */
  record Request(
      Key name,
      long lease,
      Duration timeToLive,
      Value value,
      Duration waitTimeout,
      boolean keepsPlace) {}

  /**
   * A contender for a name.
   *
   * @param token the revision that created the key, which is the fencing token
   * @param revision the revision of the key's last write
   */
  record Contender(Key key, long lease, long token, long revision, Value value) {}

  /**
   * A lock that was acquired, or an election that was won.
   *
   * @param lease the lease that the request was granted; null if the caller brought its own
   */
  record Acquired(Contender contender, Leases.@Nullable Held lease) {}

  /**
   * The contenders for a name, by ascending token.
   *
   * @param revision the revision of the store at which the queue was read
   */
  record Queue(long revision, List<Contender> contenders) {
    public Queue {
      contenders = List.copyOf(contenders);
    }

    /** Returns the contender that holds the lock, or leads; null if there is none. */
    public @Nullable Contender first() {
      return contenders.isEmpty() ? null : contenders.getFirst();
    }
  }

  /** A lock with its contenders. */
  record NamedQueue(Key name, Queue queue) {}

  /**
   * A page of locks.
   *
   * @param next the key after which the next page begins; null if this page is the last
   */
  record Listing(List<NamedQueue> locks, @Nullable Key next) {
    public Listing {
      locks = List.copyOf(locks);
    }
  }

  /**
   * A request that may wait.
   *
   * @param <T> the result of the request
   */
  interface Pending<T> {
    /** Returns the reply. */
    CompletableFuture<LockReply<T>> reply();

    /**
     * Ends the request, because its caller no longer waits for the reply. A reply that is still
     * missing becomes {@link LockReply.Lost}.
     */
    void cancel();

    /**
     * Returns whether the outcome of every write of this request is known. Otherwise a write may
     * still come after the release, and create the contender again. Valid after the reply.
     */
    default boolean isSettled() {
      return false;
    }
  }
}
