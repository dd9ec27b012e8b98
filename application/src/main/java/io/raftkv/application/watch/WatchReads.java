package io.raftkv.application.watch;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.fairness.ClientQueue;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.application.watch.SharedSteps.Cursor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads from disk for all watches of a node that are behind, and the memory for their results.
 * Clients take turns. If the memory is full, the oldest results go and are read again later, so a
 * stalled client delays no other connection. Only the thread of the watches uses this class.
 */
public final class WatchReads {
  /** The most memory for results that watchers have not taken. */
  static final long BYTES_MAX = 8 << 20;

  /** The most reads at a time. The disk's other threads stay free for requests. */
  static final int READS_MAX = 2;

  private static final long READ_BYTES_MIN = 32 << 10;
  private static final long READ_BYTES_MAX = 1 << 20;
  private static final long SHARED_READ_BYTES_MAX = 2 << 20;

  /** The most watches that one read serves. */
  private static final int SCANS_MAX = 4096;

  /** The most watches of a connection that shares the reads of others, which would divide more. */
  private static final int FEW_WATCHES = 16;

  /** The number of a connection's turns of which one is for the watch that has waited longest. */
  private static final int TURNS_FOR_OLDEST = 4;

  /** The time after which a connection reads on, unless a further watch has taken its steps. */
  private static final Duration TAKING = Duration.ofMillis(250);

  /** The number of such periods after which it reads on in any case. */
  private static final int TAKING_PERIODS_MAX = 8;

  private final Executor disk;
  private final long bytesMax;
  private final ClientQueue<Connection> waiting = new ClientQueue<>();
  private final Map<ClientId, Connection> connections = new HashMap<>();
  private final SequencedSet<Buffer> filled = new LinkedHashSet<>();
  private final NavigableMap<Place, Buffer> allScans = new TreeMap<>(Place.ORDER);
  private long bytes;
  private int running;
  private long arrivals;
  private boolean isResuming; // the watches of a shared read, who all ask for the next one

  /**
   * The watches of one connection that are behind. They have one read at a time, since a second
   * would divide them into two groups that decode the same blocks.
   */
  private final class Connection {
    private final ClientId client;
    private final SequencedSet<Buffer> queue = new LinkedHashSet<>();
    private final NavigableMap<Place, Buffer> scans = new TreeMap<>(Place.ORDER);
    private final Set<Buffer> taking = new HashSet<>(); // until they ask for more
    private long sharedReads;
    private long readFrom;
    private long reach = Long.MAX_VALUE; // the revisions of the last read
    private int buffers;
    private boolean isBusy; // whether it reads, or waits for its turn
    private boolean isTaking;
    private int turns;

    Connection(ClientId client) {
      this.client = client;
    }

    void askForTurn() {
      if (!isBusy && !isTaking && !queue.isEmpty()) {
        isBusy = true;
        waiting.add(client, this, READ_BYTES_MAX); // even a small result may need many blocks
      }
    }

    /** Serves many watches at once, and in some turns the one that has waited longest. */
    void takeTurn() {
      turns = (turns + 1) % TURNS_FOR_OLDEST;
      boolean hasStarted = turns > 0 && !isTaking && !scans.isEmpty() && scanForMany().startRead();
      while (!hasStarted && !isTaking && !queue.isEmpty()) {
        hasStarted = queue.removeFirst().startRead();
      }
      isBusy = hasStarted;
    }

    private Buffer scanForMany() {
      long[] starts = scans.keySet().stream().mapToLong(Place::revision).toArray();
      return scans.values().stream()
          .skip(ScanChoice.among(starts, reach))
          .findFirst()
          .orElseThrow();
    }

    void endTurn() {
      isBusy = false;
      askForTurn();
    }

    /**
     * Reads no more until these watches have taken their steps and asked for more, so that they
     * stay together.
     */
    void awaitTaking(List<Buffer> served, BiConsumer<Duration, Runnable> timer) {
      if (!taking.isEmpty()) {
        return; // a stream has stalled, and each further pause would be in vain
      }
      taking.addAll(served);
      isTaking = true;
      long read = ++sharedReads;
      timer.accept(TAKING, () -> checkTaking(read, served.size(), TAKING_PERIODS_MAX - 1, timer));
    }

    private void checkTaking(
        long read, int before, int periods, BiConsumer<Duration, Runnable> timer) {
      int left = taking.size();
      if (read == sharedReads && left > 0 && left < before && periods > 0) {
        timer.accept(TAKING, () -> checkTaking(read, left, periods - 1, timer));
      } else {
        endTaking(read);
      }
    }

