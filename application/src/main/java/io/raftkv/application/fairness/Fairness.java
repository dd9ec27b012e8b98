package io.raftkv.application.fairness;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.load.Cost;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.key.KeyRange;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/** The queues of a node, which all its APIs share. Thread-safe. */
public final class Fairness {
  /** The patience of a caller without a deadline, in units of {@link FairnessOptions#waitMax}. */
  private static final int WAITS_WITHOUT_DEADLINE = 12;

  /** A longer deadline would overflow the clock's arithmetic. */
  private static final Duration PATIENCE_MAX = Duration.ofDays(1);

  /** The objects of a gRPC call that waits, as a histogram of the heap shows them. */
  public static final int CALL_BYTES = 3_600;

  private static final Duration STUCK = Duration.ofMillis(250);
  private static final Duration BULK_STUCK = Duration.ofSeconds(2);

  /** The cost of a scan that has a core to itself. At most four shorter ones share a core. */
  static final long LONG_SCAN = Cost.of(0, 100_000).weight();

  final FairnessOptions options;
  final ToLongFunction<KeyRange> keysIn;
  final Scheduler scheduler;
  private final LoadAccount account;
  private final FairQueue reads;
  private final FairQueue writes;
  private final FairQueue bulk;
  private final AtomicLong instantPermits;

  /** Creates empty queues that count in the given account. */
  public Fairness(
      FairnessOptions options,
      ToLongFunction<KeyRange> keysIn,
      BooleanSupplier isBusy,
      Scheduler scheduler,
      LoadAccount account) {
    this.options = options;
    this.keysIn = keysIn;
    this.scheduler = scheduler;
    this.account = account;
    long bytes = options.waitingBytes();
    long least = options.underWayBytes();
    instantPermits = new AtomicLong(least / 2 / Cost.REQUEST_BYTES);
    long scans = options.scans() * LONG_SCAN;
    reads = newQueue(WorkClass.READ, new ConcurrencyLimit(least, bytes, isBusy), STUCK);
    writes = newQueue(WorkClass.WRITE, new ConcurrencyLimit(least, bytes, isBusy), STUCK);
    bulk = newQueue(WorkClass.BULK, new ConcurrencyLimit(scans, scans, isBusy), BULK_STUCK);
  }

  private FairQueue newQueue(WorkClass of, ConcurrencyLimit limit, Duration stuck) {
    return new FairQueue(limit, () -> roomFor(of), stuck, scheduler);
  }

  /** Returns the queues of a small machine that knows nothing of its keys. */
  public static Fairness withDefaults(Scheduler scheduler) {
    return new Fairness(
        FairnessOptions.of(2, 64 << 20, Duration.ofSeconds(5)),
        _ -> 0,
        () -> false,
        scheduler,
        new LoadAccount(scheduler::nanoTime));
  }

  /** Returns the caller's store behind the queues. */
  public KeyValueStore around(KeyValueStore store, Caller caller, ClientRequest request) {
    return new FairStore(store, new Turns(this, caller, request));
  }

  /**
   * Returns whether a request is refused before its body is read, because its connection sends too
   * many of its kind. Bulk work is not, since it shares its methods with small requests.
   *
   * @param method the name of the method or route
   */
  public boolean sheds(Caller caller, String method) {
    ClientRequest request = ClientRequest.of(caller.origin());
    request.method(method);
    if (request.isVital() || !(writes.isShedding() || reads.isShedding())) {
      return false;
    }
    ClientId client = ClientId.of(caller, request);
    if (!sheds(client, method, request.connection().nanosLeft())) {
      writes.expect(client, method);
      reads.expect(client, method);
      return false;
    }
    request.excess(
        nanosLeft -> {
          boolean sheds = sheds(client, method, nanosLeft);
          if (sheds) {
            account.addRequest(caller, request.connection()::port);
          }
          return sheds;
        });
    return true;
  }

  private boolean sheds(ClientId client, String method, long nanosLeft) {
    long waitNanos = waitNanosMax(nanosLeft);
    return writes.sheds(client, method, waitNanos) || reads.sheds(client, method, waitNanos);
  }

  /** Ends just before the deadline, so that the client learns that nothing has happened. */
  long patienceNanos(long nanosLeft) {
    return nanosLeft == Long.MAX_VALUE
        ? options.waitMax().toNanos() * WAITS_WITHOUT_DEADLINE
        : Math.min(nanosLeft - nanosLeft / 16, PATIENCE_MAX.toNanos());
  }

  /** Leaves half of the client's time for the work, which an excess would waste otherwise. */
  long waitNanosMax(long nanosLeft) {
    return Math.min(options.waitMax().toNanos(), nanosLeft / 2);
  }

  public LoadAccount account() {
    return account;
  }

  /** Lets some gets pass beside the limit of reads, while no read waits. */
  boolean tryInstantGet() {
    if (reads.waitingBytes() > 0 || instantPermits.get() <= 0) {
      return false;
    }
    instantPermits.decrementAndGet(); // a race lets one more pass
    return true;
  }

  void endInstantGet() {
    instantPermits.incrementAndGet();
  }

  private long roomFor(WorkClass of) {
    long all = reads.waitingBytes() + writes.waitingBytes() + bulk.waitingBytes();
    return options.waitingBytes() - all + waitingBytes(of);
  }

  FairQueue queue(WorkClass of) {
    return switch (of) {
      case READ -> reads;
      case WRITE -> writes;
      case BULK -> bulk;
    };
  }

  /** Returns the memory of the requests that wait now. */
  public long waitingBytes(WorkClass of) {
    return queue(of).waitingBytes();
  }

  /** Returns the cost of the requests that may now be under way at once, in bytes. */
  public long limit(WorkClass of) {
    return queue(of).limit();
  }

  /** Returns how many requests have found the queue full, or have waited in vain. */
  public long refused(WorkClass of) {
    return queue(of).refused();
  }
}
