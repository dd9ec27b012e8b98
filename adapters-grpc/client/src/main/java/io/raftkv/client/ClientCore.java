package io.raftkv.client;

import io.grpc.Metadata;
import io.raftkv.protocol.v1.RequestId;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state that all calls of a client share: settings, threads, endpoints and login. Thread-safe.
 */
final class ClientCore {
  private static final int WAITING_WRITES_MAX = 10_000;
  private static final long CLOSE_SECONDS_MAX = 5;
  private static final Duration RECOVERY_PERIOD = Duration.ofSeconds(2);

  /** The time for which the closing waits for the revocations of leases. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

  private static final Set<String> UNEXPLAINED =
      Set.of(RaftKvException.DEADLINE_EXCEEDED, "no_leader", "recovering", "timeout");

  /** A call or a watch that ends when the client is closed. */
  interface Pending {
    /** Ends the call or watch. Runs on any thread, and does not throw. */
    void clientClosed();

    /** Ends the call if it is long past its deadline. Runs on the timer, and does not block. */
    default void endIfOverdue(long nowNanos) {}
  }

  private final ClientSettings settings;
  private final ClientThreads threads;
  private final Endpoints endpoints;
  private final LeaseRenewals renewals = new LeaseRenewals(this);

  private final SpareLeases spareLeases = new SpareLeases(this);
  private final LockLeases lockLeases = new LockLeases();
  private final Losses losses;
  private final Router router = new Router(this);
  private final LeaderRoute leader = new LeaderRoute(this);
  private final OwnWrites ownWrites = new OwnWrites();
  private final NearestEndpoint nearest = new NearestEndpoint(this);
  private final WriteWindow window = new WriteWindow(WAITING_WRITES_MAX);
  private final String clientId;
  private final @Nullable LoginSession login;
  private final Set<Pending> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  ClientCore(ClientSettings settings) {
    this.settings = settings;
    this.threads =
        new ClientThreads(
            "raftkv-" + settings.name(), settings.executor(), !settings.interceptors().isEmpty());
    this.losses = new Losses(threads);
    CredentialSource.Login given = settings.credentials().login();
    this.login = given == null ? null : new LoginSession(this, given);
    this.clientId = settings.name() + "-" + UUID.randomUUID().toString().replace("-", "");
    try {
      this.endpoints = new Endpoints(Channels.open(settings, threads));
    } catch (IllegalArgumentException refused) {
      threads.end();
      throw refused;
    }
    var unused = threads.every(RECOVERY_PERIOD, () -> recover(System.nanoTime()));
  }

  /**
   * Makes up for tasks that an {@link OutOfMemoryError} has ended. Otherwise their callers would
   * wait for ever, and one lost write would keep all later ones out of the window.
   */
  void recover(long nowNanos) {
    try {
      pending.forEach(call -> call.endIfOverdue(nowNanos));
      renewals.send();

    } catch (OutOfMemoryError stillFull) {
      return; // an error would end the repetition
    }
  }

  ClientSettings settings() {
    return settings;
  }

  ClientThreads threads() {
    return threads;
  }

  Endpoints endpoints() {
    return endpoints;
  }

  Losses losses() {
    return losses;
  }

  Router router() {
    return router;
  }

  LeaderRoute leader() {
    return leader;
  }

  OwnWrites ownWrites() {
    return ownWrites;
  }

  NearestEndpoint nearest() {
    return nearest;
  }

  LeaseRenewals renewals() {
    return renewals;
  }

  SpareLeases spareLeases() {
    return spareLeases;
  }

  LockLeases lockLeases() {
    return lockLeases;
  }

  WriteWindow window() {
    return window;
  }

  /**
   * Returns the headers of a call. The future fails with an {@link IllegalStateException} if the
   * credentials are unusable, or with the error of the login.
   */
  CompletableFuture<Metadata> headers() {
    CredentialSource credentials = settings.credentials();
    LoginSession session = login;
    if (session != null) {
      return session.token().thenApply(token -> CredentialSource.token(token).headers());
    }
    return credentials.isSupplied()
        ? CompletableFuture.supplyAsync(credentials::headers, threads::executeBlocking)
        : CompletableFuture.completedFuture(credentials.headers());
  }

  /** Returns whether the client logs in with a name and a password. */
  boolean isLogin() {
    return login != null;
  }

  /**
   * Drops the token in the headers, because a server has rejected it. Returns whether the client
   * can get another token.
   */
  boolean dropToken(Metadata headers) {
    LoginSession session = login;
    if (session == null) {
      return false;
    }
    session.dropToken(CredentialSource.tokenIn(headers));
    return true;
  }

  /** Returns the text of a failure, with what the member in this process knows of its cause. */
  String explained(String code, String why) {
    String cause = UNEXPLAINED.contains(code) ? settings.localTrouble().get() : "";
    return cause.isEmpty() ? why : why + "; the member is not ready: " + cause;
  }

  RequestId requestId(long sequence) {
    return RequestId.newBuilder().setClient(clientId).setSequence(sequence).build();
  }

  /**
   * Registers a call or watch, which then ends with the client. Returns false if the client is
   * closed.
   */
  boolean register(Pending call) {
    pending.add(call);
    if (closed) {
      pending.remove(call);
      return false;
    }
    return true;
  }

  void unregister(Pending call) {
    pending.remove(call);
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns whether the application has begun to close the client. Calls may still work. */
  boolean isClosing() {
    return lockLeases.isClosed();
  }

  /**
   * Releases all locks, and ends all calls, watches, connections and threads. Blocks for five
   * seconds at most.
   */
  void close() {
    if (closed) {
      return;
    }
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX);
    AsyncLeases leases = new AsyncLeases(this, RELEASE_TIMEOUT);
    CompletableFuture<?>[] revocations =
        Stream.concat(lockLeases.close().stream(), spareLeases.close().stream())
            .map(id -> ClientFuture.own(leases.revoke(id)))
            .toArray(CompletableFuture<?>[]::new);
    Blocking.awaitEnd(CompletableFuture.allOf(revocations), RELEASE_TIMEOUT);
    closed = true;
    pending.forEach(Pending::clientClosed);
    router.close();
    leader.close();
    endpoints.all().forEach(Endpoint::close);
    try {
      for (Endpoint endpoint : endpoints.all()) {
        endpoint.awaitClosed(deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the connections close by themselves
    }
    threads.end();
  }
}