    void endTaking(long read) {
      if (read == sharedReads) {
        isTaking = false;
        askForTurn();
        startReads();
      }
    }
  }

  /** A waiting scan, with the number of its arrival. */
  private record Place(BlockScan.Request scan, long arrival) {
    static final Comparator<Place> ORDER =
        Comparator.comparingLong(Place::revision)
            .thenComparingInt(place -> place.scan.start().offset())
            .thenComparingLong(Place::arrival);

    long revision() {
      return scan.start().revision();
    }
  }

  public WatchReads(Executor disk) {
    this(disk, BYTES_MAX);
  }

  /** Creates the reads of a node whose heap may allow less than the usual memory. */
  public WatchReads(Executor disk, long bytesMax) {
    this.disk = disk;
    this.bytesMax = Math.min(bytesMax, BYTES_MAX);
  }

  long bytes() {
    return bytes;
  }

  /** Returns the size of a read, of which each watch can hold two. Connections get equal shares. */
  private long share(Connection of) {
    return Math.clamp(
        bytesMax / 2 / connections.size() / of.buffers, READ_BYTES_MIN, READ_BYTES_MAX);
  }

  /** Returns the waiting scans from a place on that a connection's read will probably pass. */
  private Map<Place, Buffer> near(Place own, Connection reader) {
    var history = own.scan().reader().history();
    Map<Place, Buffer> near = new TreeMap<>(Place.ORDER);
    allScans.tailMap(own, true).entrySet().stream()
        .takeWhile(other -> other.getKey().revision() - own.revision() <= reader.reach)
        .limit(SCANS_MAX)
        .filter(
            other ->
                other.getValue().mayShareReadOf(reader, other.getKey().revision() - own.revision()))
        .filter(other -> other.getKey().scan().reader().history().equals(history))
        .forEach(other -> near.put(other.getKey(), other.getValue()));
    return near;
  }

  private void startReads() {
    while (running < READS_MAX && !waiting.isEmpty() && !isResuming) {
      waiting.next().takeTurn();
    }
  }

  /** The steps that were read for one watch. */
  final class Buffer {
    private final Connection connection;
    private final BiConsumer<Duration, Runnable> timer;
    private final Runnable resume;
    private final Deque<Cursor> results = new ArrayDeque<>(1);
    private @Nullable Throwable failure;
    private @Nullable LongFunction<List<Step>> queuedRead;
    private @Nullable Place queuedScan;
    private boolean isWanted; // whether the result of the read under way still counts
    private boolean isReading;
    private boolean hasEnded;
    private boolean wasMissed; // by the last read that it has shared

    /**
     * Creates an empty buffer.
     *
     * @param timer runs a task on the thread of the watches, after a time
     * @param resume runs after each read
     */
    Buffer(ClientId client, BiConsumer<Duration, Runnable> timer, Runnable resume) {
      connection = connections.computeIfAbsent(client, Connection::new);
      connection.buffers++;
      this.timer = timer;
      this.resume = resume;
    }

    /** Returns whether other watches of the connection are behind, too. */
    boolean hasCompany() {
      return connection.buffers > 1;
    }

    boolean isReading() {
      return isReading;
    }

    /** Returns whether the last read has found nothing, or has failed. */
    boolean hasEnded() {
      return hasEnded;
    }

    @Nullable Throwable failure() {
      return failure;
    }

    /** Returns the step after which to read ahead; null if no such read is due. */
    @Nullable Step lastIfLow() {
      return isReading
              || hasEnded
              || connection.isBusy
              || connection.isTaking
              || !waiting.isEmpty()
              || results.size() != 1
          ? null
          : results.getFirst().last();
    }

    /** Queues a read, which gets the size that its result should have. */
    void read(LongFunction<List<Step>> read) {
      enqueue();
      queuedRead = read;
      startReads();
    }

    /** Queues a scan. It may also run in the turn of another watch. */
    void read(BlockScan.Request scan) {
      enqueue();
      queuedScan = new Place(scan, ++arrivals);
      connection.scans.put(queuedScan, this);
      allScans.put(queuedScan, this);
      startReads();
    }

    /**
     * Returns whether a read that begins so many revisions earlier may serve this watch. One that
     * was missed needs a read that cannot miss it, or it might lose all turns of its connection.
     */
    private boolean mayShareReadOf(Connection reader, long distance) {
      return connection.equals(reader)
          || (connection.buffers <= FEW_WATCHES
              && !connection.isTaking
              && distance <= (wasMissed ? 0 : reader.reach / 2));
    }

    private void noteTaken() {
      if (connection.taking.remove(this) && connection.taking.isEmpty()) {
        long read = connection.sharedReads;
        later(() -> connection.endTaking(read));
      }
    }

