package io.raftkv.benchmarks.store;

import io.raftkv.adapters.storage.cache.CaffeinePointReadCache;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.store.StoreOptions;
import io.raftkv.bootstrap.time.SystemScheduler;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The store of a standalone server, with its log in a real folder. All settings are the server's
 * defaults, except that no snapshots are taken automatically. Thread-safe.
 */
public final class StandaloneStore implements AutoCloseable {
  private static final int LOADED_PER_BATCH = 1_000;
  private static final int SEGMENT_BYTES = 64 << 20;
  private static final int BATCH_COMMANDS = 100;
  private static final long BATCH_BYTES = 1 << 20;
  private static final Duration BATCH_WAIT = Duration.ofMillis(10);
  private static final int QUEUE_COMMANDS = 20_000;
  private static final long QUEUE_BYTES = 64L << 20;
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final long CACHED_KEYS = 10_000;
  private static final Retention RETENTION = new Retention(100_000, 64L << 20);

  private final WriteAheadLog log;
  private final ReplicatedStore store;

  private StandaloneStore(WriteAheadLog log, ReplicatedStore store) {
    this.log = log;
    this.store = store;
  }

  /**
   * Opens the store in the folder and recovers its data.
   *
   * @throws IllegalStateException if the log refuses to start; the message says why
   */
  public static StandaloneStore open(Path folder) throws IOException {
    WriteAheadLog log =
        new WriteAheadLog(
            folder,
            DataKeys.none(),
            GroupValues.off(),
            new WalOptions(SEGMENT_BYTES, true, Long.MAX_VALUE, false, 0),
            WalObserver.NONE);
    PointReadCache cache = new CaffeinePointReadCache(CACHED_KEYS, Duration.ZERO);
    StateMachine stateMachine = new StateMachine(RETENTION, cache);
    switch (log.start(ReplicatedState.of(stateMachine))) {
      case LogStart.Ready _ -> {}
      case LogStart.Refused(String reason) -> throw new IllegalStateException(reason);
    }
    InstantSource clock = InstantSource.system();
    GroupCommit groupCommit =
        new GroupCommit(
            log,
            new CommitOptions(
                true,
                BATCH_COMMANDS,
                BATCH_BYTES,
                BATCH_WAIT,
                QUEUE_COMMANDS,
                QUEUE_BYTES,
                DEADLINE),
            clock,
            System::nanoTime);
    ReplicatedStore store =
        new ReplicatedStore(
            groupCommit,
            new ReadGate(ReadBarrier.ALONE),
            stateMachine,
            cache,
            SystemScheduler.environment(clock),
            LeaseRenewer.NONE,
            new StoreOptions(Long.MAX_VALUE, ValueLog.NONE));
    store.open();
    return new StandaloneStore(log, store);
  }

  public ReplicatedStore store() {
    return store;
  }

  /** Puts the first keys of the data set in batches, and waits for all of them. */
  public void load(long keys) {
    for (long from = 0; from < keys; from += LOADED_PER_BATCH) {
      long to = Math.min(keys, from + LOADED_PER_BATCH);
      var _ = applied(store.batch(Dataset.puts(from, to), null).join());
    }
  }

  /**
   * Returns the reply if the write was applied. Refused writes must not count: they would look
   * fast.
   *
   * @throws IllegalStateException if the write was not applied
   */
  public static WriteReply applied(WriteReply reply) {
    return switch (reply) {
      case WriteReply.Applied applied -> applied;
      case WriteReply.Denied(var why) -> throw new IllegalStateException("denied: " + why);
      case WriteReply.Refused(var why) -> throw new IllegalStateException("refused: " + why);
      case WriteReply.Unknown(String reason) -> throw new IllegalStateException(reason);
    };
  }

  /**
   * Returns the reply if the read found a value.
   *
   * @throws IllegalStateException if the read found none
   */
  public static ReadReply found(ReadReply reply) {
    return switch (reply) {
      case ReadReply.Found found -> found;
      case ReadReply.NotFound _, ReadFailure _ ->
          throw new IllegalStateException("not found: " + reply);
    };
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
