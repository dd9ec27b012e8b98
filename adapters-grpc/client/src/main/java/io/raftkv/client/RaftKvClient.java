package io.raftkv.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A client of a RaftKV cluster or of a single server. Thread-safe: an application creates one
 * client and shares it. The methods of this class block until a server answers; {@link #async}
 * offers the same operations as futures.
 *
 * <pre>{@code
 * try (RaftKvClient client = RaftKvClient.connect("n1:9090", "n2:9090", "n3:9090")) {
 *   client.put("greeting", "hello");
 *   String text = client.get("greeting").map(Entry::utf8).orElse("nobody there");
 * }
 * }</pre>
 *
 * <p>If an endpoint is unreachable or cannot serve, the client asks another one. It retries what is
 * safe to retry, within the deadline of the call. A write is applied once, however often it is
 * sent. The client never reports a write as failed if the write may have been applied: see {@link
 * RaftKvException#outcome}.
 */
public final class RaftKvClient implements BlockingKv, AutoCloseable {
  private final ClientCore core;
  private final AsyncKv async;

  RaftKvClient(ClientSettings settings) {
    this.core = new ClientCore(settings);
    this.async = new AsyncKv(core, settings.deadline());
  }

  /** Returns a new builder with the default settings. */
  public static RaftKvClientBuilder builder() {
    return new RaftKvClientBuilder();
  }

  /**
   * Creates a client with the default settings: no credentials and no TLS.
   *
   * @param endpoints the servers, {@code host:port} each
   * @throws IllegalArgumentException if there is no endpoint, or one is not {@code host:port}
   */
  public static RaftKvClient connect(String... endpoints) {
    return builder().endpoints(endpoints).build();
  }

  @Override
  public AsyncKv async() {
    return async;
  }

  /** Returns the lock with this name. No server is asked before the lock is used. */
  public Lock lock(String name) {
    return Lock.named(core, async.deadline(), name);
  }

  /** Returns the election with this name. It is the lock with the same name. */
  public LeaderElection election(String name) {
    return new LeaderElection(core, async.deadline(), lock(name));
  }

  /**
   * Returns a copy of the keys with a prefix, which follows their changes until it is closed.
   *
   * @param decoder converts a value, such as {@code ByteSequence::utf8}. The client's executor runs
   *     it
   */
  public <T> LocalCopy<T> copyOf(String prefix, Decoder<T> decoder) {
    return LocalCopy.open(core, prefix, decoder);
  }

  /** Works as {@link #register(String, String, String, Duration)}, with 15 seconds to live. */
  public Registration register(String prefix, String id, String value) {
    return register(prefix, id, value, Lock.TIME_TO_LIVE);
  }

  /**
   * Keeps the key {@code prefix + id} for as long as this instance lives, and follows the other
   * keys with the prefix. Does not block.
   *
   * @param timeToLive the time after which the key of a dead instance goes
   * @throws IllegalArgumentException if the id is empty, or the time is not positive
   */
  public Registration register(String prefix, String id, String value, Duration timeToLive) {
    return new Registration(core, async, prefix, id, value, timeToLive).start();
  }

  /** Returns the counter with this key. No server is asked before the counter is used. */
  public Counter counter(String key) {
    return new Counter(async, ByteSequence.utf8(key));
  }

  /**
   * Watches keys. The client's executor runs the listener.
   *
   * @return the watch, at once; {@link WatchHandle#opened} completes when the watch has begun
   */
  public WatchHandle watch(WatchQuery query, WatchListener listener) {
    Executor given = core.settings().executor();
    return given != null
        ? watch(query, listener, given)
        : WatchSession.start(core, query, SignalSink.of(listener, core.threads().callbacks()));
  }

  /** Watches keys. The given executor runs the listener, one call at a time. */
  public WatchHandle watch(WatchQuery query, WatchListener listener, Executor executor) {
    return WatchSession.start(core, query, SignalSink.of(listener, executor, core.threads()));
  }

  /**
   * Watches keys for a caller that takes the signals one by one. The client reads the next signal
   * only when the caller has taken the one before.
   */
  public WatchCursor watch(WatchQuery query) {
    return WatchCursor.open(core, query);
  }

  /**
   * Returns a sentence for each failure of a lease, lock, watch or recipe in the last ten minutes.
   * The newest comes first, and there are ten at most. For health checks.
   */
  public List<String> recentLosses() {
    return core.losses().recent();
  }

  /**
   * Closes the client: releases its locks, ends its recipes and watches, fails the calls under way
   * with {@code client_closed}, and closes its connections and threads. Blocks for five seconds at
   * most, and usually much less. Closing a closed client does nothing.
   */
  @Override
  public void close() {
    core.close();
  }
}
