package io.raftkv.application.clock;

import io.raftkv.domain.command.CommandBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store's time on one node. It advances by the monotonic clock, and stays near the wall clocks
 * of a majority of the voters. A standalone server is its own majority. Thread-safe.
 *
 * <p>A node that starts takes the time of the running members. Without any, it takes the wall
 * clocks' time, but none before that of the log. Its time is <em>settled</em> from then on, and
 * <em>confirmed</em> once a majority's clocks have agreed with it. A confirmed time follows a jump
 * of those clocks only once the jump has lasted.
 *
 * <p>While the time is in doubt, data end by its earliest value ({@link #expiry}, {@link
 * #horizon}), and credentials by its latest ({@link #latestMillis}).
 */
public final class StoreClock implements StoreTime {
  /** The largest difference between two clocks that is no jump. */
  public static final Duration TOLERANCE = Duration.ofSeconds(2);

  /** The largest error that the store does not correct in the deadlines of keys. */
  public static final Duration PRECISION = Duration.ofMillis(CommandBatch.LATE_MILLIS);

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

  /** The time after a correction in which the members that know of it extend the deadlines. */
  private static final Duration CORRECTING = Duration.ofSeconds(15);

  /** The longest time for which a request with a deadline waits for its turn. */
  static final Duration IN_FLIGHT = Duration.ofSeconds(3);

  private final InstantSource wall;
  private final LongSupplier nanoTime;
  private final long originNanos;
  private final boolean trustsWall;
  private final PeerClocks peers;
  private final LeadCheck leadCheck = new LeadCheck();
  private volatile Supplier<List<String>> voters;
  private volatile LongSupplier logMillis = () -> 0;
  private volatile Course course;
  private volatile boolean isSettled;
  private volatile boolean isShared;
  private volatile long steadyFromMicros;
  private volatile boolean isConfirmed;
  private volatile long startLogMillis;

  /**
   * The monotonic time until which every forward jump counts as a {@link Correction}, because a
   * shard's log has shown that this node has given deadlines by too early a time.
   */
  private volatile long correctsUntilMicros = Long.MIN_VALUE;

  private volatile Bounds bounds = Bounds.NONE;
  private long settledMicros; // guarded by this
  private long settledMillis; // guarded by this
  private boolean isPeerCorrecting; // guarded by this
  private long formerJumpMillis; // guarded by this

  /** Whether the clocks have agreed with the time well after the start. Guarded by this. */
  private boolean isStartProven;

  private @Nullable Offset lastMajority; // guarded by this
  private @Nullable Disagreement disagreement; // guarded by this
  private @Nullable Doubt doubt; // guarded by this
  private final Jumps jumps = new Jumps(); // guarded by this

  /** The offset of the earliest time when a majority last responded. Guarded by this. */
  private @Nullable Long lastEarliest;

  private volatile List<Correction> corrections = List.of();

  /** An offset from the monotonic clock, which is reached once a lead has been lost. */
  private record Course(long offset, long lead, long sinceMicros) {
    long offsetAt(long micros) {
      return offset + lead - Math.clamp((micros - sinceMicros) / 2, 0, lead);
    }
  }

  /** A jump of the majority's clocks to an offset, which the time has not followed. */
  private record Doubt(long offset, long sinceMicros) {}

  /**
   * The range in which the true time may be, in microseconds.
   *
   * @param earliest the offset of the earliest time of a member that no majority contradicts
   * @param ahead the lead of the latest such time over this node's
   * @param wallsAhead the lead of wall clocks that may be right
   * @param doubtSinceMicros the monotonic time since which something disagrees; else {@link #NEVER}
   * @param validUntilMicros the monotonic time at which the readings are too old
   */
  private record Bounds(
      long earliest, long ahead, long wallsAhead, long doubtSinceMicros, long validUntilMicros) {
    static final long NEVER = Long.MAX_VALUE;
    static final Bounds NONE = new Bounds(0, 0, 0, NEVER, Long.MIN_VALUE);
  }

  /**
   * The time by which keys expire.
   *
   * @param millis the earliest value of the store's time; {@link #UNKNOWN} if no key may expire
   * @param corrections the recent forward jumps of this value, oldest first
   * @param isPaused whether some member has just had such a jump, so that no key may expire yet
   */
  public record Expiry(long millis, List<Correction> corrections, boolean isPaused) {
    /** Creates the time of a clock that is trusted. */
    public Expiry(long millis) {
      this(millis, List.of(), false);
    }
  }

  /**
   * A forward jump of the time by which keys expire. The deadlines from before it may be too early
   * by its size.
   *
   * @param toMillis the time after the jump
   * @param atMicros the monotonic time of the jump
   * @param isOfStart whether the jump lies between the last run and this one
   */
  public record Correction(long millis, long toMillis, long atMicros, boolean isOfStart) {}

  /**
   * The time of another node, as it reports it.
   *
   * @param millis the store's time; {@link #UNKNOWN} if it is not settled, or not reported
   * @param isConfirmed whether a majority's clocks have ever agreed with it
   * @param isCorrecting whether it has just had a {@link Correction}
   */
  public record Report(long millis, boolean isConfirmed, boolean isCorrecting) {
    public static final Report NONE = new Report(UNKNOWN, false, false);
  }

  /**
   * A difference between this node's clocks and those of other voters, which no majority decides.
   */
  public record Disagreement(List<String> nodes, Duration size) {}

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

  /**
   * Sets the {@link #openJumpMillis} with which the last run has ended. Call this before a start.
   */
  public synchronized void resume(long jumpMillis) {
    formerJumpMillis = jumpMillis;
  }

  /**
   * Returns the size of a forward jump of the clocks that the time has not followed yet; else 0. A
   * restart would follow it at once, and so must know of it.
   */
  public synchronized long openJumpMillis() {
    if (!isSettled) {
      return formerJumpMillis;
    }
    long micros = doubt == null ? 0 : doubt.offset() - course.offset();
    return micros > micros(PRECISION) ? Math.ceilDiv(micros, 1_000) : 0;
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
    Offset majority =
        peers.of(voters.get(), new Offset(offset, offset), elapsedMicros()).ofMajority();
    return majority == null || isShared ? 0 : majority.excessOf(offset) / 1_000;
  }

  /**
   * Returns the batch with this leader's time; empty if the batch must be offered again later. The
   * deadlines of a batch that is far ahead are moved back, but only after a {@link LeadCheck}.
   */
  public Optional<CommandBatch> stamp(CommandBatch batch) {
    long now = elapsedMicros();
    long own = millis();
    CommandBatch stamped = batch.withLeaderTime(own);
    if (trustsWall
        || batch.proposedAtMillis() < own + CommandBatch.CLOCKS_APART_MILLIS
        || stamped.commands().equals(batch.commands())) {
      return Optional.of(stamped);
    }
    VoterClocks clocks = peers.of(voters.get(), readWall(), now);
    return leadCheck.passes(batch.proposedAtMillis(), own, clocks, now)
        ? Optional.of(stamped)
        : Optional.empty();
  }

  /** Returns the time of the wall clock, for a report to other nodes. */
  public long wallMillis() {
    return wall.millis();
  }

  /** Returns the time for a report to other nodes. */
  public Report report() {
    return isSettled
        ? new Report(millis(), trustsWall || isConfirmed, isCorrecting(elapsedMicros()))
        : Report.NONE;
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

  /** Returns the same for alarms; 0 while the store's time may itself be that of a wrong clock. */
  public long settledAheadMillis() {
    return isSettled && disagreement() == null ? aheadMillis() : 0;
  }

  /** Returns what keeps the members from one confirmed time; null if nothing does. */
  public synchronized @Nullable Disagreement disagreement() {
    return disagreement;
  }

  /** Returns the monotonic time for {@link #compare}. */
  public long nanoTime() {
    return nanoTime.getAsLong();
  }

  /**
   * Notes the clocks in another node's response, which has just arrived.
   *
   * @param askedNanos the {@link #nanoTime} before the request was sent
   */
  public void compare(String nodeId, long askedNanos, long wallMillis, Report store) {
    long from = (askedNanos - originNanos) / 1_000;
    long to = elapsedMicros();
    peers.put(
        nodeId,
        new PeerClocks.Reading(
            Offset.of(wallMillis, from, to),
            store.millis() == UNKNOWN ? null : Offset.of(store.millis(), from, to),
            store.isConfirmed(),
            store.isCorrecting(),
            from));
  }

  @Override
  public boolean settle() {
    if (!isSettled) {
      adjust();
    }
    return isSettled;
  }

  /** Returns false just after a start with a wrong clock: a request may still go by that one. */
  @Override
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
      VoterClocks clocks = peers.of(names, own, elapsedMicros());
      Offset majority = clocks.ofMajority();
      lastMajority = majority;
      if (!isSettled) {
        start(clocks, own, majority, log);
      }
      if (isSettled) {
        boolean wasConfirmed = confirm(clocks);
        if (majority != null) {
          approach(majority.nearest(course.offset()), clocks);
        }
        var _ = confirm(clocks);
        review(clocks, own, wasConfirmed);
      }
    }
  }

  /** Notes whether the time is confirmed now, and returns whether it has ever been. */
  private boolean confirm(VoterClocks clocks) {
    if (clocks.confirm(course.offset()) || clocks.isConfirmedElsewhere(course.offset())) {
      isConfirmed = true;
    }
    return isConfirmed;
  }

  private void start(VoterClocks clocks, Offset own, @Nullable Offset majority, long log) {
    List<Offset> running = clocks.storeTimes();
    long now = elapsedMicros();
    long offset = own.nearest(course.offset());
    long ofLog = Math.max(0, log) * 1_000 - now;
    if (!running.isEmpty()) {
      offset = chosenAmong(running, clocks).nearest(offset);
    } else if (majority != null) {
      // An empty log has no deadlines that a wrong clock could end, so fewer clocks may decide.
      offset = Math.max(ofLog, firstOffset(log == 0 ? clocks.ofKnown() : majority, offset, ofLog));
    }
    if (Math.abs(offset - course.offset()) > TOLERANCE_MICROS) {
      steadyFromMicros = now + micros(IN_FLIGHT);
    }
    course = new Course(offset, 0, now);
    if (!running.isEmpty() || (majority != null && log != UNKNOWN)) {
      settledMicros = now;
      settledMillis = millisAt(now);
      startLogMillis = log;
      lastEarliest = offset;
      // If the clocks are back where the log is, their jump was the error.
      if (running.isEmpty()
          && formerJumpMillis > 0
          && settledMillis - log >= formerJumpMillis - TOLERANCE.toMillis()) {
        corrections = List.of(new Correction(formerJumpMillis, settledMillis, now, true));
      }
      isSettled = true;
    }
  }

  /** Chooses a running member's time that the wall clocks confirm, or else the earliest. */
  private static Offset chosenAmong(List<Offset> running, VoterClocks clocks) {
    return Collections.min(
        running,
        Comparator.comparing((Offset time) -> !clocks.confirm(time.least()))
            .thenComparingLong(Offset::most));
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
  @Override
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
        correctsUntilMicros = now + LASTING_MICROS;
        steadyFromMicros = now + micros(IN_FLIGHT);
      }
    }
  }

  private void approach(long offset, VoterClocks clocks) {
    long now = elapsedMicros();
    if (Math.abs(offset - course.offset()) <= TOLERANCE_MICROS) {
      doubt = null;
      isStartProven |= now - settledMicros >= LASTING_MICROS && clocks.confirm(offset);
      follow(offset, now);
      return;
    }
    if (doubt == null || Math.abs(offset - doubt.offset()) > TOLERANCE_MICROS) {
      doubt = new Doubt(offset, now);
    }
    long lasted = now - doubt.sinceMicros();
    // Another member has followed the jump already, or this node's monotonic clock has stood still.
    boolean isStoreThere = clocks.storeTimes().stream().anyMatch(other -> other.isNear(offset));
    // The log confirms a time, too: clocks that are behind it must wait.
    boolean yields =
        !isConfirmed
            && clocks.confirm(offset)
            && (now + offset + TOLERANCE_MICROS) / 1_000 >= startLogMillis;
    if (lasted >= LASTING_MICROS || isStoreThere || yields) {
      if (lasted >= LASTING_MICROS / 2 || !isConfirmed) {
        jumps.add(jumpTo(doubt, now));
      }
      doubt = null;
      follow(offset, now);
    }
  }

  private Jumps.Jump jumpTo(Doubt open, long now) {
    long size = (open.offset() - course.offsetAt(now)) / 1_000;
    return new Jumps.Jump(millisAt(open.sinceMicros()), millisAt(now), size, now);
  }

  /** Notes how far the true time may be from this node's, and whether that was just corrected. */
  private void review(VoterClocks clocks, Offset ownWall, boolean wasConfirmed) {
    long now = elapsedMicros();
    long own = course.offset();
    Offset stores = clocks.storeRange(own);
    Offset majority = clocks.ofMajority();
    // Wall clocks that differ put only a time in doubt that they have never confirmed.
    Offset walls =
        !isConfirmed && majority != null && majority.width() > TOLERANCE_MICROS
            ? majority
            : new Offset(own, own);
    long latestWall = Math.max(doubt != null ? doubt.offset() : own, walls.most());
    Bounds before = bounds;
    if (!corrections.isEmpty() && now - corrections.getLast().atMicros() > LASTING_MICROS) {
      corrections = List.of();
    }
    isPeerCorrecting = clocks.others().values().stream().anyMatch(PeerClocks.Reading::isCorrecting);
    if (clocks.hasMajority()) {
      // A node that only catches up after its own pause has had no doubt, or only for a moment.
      boolean counts =
          !wasConfirmed
              || before.doubtSinceMicros() <= now - TOLERANCE_MICROS
              || now < correctsUntilMicros;
      if (counts && lastEarliest != null && stores.least() - lastEarliest > micros(PRECISION)) {
        addCorrection(stores.least() - lastEarliest, stores.least(), now);
      }
      lastEarliest = stores.least();
    }
    long width = Math.max(stores.width(), walls.width());
    List<String> differing = width > 0 ? clocks.differingFrom(ownWall, own) : List.of();
    disagreement =
        differing.isEmpty() ? null : new Disagreement(differing, Duration.ofMillis(width / 1_000));
    bounds =
        new Bounds(
            stores.least(),
            stores.most() - own,
            Math.max(0, latestWall - own),
            doubt != null || width > 0 ? Math.min(now, before.doubtSinceMicros()) : Bounds.NEVER,
            clocks.isAlone() ? Long.MIN_VALUE : validUntil(clocks));
  }

  private void addCorrection(long micros, long toOffset, long now) {
    Correction added =
        new Correction(Math.ceilDiv(micros, 1_000), (now + toOffset) / 1_000, now, false);
    corrections = Stream.concat(corrections.stream(), Stream.of(added)).toList();
  }

  private boolean isCorrecting(long now) {
    List<Correction> recent = corrections;
    return !recent.isEmpty() && now - recent.getLast().atMicros() < micros(CORRECTING);
  }

  private static long validUntil(VoterClocks clocks) {
    return clocks.others().values().stream()
        .mapToLong(reading -> reading.askedMicros() + micros(PRECISION))
        .max()
        .orElse(Long.MAX_VALUE);
  }

  private void follow(long offset, long now) {
    if (offset != course.offset()) {
      long lead = course.offsetAt(now) - offset;
      course = new Course(offset, lead > 0 && lead <= SLEW_MAX_MICROS ? lead : 0, now);
    }
  }

  /**
   * Returns the time by which keys expire. A member needs a recent reading of another one for that,
   * since its own monotonic clock may have jumped.
   */
  @Override
  public synchronized Expiry expiry() {
    if (trustsWall) {
      return new Expiry(millis());
    }
    long now = elapsedMicros();
    return new Expiry(
        now <= bounds.validUntilMicros() ? Math.floorDiv(now + bounds.earliest(), 1_000) : UNKNOWN,
        corrections,
        isPeerCorrecting || isCorrecting(now));
  }

  /**
   * Returns the latest time of the store that is certainly this long ago; {@link #UNKNOWN} if there
   * is none. A jump adds its size to the age for as long. At a start, the clocks and the log may
   * all be wrong, so the clocks get some minutes to be corrected.
   */
  @Override
  public synchronized long horizon(Duration age) {
    long before = elapsedMicros() - micros(age);
    long earliest = expiry().millis();
    return earliest != UNKNOWN && (trustsWall || isStartProven || settledMicros <= before)
        ? Math.max(UNKNOWN, earliest - age.toMillis() - jumps.forwardMillisSince(before))
        : UNKNOWN;
  }

  /**
   * Returns the time by which a credential ends: the latest that may be true. A credential that was
   * issued during the present doubt ages by elapsed time, so that users can still log in.
   */
  @Override
  public long latestMillis(long issuedMillis) {
    Bounds known = bounds;
    if (known.doubtSinceMicros() == Bounds.NEVER) {
      return millis();
    }
    // Tokens have whole seconds.
    boolean isNew =
        issuedMillis >= millisAt(known.doubtSinceMicros()) / 1_000 * 1_000
            && issuedMillis > startLogMillis;
    return millis() + Math.max(known.ahead(), isNew ? 0 : known.wallsAhead()) / 1_000;
  }

  @Override
  public boolean givesCredentials() {
    return settle() && bounds.ahead() <= micros(PRECISION);
  }

  /**
   * Returns the other times of the store that a user may mean by this one. There are some if the
   * store's time and the wall clocks have disagreed since this node's start.
   */
  @Override
  public synchronized List<Long> otherMeanings(long millis) {
    Jumps.Jump open = doubt == null ? null : jumpTo(doubt, elapsedMicros());
    return jumps.otherMeanings(millis, settledMillis, open);
  }
}
