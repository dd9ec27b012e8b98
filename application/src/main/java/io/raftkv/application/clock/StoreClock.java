package io.raftkv.application.clock;

import io.raftkv.domain.command.CommandBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store's time on one node. It advances by the monotonic clock, and stays near the wall clocks
 * of a majority of the voters. A standalone server is its own majority. If those clocks jump, the
 * time is in doubt, and follows them only once the jump has lasted. Thread-safe.
 *
 * <p>A node that starts takes the time of the running members. Without any, it takes the wall
 * clocks' time, but none before that of the log. Its time is <em>settled</em> from then on.
 */
public final class StoreClock implements InstantSource {
  /** The largest difference between two clocks that is no jump. */
  public static final Duration TOLERANCE = Duration.ofSeconds(2);

  /** The time for which a jump must last until the store follows it. */
  public static final Duration LASTING = Duration.ofMinutes(10);

  /** Stands for a time that is not known. */
  public static final long UNKNOWN = -1;

  private static final long TOLERANCE_MICROS = micros(TOLERANCE);
  private static final long LASTING_MICROS = micros(LASTING);
  private static final long APART_MICROS = CommandBatch.CLOCKS_APART_MILLIS * 1_000;

  /**
   * The largest lead that the time loses by running at half speed. Beyond it the time steps back,
   * as that of the state machine does.
   */
  private static final long SLEW_MAX_MICROS = 2 * APART_MICROS + TOLERANCE_MICROS;

  /** The longest time for which a request with a deadline waits for its turn. */
  static final Duration IN_FLIGHT = Duration.ofSeconds(3);

  private static final int JUMPS_KEPT = 16;

  private final InstantSource wall;
  private final LongSupplier nanoTime;
  private final long originNanos;
  private final boolean trustsWall;
  private final PeerClocks peers;
  private volatile Supplier<List<String>> voters;
  private volatile LongSupplier logMillis = () -> 0;
  private volatile Course course;
  private volatile boolean isSettled;
  private volatile boolean isShared;
  private volatile long steadyFromMicros;
  private long settledMicros; // guarded by this
  private long settledMillis; // guarded by this

  /** Whether the clocks have agreed with the time well after the start. Guarded by this. */
  private boolean isStartProven;

  private @Nullable Offset lastMajority; // guarded by this
  private @Nullable Doubt doubt; // guarded by this
  private final Deque<Jump> jumps = new ArrayDeque<>(); // guarded by this

  /** An offset from the monotonic clock, which is reached once a lead has been lost. */
  private record Course(long offset, long lead, long sinceMicros) {
    long offsetAt(long micros) {
      return offset + lead - Math.clamp((micros - sinceMicros) / 2, 0, lead);
    }
  }

  /** A jump of the majority's clocks to an offset, which the time has not followed. */
  private record Doubt(long offset, long sinceMicros) {}

  /** A jump that the time has followed, when it showed {@code fromMillis}. */
  private record Jump(long fromMillis, long millis, long atMicros) {}

  private StoreClock(String nodeId, InstantSource wall, LongSupplier nanoTime, boolean trustsWall) {
    this.wall = wall;
    this.nanoTime = nanoTime;
    this.trustsWall = trustsWall;
    originNanos = nanoTime.getAsLong();
    peers = new PeerClocks(nodeId);
    voters = () -> List.of(nodeId);
    course = new Course(readWall().least(), 0, 0);
    isSettled = trustsWall;
  }

  /** Returns the clock of a server. It stands alone until {@link #belongTo} is called. */
  public static StoreClock of(String nodeId, InstantSource wall, LongSupplier nanoTime) {
    return new StoreClock(nodeId, wall, nanoTime, false);
  }

  /**
   * Returns a clock that a test moves. It shows the wall clock's time at once, unless a majority
   * contradicts that by minutes.
   */
  public static StoreClock trusting(String nodeId, InstantSource wall, LongSupplier nanoTime) {
    return new StoreClock(nodeId, wall, nanoTime, true);
  }

  /** Returns a test's clock that all nodes share. Their last readings cannot contradict a jump. */
  public static StoreClock shared(String nodeId, InstantSource wall, LongSupplier nanoTime) {
    StoreClock clock = trusting(nodeId, wall, nanoTime);
    clock.isShared = true;
    return clock;
  }

  /** Sets what returns the voters of the node's cluster. */
  public void belongTo(Supplier<List<String>> names) {
    voters = names;
  }

  /** Sets what returns the time of the log's last entry, or {@link #UNKNOWN} during the start. */
  public void startAfter(LongSupplier millis) {
    logMillis = millis;
  }

