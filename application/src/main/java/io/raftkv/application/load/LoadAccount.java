package io.raftkv.application.load;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.batching.Adaptation;
import io.raftkv.domain.key.Key;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The recent cost of clients, prefixes and keys, in fixed memory. A busy node counts only a sample
 * of its cheap work. Thread-safe.
 */
public final class LoadAccount {
  private static final long GENERATION_NANOS = 2_000_000_000L;
  private static final int GENERATIONS = 3;
  private static final double MINUTE_NANOS = 60e9;

  /** The records of a generation before sampling begins. */
  private static final int EXACT_RECORDS = 400;

  private static final int SAMPLE_BITS = 6;
  private static final int SAMPLE_FACTOR = 1 << SAMPLE_BITS;
  private static final long CHEAP_WEIGHT = 16L * Cost.REQUEST_BYTES;

  private final LongSupplier nanoTime;
  private final long beganNanos;
  private final LogActivity log;
  private final ArrayDeque<Generation> generations = new ArrayDeque<>(); // guarded by this
  private volatile boolean isSampling;
  private int random; // not guarded: a race only repeats a draw

  private static final class Generation {
    private final long number;
    private final CostTable<Client> clients = new CostTable<>();
    private final CostTable<Client> connections = new CostTable<>();
    private final CostTable<KeyName> prefixes = new CostTable<>();
    private final CostTable<KeyName> keys = new CostTable<>();
    private int records;

    Generation(long number) {
      this.number = number;
    }
  }

  public LoadAccount(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    beganNanos = nanoTime.getAsLong();
    log = new LogActivity(nanoTime);
  }

  /** Returns the clocks by which requests are timed. */
  public LogActivity log() {
    return log;
  }

  /** Counts a client's request, or a message of its stream, whether or not it is admitted. */
  public void addRequest(Caller caller, IntSupplier port) {
    int factor = draw(Cost.REQUEST_BYTES);
    if (factor > 0) {
      add(caller, port, null, Cost.REQUEST, Cost.NONE, factor);
    }
  }

  /**
   * Counts a call to the store. It is one request for its subject, which is below the caller's
   * root.
   */
  public void addCall(
      Caller caller, IntSupplier port, Supplier<@Nullable Subject> subject, Cost cost) {
    int factor = draw(cost.weight());
    if (factor > 0) {
      add(caller, port, subject.get(), cost, cost.plus(Cost.REQUEST), factor);
    }
  }

  /** Works as {@link #addCall} for a get, and allocates nothing unless it is counted. */
  public void addGet(Caller caller, IntSupplier port, Key key, long valueBytes) {
    int factor = draw(key.size() + valueBytes);
    if (factor > 0) {
      Cost cost = Cost.of(key.size() + valueBytes, 0);
      add(caller, port, Subject.of(key), cost, cost.plus(Cost.REQUEST), factor);
    }
  }

  /** Adds the cost of checking a password to a request. */
  public void addLogin(Caller caller, IntSupplier port) {
    add(caller, port, null, Cost.LOGIN, Cost.NONE, 1);
  }

  /** Returns the caller's watches, with their events counted here. */
  public Watches around(Watches watches, Caller caller, IntSupplier port) {
    return new AccountedWatches(watches, this, caller, port);
  }

  void addEvents(Caller caller, IntSupplier port, Supplier<@Nullable Subject> subject, Cost cost) {
    int factor = draw(cost.weight());
    if (factor > 0) {
      add(caller, port, subject.get(), cost, cost, factor);
    }
  }

  /** Returns for how many records this one stands; 0 if it is left out. */
  private int draw(long weight) {
    if (!isSampling || weight > CHEAP_WEIGHT) {
      return 1;
    }
    // Taking each 64th record would always miss some clients of a regular load.
    int next = random * 1_664_525 + 1_013_904_223;
    random = next;
    return (next >>> (Integer.SIZE - SAMPLE_BITS)) == 0 ? SAMPLE_FACTOR : 0;
  }

  private void add(
      Caller caller,
      IntSupplier port,
      @Nullable Subject subject,
      Cost ofClient,
      Cost ofSubject,
      int drawn) {
    Client connection = Client.of(caller, port.getAsInt());
    KeyName name = subject == null ? null : KeyName.of(caller.root(), subject);
    List<KeyName> prefixes = name == null ? List.of() : name.prefixes(caller.root());
    synchronized (this) {
      Generation now = advance(nanoTime.getAsLong() - beganNanos);
      int factor = isSampling ? drawn : 1; // the records that were left out may be long past
      now.clients.add(connection.withoutPort(), ofClient.times(factor));
      now.connections.add(connection, ofClient.times(factor));
      for (KeyName prefix : prefixes) {
        now.prefixes.add(prefix, ofSubject.times(factor));
      }
      if (name != null && name.isKey()) {
        now.keys.add(name, ofSubject.times(factor));
      }
      if (++now.records == EXACT_RECORDS) {
        isSampling = true;
        Adaptation.SAMPLED_LOAD.note();
      }
    }
  }

  /** Drops old generations, and returns the current one. */
  private Generation advance(long elapsedNanos) {
    long number = elapsedNanos / GENERATION_NANOS;
    if (generations.isEmpty() || generations.getLast().number < number) {
      generations.removeIf(old -> old.number <= number - GENERATIONS);
      generations.add(new Generation(number));
      isSampling = false;
    }
    return generations.getLast();
  }

  /** Returns the load of the last four to six seconds. */
  public synchronized Load recent() {
    long elapsed = nanoTime.getAsLong() - beganNanos;
    long oldest = advance(elapsed).number - (GENERATIONS - 1);
    double factor = MINUTE_NANOS / (elapsed - oldest * GENERATION_NANOS);
    return new Load(
        sum(one -> one.clients, factor),
        sum(one -> one.connections, factor),
        sum(one -> one.prefixes, factor),
        sum(one -> one.keys, factor));
  }

  private <N> Map<N, Cost> sum(Function<Generation, CostTable<N>> table, double factor) {
    Map<N, Cost> sums = new LinkedHashMap<>();
    generations.forEach(one -> table.apply(one).addTo(sums));
    sums.replaceAll((_, cost) -> cost.times(factor));
    return sums;
  }
}
