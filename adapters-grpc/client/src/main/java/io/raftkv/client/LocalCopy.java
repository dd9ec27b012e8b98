package io.raftkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the keys with a prefix, which follows their changes through outages and compactions.
 * Reading it asks no server, so it may be a moment behind the store. Thread-safe.
 *
 * <p>A <em>name</em> is a key without the prefix. If the decoder throws or returns null, the name
 * keeps its last good value, and is among the {@link #errors} until its next write.
 */
public final class LocalCopy<T> implements AutoCloseable {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /**
   * The silence after which the copy may have missed changes. The watch then looks for another
   * node.
   */
  private static final Duration SILENCE_MAX = PROGRESS_INTERVAL.multipliedBy(3);

  private final ClientCore core;
  private final String prefix;
  private final Decoder<T> decoder;
  private final ClientFuture<@Nullable Void> ready;
  private final ClientCore.Pending pending = this::close;
  private volatile long caughtUpAt = System.nanoTime();

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final Map<String, T> values = new HashMap<>();
  private final Map<String, Throwable> errors = new HashMap<>();
  private final List<CopySubscription<T>> subscriptions = new ArrayList<>();
  private @Nullable SortedMap<String, T> snapshot; // null after a change
  private @Nullable WatchHandle watch;
  private boolean isWhole;

  private boolean isClosed;

  /** The value of a name, or why it has none. Both are null if the key is gone. */
  private record Decoded<T>(@Nullable T value, @Nullable Throwable error) {}

  private LocalCopy(ClientCore core, String prefix, Decoder<T> decoder) {
    this.core = core;
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    this.decoder = Objects.requireNonNull(decoder, "decoder");
    ready = ClientFuture.published(core.threads());
  }

  static <T> LocalCopy<T> open(ClientCore core, String prefix, Decoder<T> decoder) {
    LocalCopy<T> copy = new LocalCopy<>(core, prefix, decoder);
    if (core.register(copy.pending)) {
      copy.watch();
    } else {
      copy.close();
    }
    return copy;
  }

  /** Opens the watch, and opens it again after a refusal, since rights may be granted later. */
  private void watch() {
    WatchQuery query =
        WatchQuery.prefix(prefix).withInitial().restarting().progressInterval(PROGRESS_INTERVAL);
    lock.lock();
    try {
      if (!isClosed) {
        isWhole = false;
        watch =
            WatchSession.start(
                core, query, new Pace(SignalSink.of(new Follower(), core.threads().callbacks())));
        var unused =
            ClientFuture.own(watch.done())
                .whenComplete(
                    (closed, failure) -> {
                      if (failure != null) {
                        ready.own().completeExceptionally(failure);
                      }
                      var unusedTimer = core.threads().after(SILENCE_MAX, this::watch);
                    });
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Notes when the copy had caught up. A signal proves that only if the copy has waited for it
   * longer than it had worked on the one before. Otherwise more signals may be queued behind it.
   */
  private final class Pace implements SignalSink {
    private final SignalSink sink;
    private volatile long freeAt = System.nanoTime();
    private volatile long workNanos;

    Pace(SignalSink sink) {
      this.sink = sink;
    }

    @Override
    public void accept(WatchSignal signal, Consumer<@Nullable Throwable> taken) {
      long arrivedAt = System.nanoTime();
      boolean isFresh = arrivedAt - freeAt > workNanos && !(signal instanceof WatchSignal.Opened);
      sink.accept(
          signal,
          (@Nullable Throwable failure) -> {
            if (isFresh && arrivedAt - caughtUpAt > 0) {
              caughtUpAt = arrivedAt;
            }
            freeAt = System.nanoTime();
            workNanos = freeAt - arrivedAt;
            taken.accept(failure);
          });
    }
  }

  /** Decodes the signals of one watch, outside of the lock. */
  private final class Follower implements WatchListener {
    private Map<String, Decoded<T>> initial = new HashMap<>();

    @Override
    public void initial(WatchSignal.Initial keys) {
      if (keys.first()) {
        initial = new HashMap<>();
        apply(Map.of(), false);
      }
      keys.entries().forEach(entry -> initial.put(nameOf(entry.key()), decode(entry)));
      if (keys.last()) {
        all().keySet().forEach(name -> initial.putIfAbsent(name, new Decoded<>(null, null)));
        errors().keySet().forEach(name -> initial.putIfAbsent(name, new Decoded<>(null, null)));
        caughtUpAt = System.nanoTime();
        apply(initial, true);
        initial = new HashMap<>();
        ready.own().complete(null);
      }
    }

    @Override
    public void changes(WatchSignal.Changes changes) {
      Map<String, Decoded<T>> changed = new LinkedHashMap<>();
      for (WatchEvent event : changes.events()) {
        if (event.type() != WatchEvent.Type.TTL) {
          changed.put(
              nameOf(event.key()),
              event.entry().map(this::decode).orElse(new Decoded<>(null, null)));
        }
      }
      apply(changed, true);
    }

    @Override
    public void progress(WatchSignal.Progress progress) {
      apply(Map.of(), true);
    }

    @Override
    public void compacted(WatchSignal.Compacted compacted) {
      apply(Map.of(), false);
    }

    private String nameOf(ByteSequence key) {
      return key.utf8().substring(prefix.length());
    }

    private Decoded<T> decode(Entry entry) {
      try {
        return new Decoded<>(
            Objects.requireNonNull(decoder.decode(entry.value()), "the decoder has returned null"),
            null);
      } catch (Throwable bad) {
        // The message may quote the value, which may be a secret.
        core.losses()
            .note(
                "the value of "
                    + entry.key().utf8()
                    + " cannot be decoded: "
                    + bad.getClass().getName(),
                null);
        return new Decoded<>(null, bad);
      }
    }
  }

  /** Applies the changes in one step. */
  private void apply(Map<String, Decoded<T>> changed, boolean isNowWhole) {
    lock.lock();
    try {
      if (!isClosed) {
        changed.forEach(this::apply);
        isWhole = isNowWhole;
      }
    } finally {
      lock.unlock();
    }
  }

  private void apply(String name, Decoded<T> next) {
    if (next.error() != null) {
      errors.put(name, next.error());
      return;
    }
    errors.remove(name);
    T after = next.value();
    T before = after == null ? values.remove(name) : values.put(name, after);
    snapshot = null;
    subscriptions.forEach(
        each -> each.add(name, Optional.ofNullable(before), Optional.ofNullable(after)));
  }

  private <R> R locked(Supplier<R> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a future that completes when the copy first has all keys. Until then, the copy is
   * empty. The future fails if the store refuses the watch, for example for lack of a right; the
   * copy still keeps trying. It is cancelled if the copy is closed before.
   */
  public CompletableFuture<@Nullable Void> ready() {
    return ready;
  }

  /** Returns the value of a name; empty if the key does not exist. */
  public Optional<T> get(String name) {
    return locked(() -> Optional.ofNullable(values.get(name)));
  }

  /**
   * Returns all values by their names. The map never changes, and has no part of a transaction
   * without the rest.
   */
  public SortedMap<String, T> all() {
    return locked(
        () -> {
          if (snapshot == null) {
            snapshot = Collections.unmodifiableSortedMap(new TreeMap<>(values));
          }
          return snapshot;
        });
  }

  /** Returns what the decoder has thrown for each name whose present value is bad. */
  public Map<String, Throwable> errors() {
    return locked(() -> Map.copyOf(errors));
  }

  /**
   * Returns whether the copy has all keys, and had caught up with a node that has a leader within
   * the last three seconds. Otherwise it still serves the values that it has.
   */
  public boolean isUpToDate() {
    return locked(() -> isWhole && System.nanoTime() - caughtUpAt < SILENCE_MAX.toNanos());
  }

  /** Adds a listener. It first gets the present values, and runs on the client's executor. */
  public LocalCopy<T> listen(CopyListener<T> listener) {
    CopySubscription<T> added = new CopySubscription<>(core, listener);
    return locked(
        () -> {
          subscriptions.add(added);
          values.forEach((name, value) -> added.add(name, Optional.empty(), Optional.of(value)));
          return this;
        });
  }

  /** Stops following the store. The copy keeps its values. */
  @Override
  public void close() {
    Optional<WatchHandle> open =
        locked(
            () -> {
              isClosed = true;
              isWhole = false;
              subscriptions.forEach(CopySubscription::clear);
              return Optional.ofNullable(watch);
            });
    open.ifPresent(WatchHandle::close);
    core.unregister(pending);
    ready.own().cancel(false);
  }
}