  private static long micros(Duration time) {
    return TimeUnit.MICROSECONDS.convert(time);
  }

  private long elapsedMicros() {
    return (nanoTime.getAsLong() - originNanos) / 1_000;
  }

  private Offset readWall() {
    long before = elapsedMicros();
    Instant shown = wall.instant();
    long micros = shown.getEpochSecond() * 1_000_000 + shown.getNano() / 1_000;
    return new Offset(micros - elapsedMicros(), micros - before);
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  @Override
  public long millis() {
    if (trustsWall) {
      long shown = wall.millis(); // once: the clock may be set at any moment
      long ahead = leadOverMajority(shown);
      return Math.abs(ahead) > CommandBatch.CLOCKS_APART_MILLIS ? shown - ahead : shown;
    }
    return millisAt(elapsedMicros());
  }

  private long millisAt(long micros) {
    return Math.floorDiv(micros + course.offsetAt(micros), 1_000);
  }

  private long leadOverMajority(long shownMillis) {
    long offset = shownMillis * 1_000 - elapsedMicros();
    Offset majority = peers.ofMajority(voters.get(), new Offset(offset, offset));
    return majority == null || isShared ? 0 : majority.excessOf(offset) / 1_000;
  }

  /** Returns the time of the wall clock, for a report to other nodes. */
  public long wallMillis() {
    return wall.millis();
  }

  /** Returns the time for a report to other nodes; {@link #UNKNOWN} until it is settled. */
  public long settledMillis() {
    return isSettled ? millis() : UNKNOWN;
  }

  /** Returns how far the wall clock is ahead of the store's time; negative if it is behind. */
  public long aheadMillis() {
    if (trustsWall) {
      long shown = wall.millis();
      long ahead = leadOverMajority(shown);
      return Math.abs(ahead) > CommandBatch.CLOCKS_APART_MILLIS ? ahead : 0;
    }
    return -readWall().excessOf(course.offsetAt(elapsedMicros())) / 1_000;
  }

  /** Returns the same for alarms; 0 until the time is settled, since it may be a wrong clock's. */
  public long settledAheadMillis() {
    return isSettled ? aheadMillis() : 0;
  }

  /** Returns the monotonic time for {@link #compare}. */
  public long nanoTime() {
    return nanoTime.getAsLong();
  }

  /**
   * Notes the clocks in another node's response, which has just arrived.
   *
   * @param askedNanos the {@link #nanoTime} before the request was sent
   * @param storeMillis the node's {@link #settledMillis}
   */
  public void compare(String nodeId, long askedNanos, long wallMillis, long storeMillis) {
    long from = (askedNanos - originNanos) / 1_000;
    long to = elapsedMicros();
    peers.put(
        nodeId,
        Offset.of(wallMillis, from, to),
        storeMillis == UNKNOWN ? null : Offset.of(storeMillis, from, to));
  }

  /** Settles the time if that is possible now, and returns whether it is settled. */
  public boolean settle() {
    if (!isSettled) {
      adjust();
    }
    return isSettled;
  }

  /**
   * Returns whether the deadlines in this node's requests are in the store's time. Just after a
   * start with a wrong clock, a request may still have one by that clock.
   */
  public boolean givesDeadlines() {
    return settle() && elapsedMicros() >= steadyFromMicros;
  }

  /** Returns whether the clocks of that node were {@linkplain #compare compared} yet. */
  public boolean knows(String nodeId) {
    return peers.contains(nodeId);
  }

  /** Compares the time with the wall clocks. Call this at least every second. */
  public void adjust() {
    if (trustsWall) {
      return;
    }
    // The suppliers may take locks of their own.
    List<String> names = voters.get();
    long log = isSettled ? UNKNOWN : logMillis.getAsLong();
    synchronized (this) {
      Offset own = readWall();
      Offset majority = peers.ofMajority(names, own);
      lastMajority = majority;
      if (!isSettled) {
        start(names, own, majority, log);
      } else if (majority != null) {
        approach(majority.nearest(course.offset()), peers.storeTimes(names));
      }
    }
  }

  private void start(List<String> names, Offset own, @Nullable Offset majority, long log) {
    List<Offset> running = peers.storeTimes(names);
    long now = elapsedMicros();
    long offset = own.nearest(course.offset());
    long ofLog = Math.max(0, log) * 1_000 - now;
    if (!running.isEmpty()) {
      offset = running.stream().min(Comparator.comparingLong(Offset::most)).get().nearest(offset);
    } else if (majority != null) {
      // An empty log has no deadlines that a wrong clock could end, so fewer clocks may decide.
      Offset clocks = log == 0 ? peers.ofKnown(names, own) : majority;
      offset = Math.max(ofLog, firstOffset(clocks, offset, ofLog));
    }
    if (Math.abs(offset - course.offset()) > TOLERANCE_MICROS) {
      steadyFromMicros = now + micros(IN_FLIGHT);
    }
    course = new Course(offset, 0, now);
    if (!running.isEmpty() || (majority != null && log != UNKNOWN)) {
      settledMicros = now;
      settledMillis = millisAt(now);
      isSettled = true;
    }
  }

  /**
   * Chooses among clocks that may disagree while a member is down. The earliest time ends nothing
   * early, unless the log proves that clock wrong.
   */
  private static long firstOffset(Offset clocks, long own, long ofLog) {
    if (clocks.most() - clocks.least() <= TOLERANCE_MICROS) {
      return clocks.nearest(own);
    }
    return clocks.least() < ofLog - APART_MICROS ? clocks.most() : clocks.least();
  }

  /**
   * Notes the time of a shard's log, which is read only after the time was settled. If the clocks
   * disagreed then, it may prove that the earlier one was wrong. Does not block.
   */
  public void noteLog(long millis) {
    if (trustsWall || millis <= millis() + CommandBatch.CLOCKS_APART_MILLIS) {
      return;
    }
    synchronized (this) {
      long now = elapsedMicros();
      Offset majority = lastMajority;
      if (majority != null
          && millis * 1_000 - now <= majority.most() + TOLERANCE_MICROS
          && majority.most() > course.offset()) {
        course = new Course(majority.most(), 0, now);
        steadyFromMicros = now + micros(IN_FLIGHT);
      }
    }
  }

  private void approach(long offset, List<Offset> running) {
    long now = elapsedMicros();
    if (Math.abs(offset - course.offset()) <= TOLERANCE_MICROS) {
      doubt = null;
      isStartProven |= now - settledMicros >= LASTING_MICROS;
      follow(offset, now);
      return;
    }
    if (doubt == null || Math.abs(offset - doubt.offset()) > TOLERANCE_MICROS) {
      doubt = new Doubt(offset, now);
    }
    long lasted = now - doubt.sinceMicros();
    // Another member has followed the jump already, or this node's monotonic clock has stood still.
    boolean isStoreThere =
        running.stream().anyMatch(other -> Math.abs(other.excessOf(offset)) <= TOLERANCE_MICROS);
    if (lasted >= LASTING_MICROS || isStoreThere) {
      if (lasted >= LASTING_MICROS / 2) {
        jumps.add(new Jump(millisAt(now), (offset - course.offsetAt(now)) / 1_000, now));
        if (jumps.size() > JUMPS_KEPT) {
          jumps.remove();
        }
      }
      doubt = null;
      follow(offset, now);
    }
  }

  private void follow(long offset, long now) {
    if (offset != course.offset()) {
      long lead = course.offsetAt(now) - offset;
      course = new Course(offset, lead > 0 && lead <= SLEW_MAX_MICROS ? lead : 0, now);
    }
  }

  /**
   * Returns whether data that seem to have this age may be deleted for it. After a jump, that takes
   * as much elapsed time. At a start, the clocks and the log may all be wrong, so the clocks get
   * some minutes to be corrected.
   */
  public synchronized boolean vouchesFor(Duration age) {
    long before = elapsedMicros() - micros(age);
    return trustsWall
        || (isSettled
            && (isStartProven || settledMicros <= before)
            && (jumps.isEmpty() || jumps.getLast().atMicros() <= before));
  }

  /**
   * Returns the other times of the store that a user may mean by this one. There are some if the
   * store's time and the wall clocks have disagreed since this node's start.
   */
  public synchronized List<Long> otherMeanings(long millis) {
    long now = elapsedMicros();
    List<Jump> all = new ArrayList<>(jumps);
    if (doubt != null) {
      all.add(new Jump(millisAt(now), (doubt.offset() - course.offsetAt(now)) / 1_000, now));
    }
    List<Long> others = new ArrayList<>();
    for (Jump jump : all) {
      long other = millis - jump.millis();
      if (other >= settledMillis && other <= jump.fromMillis()) {
        others.add(other);
      } else if (other > jump.fromMillis() && millis <= jump.fromMillis() && jumps.contains(jump)) {
        others.add(jump.fromMillis()); // the store has passed this time twice
      }
    }
    return others;
  }
}
