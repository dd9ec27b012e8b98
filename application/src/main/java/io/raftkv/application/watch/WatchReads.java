package io.raftkv.application.watch;

import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.fairness.ClientQueue;
import io.raftkv.application.watch.ChangeFilter.Step;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The reads from disk for all watches of a node that are behind, and the memory for their results.
 * Clients take turns. If the memory is full, the oldest results go and are read again later, so a
 * stalled client delays nobody. Only the thread of the watches uses this class.
 */
public final class WatchReads {
  /** The most memory for results that watchers have not taken. */
  static final long BYTES_MAX = 8 << 20;

  /** The most reads at a time. The disk's other threads stay free for requests. */
  static final int READS_MAX = 2;

  private static final long READ_BYTES_MIN = 32 << 10;
  private static final long READ_BYTES_MAX = 1 << 20;
  private static final long SHARED_READ_BYTES_MAX = 2 << 20;

  /** The most watches of a connection that one read serves. */
  private static final int SCANS_MAX = 1024;

  /** The most of those with equal ranges. They fill the read's memory at the same changes. */
  private static final int EQUAL_SCANS_MAX = 128;

  private final Executor disk;
  private final long bytesMax;
  private final ClientQueue<Connection> waiting = new ClientQueue<>();
  private final Map<ClientId, Connection> connections = new HashMap<>();
  private final SequencedSet<Buffer> filled = new LinkedHashSet<>();
  private long bytes;
  private int running;
  private long arrivals;

  /**
   * The watches of one connection that are behind. They have one read at a time, since a second
   * would divide them into two groups that decode the same blocks.
   */
  private final class Connection {
    private final ClientId client;
    private final SequencedSet<Buffer> queue = new LinkedHashSet<>();
    private final NavigableMap<Place, Buffer> scans = new TreeMap<>(Place.ORDER);
    private int buffers;
    private boolean isBusy; // whether it reads, or waits for its turn
    private boolean favoursLast;

    Connection(ClientId client) {
      this.client = client;
    }

    void askForTurn() {
      if (!isBusy && !queue.isEmpty()) {
        isBusy = true;
        waiting.add(client, this, READ_BYTES_MAX); // even a small result may need many blocks
      }
    }

    /** Gives every other turn to the scan that is farthest behind, so that it joins the others. */
    void takeTurn() {
      favoursLast = !favoursLast;
      boolean hasStarted =
          favoursLast && !scans.isEmpty() && scans.firstEntry().getValue().startRead();
      while (!hasStarted && !queue.isEmpty()) {
        hasStarted = queue.removeFirst().startRead();
      }
      isBusy = hasStarted;
    }

    void endTurn() {
      isBusy = false;
      askForTurn();
    }

    /** Returns a waiting scan, and those after it that can share its read. */
    List<Map.Entry<Place, Buffer>> near(Place own) {
      Map<List<KeyRange>, Integer> equal = new HashMap<>();
      List<Map.Entry<Place, Buffer>> near = new ArrayList<>();
      var later = scans.tailMap(own).entrySet().iterator();
      for (int i = 0; i < SCANS_MAX && later.hasNext(); i++) {
        var other = later.next();
        BlockScan scan = other.getKey().scan();
        if (own.scan().sharesHistory(scan)
            && equal.merge(scan.ranges(), 1, Integer::sum) <= EQUAL_SCANS_MAX) {
          near.add(Map.entry(other.getKey(), other.getValue()));
        }
      }
      return near;
    }
  }

  /** A waiting scan, with the number of its arrival. */
  private record Place(BlockScan scan, long arrival) {
    static final Comparator<Place> ORDER =
        Comparator.<Place>comparingLong(place -> place.scan.start().revision())
            .thenComparingInt(place -> place.scan.start().offset())
            .thenComparingLong(Place::arrival);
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

  private void startReads() {
    while (running < READS_MAX && !waiting.isEmpty()) {
      waiting.next().takeTurn();
    }
  }

  /** The steps that were read for one watch. */
  final class Buffer {
    private final Connection connection;
    private final Executor loop;
    private final Runnable resume;
    private Deque<Step> steps = new ArrayDeque<>(0);
    private @Nullable Throwable failure;
    private @Nullable LongFunction<List<Step>> queuedRead;
    private @Nullable Place queuedScan;
    private long ownBytes;
    private boolean isWanted; // whether the result of the read under way still counts
    private boolean isReading;
    private boolean hasEnded;

