package io.raftkv.adapters.grpc.etcd.lease;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks for clients of etcd, which expect that a holder's repeated request writes nothing.
 *
 * <p>A repeated request usually writes the key again. Otherwise an earlier request that is
 * cancelled late could remove the key of a holder. That cannot happen once a request has succeeded,
 * so this node remembers its latest successes. Thread-safe.
 */
final class LockRequests {
  /** The time to live of a lock whose client has no lease. Nobody renews it. */
  private static final Duration WITHOUT_LEASE = Duration.ofSeconds(60);

  private static final int REMEMBERED_MAX = 1_024;
  private static final int KEY_BYTES_MAX = 1_024;

  private record Holder(@Nullable Key root, Key key) {}

  private final LinkedHashMap<Holder, Long> tokens = new LinkedHashMap<>(); // guarded by this

  private final int maxRequestBytes;

  LockRequests(int maxRequestBytes) {
    this.maxRequestBytes = maxRequestBytes;
  }

  /** Refuses a contender whose key and value are too large for a put. */
  void checkSize(ByteString name, long lease, int valueBytes) {
    int keyBytes = name.size() + Locks.keySuffixBytes(lease);
    if (keyBytes > Key.MAX_BYTES || keyBytes + valueBytes > maxRequestBytes) {
      throw new EtcdException(EtcdErrors.TOO_LARGE);
    }
  }

  /** Waits until the contender is first. It leaves the queue if the client goes before that. */
  CompletableFuture<Locks.Contender> acquire(
      Admission.Granted caller, ByteString name, long lease, Value value) {
    checkSize(name, lease, value.size());
    boolean mayWrite = caller.denial(Action.WRITE_KEYS, ResponseHeaders.queue(name)) == null;
    Context call = Context.current();
    Locks.Request request =
        new Locks.Request(
            EtcdMessages.key(name), lease, WITHOUT_LEASE, value, Locks.UNLIMITED, false);
    Key key =
        EtcdMessages.key(name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16))));
    Long token = token(caller, key);
    if (token == null || !mayWrite) {
      return join(call, caller, request);
    }
    return caller
        .locks()
        .show(request.name())
        .thenCompose(
            reply -> {
              Locks.Contender first =
                  reply instanceof LockReply.Done<Locks.Queue>(var queue) ? queue.first() : null;
              return first != null
                      && first.key().equals(key)
                      && first.token() == token
                      && first.value().compareTo(value) == 0
                  ? CompletableFuture.completedFuture(first)
                  : join(call, caller, request);
            });
  }

  private CompletableFuture<Locks.Contender> join(
      Context call, Admission.Granted caller, Locks.Request request) {
    return EtcdResponder.untilCancelled(call, caller.locks().acquire(request))
        .thenApply(
            reply -> {
              Locks.Contender first =
                  EtcdLockService.done(reply, EtcdErrors.LEASE_NOT_FOUND).contender();
              // A later cancellation no longer reaches the request.
              if (!call.isCancelled() && first.key().size() <= KEY_BYTES_MAX) {
                remember(caller, first);
              }
              return first;
            });
  }

  private synchronized @Nullable Long token(Admission.Granted caller, Key key) {
    return tokens.get(new Holder(caller.caller().root(), key));
  }

  private synchronized void remember(Admission.Granted caller, Locks.Contender first) {
    tokens.putLast(new Holder(caller.caller().root(), first.key()), first.token());
    if (tokens.size() > REMEMBERED_MAX) {
      tokens.pollFirstEntry();
    }
  }

  /** Forgets a holder, which saves its next request a read. */
  synchronized void forget(Admission.Granted caller, Key key) {
    tokens.remove(new Holder(caller.caller().root(), key));
  }
}
