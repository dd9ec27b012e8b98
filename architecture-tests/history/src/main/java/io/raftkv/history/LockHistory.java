package io.raftkv.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The history of one lock, with its check: the holders, and the writes that they guarded with their
 * fencing tokens. The rules are:
 *
 * <ul>
 *   <li>No two holders have the same token.
 *   <li>Tokens rise: nobody is confirmed as the holder after a holder with a larger token was.
 *   <li>No guarded write comes after one with a larger token.
 * </ul>
 *
 * Thread-safe.
 */
public final class LockHistory {
  private final String name;
  private final List<Held> held = new ArrayList<>();
  private final List<Guarded> guarded = new ArrayList<>();

  /**
   * Creates an empty history.
   *
   * @param name the name of the lock, for messages
   */
  public LockHistory(String name) {
    this.name = name;
  }

  /**
   * A confirmation that a client held the lock, at some time between request and response.
   *
   * @param holder a name that no other holder has
   */
  public record Held(String holder, long token, long invokedNanos, long returnedNanos) {}

  /**
   * A write that was made because the lock's token was still valid.
   *
   * @param revision the revision that the write created
   */
  public record Guarded(long token, long revision) {}

  /** Adds a confirmed holder. */
  public synchronized void add(Held confirmed) {
    held.add(confirmed);
  }

  /** Adds a guarded write. The same write may be added several times. */
  public synchronized void add(Guarded write) {
    guarded.add(write);
  }

  /** Returns the number of different holders. */
  public synchronized long holders() {
    return held.stream().map(Held::holder).distinct().count();
  }

  /** Returns the number of guarded writes. */
  public synchronized long writes() {
    return guarded.stream().map(Guarded::revision).distinct().count();
  }

  /** Returns the contradictions to the rules. */
  public synchronized List<String> violations() {
    List<String> violations = new ArrayList<>();
    Map<Long, Held> holders = new HashMap<>();
    for (Held one : held) {
      Held other = holders.putIfAbsent(one.token(), one);
      if (other != null && !other.holder().equals(one.holder())) {
        violations.add(name + " has two holders with one token: " + other + " and " + one);
      }
    }
    addFallingTokens(violations);
    Guarded highest = null;
    for (Guarded write :
        guarded.stream().sorted(Comparator.comparingLong(Guarded::revision)).toList()) {
      if (highest != null && write.token() < highest.token()) {
        violations.add(name + " let a former holder write: " + write + " came after " + highest);
      }
      highest = highest == null || write.token() > highest.token() ? write : highest;
    }
    return violations;
  }

  private void addFallingTokens(List<String> violations) {
    PriorityQueue<Held> underWay =
        new PriorityQueue<>(Comparator.comparingLong(Held::returnedNanos));
    @Nullable Held highest = null;
    for (Held one : held.stream().sorted(Comparator.comparingLong(Held::invokedNanos)).toList()) {
      for (Held ended = underWay.peek();
          ended != null && ended.returnedNanos() < one.invokedNanos();
          ended = underWay.peek()) {
        underWay.remove();
        highest = highest == null || ended.token() > highest.token() ? ended : highest;
      }
      if (highest != null && one.token() < highest.token()) {
        violations.add(name + " went back to a former holder: " + one + " came after " + highest);
      }
      underWay.add(one);
    }
  }
}