    /**
     * Creates an empty buffer.
     *
     * @param loop runs a task on the thread of the watches, later
     * @param resume runs after each read
     */
    Buffer(ClientId client, Executor loop, Runnable resume) {
      connection = connections.computeIfAbsent(client, Connection::new);
      connection.buffers++;
      this.loop = loop;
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
              || !waiting.isEmpty()
              || ownBytes > share(connection)
          ? null
          : steps.peekLast();
    }

    /** Queues a read, which gets the size that its result should have. */
    void read(LongFunction<List<Step>> read) {
      enqueue();
      queuedRead = read;
      startReads();
    }

    /** Queues a scan. It may also run in the turn of another watch. */
    void read(BlockScan scan) {
      enqueue();
      queuedScan = new Place(scan, ++arrivals);
      connection.scans.put(queuedScan, this);
      startReads();
    }

    private void enqueue() {
      isReading = true;
      connection.queue.add(this);
      connection.askForTurn();
    }

    /** Drops the waiting read, and returns whether there was one. The place in the queue stays. */
    private boolean withdraw() {
      boolean waits =
          queuedRead != null || (queuedScan != null && connection.scans.remove(queuedScan, this));
      queuedRead = null;
      queuedScan = null;
      return waits;
    }

    /** Returns whether a read has been waiting. */
    private boolean startRead() {
      LongFunction<List<Step>> read = queuedRead;
      Place own = queuedScan;
      if (read != null) {
        start(List.of(this), size -> List.of(read.apply(size)));
      } else if (own != null) {
        var near = connection.near(own);
        List<BlockScan> scans = near.stream().map(one -> one.getKey().scan()).toList();
        long together = Math.min(SHARED_READ_BYTES_MAX, bytesMax / 2);
        start(
            near.stream().map(Map.Entry::getValue).toList(),
            size -> BlockScan.read(scans, size, together));
      }
      return read != null || own != null;
    }

    private void start(List<Buffer> group, LongFunction<List<List<Step>>> read) {
      long size = share(connection);
      for (Buffer one : group) {
        one.isWanted = one.withdraw();
      }
      var _ =
          CompletableFuture.supplyAsync(() -> read.apply(size), disk)
              .whenComplete((found, error) -> loop.execute(() -> finish(group, found, error)));
      running++;
    }

    private void finish(
        List<Buffer> group, @Nullable List<List<Step>> found, @Nullable Throwable error) {
      if (group.size() == 1) {
        connection.endTurn(); // so that it reads ahead while it delivers
      }
      for (int i = 0; i < group.size(); i++) {
        Buffer one = group.get(i);
        one.isReading = false;
        if (one.isWanted && (found != null || i == 0)) { // the others may not need a damaged block
          one.failure = error == null ? null : error.getCause();
          one.add(found == null ? List.of() : found.get(i));
        }
        one.resume.run();
      }
      if (group.size() > 1) {
        connection.endTurn(); // only now, so that the group stays together
      }
      running--;
      startReads();
      while (bytes > bytesMax && filled.size() > 1) {
        filled.getFirst().clear();
      }
    }

    private void add(List<Step> found) {
      hasEnded = found.isEmpty();
      steps.addAll(found);
      filled.addLast(this);
      count(found.stream().mapToLong(Step::bytes).sum());
    }

    private void count(long more) {
      ownBytes += more;
      bytes += more;
      if (steps.isEmpty()) {
        filled.remove(this);
        steps = new ArrayDeque<>(0); // the old one would keep its capacity
      }
    }

    @Nullable Step peek() {
      return steps.peek();
    }

    void close() {
      var _ = withdraw();
      connection.queue.remove(this);
      clear();
      if (--connection.buffers == 0) {
        connections.remove(connection.client);
      }
    }

    void remove() {
      count(-steps.remove().bytes());
    }

    /**
     * Drops the steps, and the result of a read under way. The watch still resumes after that read.
     */
    void clear() {
      isWanted = false;
      steps.clear();
      count(-ownBytes);
      hasEnded = false;
      if (withdraw()) {
        isReading = false;
        loop.execute(resume);
      }
    }
  }
}
