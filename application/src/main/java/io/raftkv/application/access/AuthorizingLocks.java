package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.lock.KeyLocks;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks as one caller may use them. The caller needs access to the whole queue: whoever saw
 * only a part of the contenders could take itself for the first one. So each result is authorized
 * again if the auth state has changed meanwhile.
 */
final class AuthorizingLocks implements Locks {
  private final Locks locks;
  private final Caller caller;
  private final UserAuth access;

  /**
   * Creates the view of a caller.
   *
   * @param locks the locks in the caller's view of the store
   */
  AuthorizingLocks(Locks locks, Caller caller, UserAuth access) {
    this.locks = locks;
    this.caller = caller;
    this.access = access;
  }

  /** Returns why the caller may not do this with the queue, which it must also be able to read. */
  private @Nullable Denial denial(Caller who, Action action, Key name) {
    if (decide(who, action, name) instanceof Decision.Denied(Denial why)) {
      access.audit().denied(caller, Auditor.word(action), name.utf8(), why);
      return why;
    }
    return null;
  }

  private static Decision decide(Caller who, Action action, Key name) {
    KeyRange queue = Namespace.of(who.root()).toStore(KeyLocks.range(name));
    return KeyAccess.decide(
        who.rights(), Stream.of(new KeyAccess(action, queue), KeyAccess.toRead(queue)));
  }

  /** Authorizes the caller again if the auth state has changed. */
  private @Nullable Denial laterDenial(Action action, Key name) {
    if (access.callers().isCurrent(caller)) {
      return null;
    }
    return switch (access.callers().refreshed(caller)) {
      case CallerRevalidator.Refreshed.Rejected(Denial gone) -> gone;
      case CallerRevalidator.Refreshed.Valid(Caller now) -> denial(now, action, name);
    };
  }

  private static <T> LockReply<T> denied(Denial why) {
    return new LockReply.Failed<>(new WriteReply.Denied(why));
  }

  @Override
  public Pending<Acquired> acquire(Request request) {
    return begin(
        Action.WRITE_KEYS,
        request.name(),
        request.value(),
        request.waitTimeout(),
        () -> locks.acquire(request));
  }

  /**
   * Begins a request that may wait. It counts against the caller's root meanwhile, because many
   * requests can share one key, while each holds a value of its own.
   */
  private <T> Pending<T> begin(
      Action action, Key name, Value value, Duration wait, Supplier<Pending<T>> request) {
    Denial why = denial(caller, action, name);
    if (why != null) {
      return new NotAdmitted<>(denied(why));
    }
    Key root = caller.root();
    if (root == null || !wait.isPositive()) {
      return new Reauthorized<>(request.get(), action, name, () -> {});
    }
    long bytes = (long) name.size() + value.size();
    Refusal refusal = access.tenants().beginWatch(root, bytes);
    if (refusal != null) {
      return new NotAdmitted<>(new LockReply.Failed<>(new WriteReply.Refused(refusal)));
    }
    Runnable end = () -> access.tenants().endWatch(root, bytes);
    try {
      return new Reauthorized<>(request.get(), action, name, end);
    } catch (RuntimeException error) {
      end.run();
      throw error;
    }
  }

  @Override
  public CompletableFuture<LockReply<Boolean>> release(Key name, long lease, long token) {
    return locks.release(name, lease, token); // concerns one key, which the store authorizes
  }

  @Override
  public CompletableFuture<LockReply<Queue>> show(Key name) {
    return awaitChange(name, -1, Duration.ZERO).reply();
  }

  @Override
  public CompletableFuture<LockReply<Listing>> list(byte[] prefix, @Nullable Key after, int limit) {
    return locks
        .list(prefix, after, limit)
        .thenApply(
            reply -> reply instanceof LockReply.Done<Listing>(var page) ? visible(page) : reply);
  }

  /** Keeps the queues that the caller could read in full before the search, and still can. */
  private LockReply<Listing> visible(Listing page) {
    Listing before = readable(caller, page);
    if (access.callers().isCurrent(caller)) {
      return new LockReply.Done<>(before);
    }
    return switch (access.callers().refreshed(caller)) {
      case CallerRevalidator.Refreshed.Rejected(Denial gone) -> denied(gone);
      case CallerRevalidator.Refreshed.Valid(Caller now) ->
          new LockReply.Done<>(readable(now, before));
    };
  }

  private static Listing readable(Caller who, Listing page) {
    return new Listing(
        page.locks().stream()
            .filter(
                lock -> !(decide(who, Action.READ_KEYS, lock.name()) instanceof Decision.Denied))
            .toList(),
        page.next());
  }

  @Override
  public Pending<Queue> awaitChange(Key name, long seen, Duration wait) {
    return begin(
        Action.READ_KEYS, name, Value.EMPTY, wait, () -> locks.awaitChange(name, seen, wait));
  }

  @Override
  public CompletableFuture<LockReply<Contender>> proclaim(
      Key name, long lease, long token, Value value) {
    Denial why = denial(caller, Action.WRITE_KEYS, name);
    return why == null
        ? locks.proclaim(name, lease, token, value)
        : CompletableFuture.completedFuture(denied(why));
  }

  /** A request that was denied or refused. */
  private record NotAdmitted<T>(CompletableFuture<LockReply<T>> reply) implements Pending<T> {
    NotAdmitted(LockReply<T> reply) {
      this(CompletableFuture.completedFuture(reply));
    }

    @Override
    public void cancel() {}
  }

  /** A request whose result is authorized again. */
  private final class Reauthorized<T> implements Pending<T> {
    private final Pending<T> request;
    private final CompletableFuture<LockReply<T>> reply;

    Reauthorized(Pending<T> request, Action action, Key name, Runnable end) {
      this.request = request;
      this.reply =
          request
              .reply()
              .whenComplete((_, _) -> end.run())
              .thenApply(
                  result -> {
                    Denial why =
                        result instanceof LockReply.Done ? laterDenial(action, name) : null;
                    if (why == null) {
                      return result;
                    }
                    request.cancel();
                    return denied(why);
                  });
    }

    @Override
    public CompletableFuture<LockReply<T>> reply() {
      return reply;
    }

    @Override
    public void cancel() {
      request.cancel();
    }

    @Override
    public boolean isSettled() {
      return request.isSettled();
    }
  }
}