    private void enqueue() {
      isReading = true;
      noteTaken();
      connection.queue.add(this);
      connection.askForTurn();
    }

    /** Drops the waiting read, and returns whether there was one. The place in the queue stays. */
    private boolean withdraw() {
      boolean waits = queuedRead != null || queuedScan != null;
      if (queuedScan != null) {
        connection.scans.remove(queuedScan);
        allScans.remove(queuedScan);
      }
      queuedRead = null;
      queuedScan = null;
      return waits;
    }

    /** Returns whether a read has been waiting. */
    private boolean startRead() {
      LongFunction<List<Step>> read = queuedRead;
      Place own = queuedScan;
      long size = share(connection);
      if (read != null) {
        start(List.of(this), () -> List.of(Optional.of(new SharedSteps(read.apply(size)).from(0))));
      } else if (own != null) {
        Map<Place, Buffer> near = near(own, connection);
        List<BlockScan.Request> scans = near.keySet().stream().map(Place::scan).toList();
        long sharing = near.values().stream().map(one -> one.connection).distinct().count();
        long shares = bytesMax / 2 * sharing / connections.size();
        long together = Math.clamp(shares, READ_BYTES_MIN, SHARED_READ_BYTES_MAX);
        connection.readFrom = own.revision();
        start(List.copyOf(near.values()), () -> BlockScan.read(scans, size, together));
      }
      return read != null || own != null;
    }

    private void start(List<Buffer> group, Supplier<List<Optional<Cursor>>> read) {
      boolean isScan = queuedScan != null;
      for (Buffer one : group) {
        one.isWanted = one.withdraw();
      }
      var _ =
          CompletableFuture.supplyAsync(read, disk)
              .whenComplete((found, error) -> later(() -> finish(group, isScan, found, error)));
      running++;
    }

    /** Only this watch gets an error, since the others may not need a damaged block. */
    private void finish(
        List<Buffer> group,
        boolean isScan,
        @Nullable List<Optional<Cursor>> found,
        @Nullable Throwable error) {
      for (int i = 0; i < group.size(); i++) {
        Buffer one = group.get(i);
        Cursor steps = found == null ? null : found.get(i).orElse(null);
        if (i == 0 && isScan && steps != null && !steps.isEmpty()) {
          connection.reach = steps.last().next().revision() - connection.readFrom;
        }
        one.isReading = false;
        one.wasMissed = steps == null;
        if (one.isWanted && (steps != null || i == 0)) {
          one.failure = error == null ? null : error.getCause();
          one.add(steps);
        }
      }
      keepTogether(group);
      connection.endTurn(); // so that a lone watch reads ahead while it delivers
      isResuming = group.size() > 1;
      try {
        group.forEach(one -> one.resume.run());
      } finally {
        isResuming = false;
      }
      running--;
      startReads();
      while (bytes > bytesMax && filled.size() > 1) {
        filled.getFirst().clear();
      }
    }

    private void keepTogether(List<Buffer> served) {
      Map<Connection, List<Buffer>> byConnection = new LinkedHashMap<>();
      for (Buffer one : served) {
        if (!one.results.isEmpty()) {
          byConnection.computeIfAbsent(one.connection, _ -> new ArrayList<>()).add(one);
        }
      }
      byConnection.forEach(
          (of, watches) -> {
            if (watches.size() > 1) {
              of.awaitTaking(watches, timer);
            }
          });
    }

    private void later(Runnable task) {
      timer.accept(Duration.ZERO, task);
    }

    private void add(@Nullable Cursor found) {
      hasEnded = found == null || found.isEmpty();
      if (found != null && !hasEnded) {
        results.add(found);
        filled.addLast(this);
        bytes += found.hold();
      }
    }

    private void dropFirstResult() {
      bytes -= results.remove().release();
      if (results.isEmpty()) {
        filled.remove(this);
      }
    }

    @Nullable Step peek() {
      return results.isEmpty() ? null : results.getFirst().first();
    }

    void close() {
      var _ = withdraw();
      connection.queue.remove(this);
      noteTaken();
      clear();
      if (--connection.buffers == 0) {
        connections.remove(connection.client);
      }
    }

    void remove() {
      results.getFirst().removeFirst();
      if (results.getFirst().isEmpty()) {
        dropFirstResult();
      }
    }

    /**
     * Drops the steps, and the result of a read under way. The watch still resumes after that read.
     */
    void clear() {
      isWanted = false;
      while (!results.isEmpty()) {
        dropFirstResult();
      }
      hasEnded = false;
      if (withdraw()) {
        isReading = false;
        later(resume);
      }
    }
  }
}
