package io.raftkv.client;

import com.google.protobuf.MessageLite;
import io.raftkv.protocol.v1.Consistency;
import io.raftkv.protocol.v1.DeleteResponse;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GetResponse;
import io.raftkv.protocol.v1.LockResponse;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.PutResponse;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import io.raftkv.protocol.v1.RevokeLeaseResponse;
import io.raftkv.protocol.v1.SetTtlResponse;
import io.raftkv.protocol.v1.TxnResponse;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets stale reads see the client's writes. A node takes care of the writes that it has
 * acknowledged itself, but knows nothing of those that went straight to the leader. So a stale read
 * that is older than these is repeated as a linearizable one. Thread-safe.
 */
final class OwnWrites {
  /**
   * The newest revision that the leader has acknowledged, and no read has shown yet; 0 for none.
   */
  private final AtomicLong unseen = new AtomicLong();

  void acknowledgedByLeader(Object response) {
    unseen.accumulateAndGet(revisionOf(response), Math::max);
  }

  /** Returns the revision that the response to a request must have; 0 if any will do. */
  long requiredFor(MessageLite request) {
    boolean isStale =
        (request instanceof GetRequest get && get.getConsistency() == Consistency.CONSISTENCY_STALE)
            || (request instanceof RangeRequest range
                && range.getConsistency() == Consistency.CONSISTENCY_STALE);
    return isStale ? unseen.get() : 0;
  }

  /** Notes that the client's endpoint has reached the revision. */
  void seen(long revision) {
    unseen.compareAndSet(revision, 0);
  }

  /** Returns a stale read as a linearizable one. */
  static MessageLite linearizable(MessageLite read) {
    return read instanceof GetRequest get
        ? get.toBuilder().clearConsistency().build()
        : ((RangeRequest) read).toBuilder().clearConsistency().build();
  }

  /** Returns the store's revision in a response; 0 if it has none. */
  static long revisionOf(Object response) {
    if (response instanceof PutResponse put) {
      return put.getRevision();
    } else if (response instanceof GetResponse get) {
      return get.getRevision();
    } else if (response instanceof RangeResponse range) {
      return range.getRevision();
    } else if (response instanceof TxnResponse txn) {
      return txn.getRevision();
    } else if (response instanceof OrderedTxnResponse txn) {
      return txn.getRevision();
    } else if (response instanceof DeleteResponse delete) {
      return delete.getRevision();
    } else if (response instanceof SetTtlResponse set) {
      return set.getRevision();
    } else if (response instanceof RevokeLeaseResponse revoke) {
      return revoke.getRevision();
    }
    return response instanceof LockResponse lock ? lock.getHolder().getRevision() : 0;
  }
}
