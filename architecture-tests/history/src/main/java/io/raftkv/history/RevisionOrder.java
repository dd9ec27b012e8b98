package io.raftkv.history;

import static io.raftkv.history.Reply.NOT_STATED;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the store's revisions agree with real time across all keys, in O(n log n). A check
 * of single keys cannot show that. The rules are:
 *
 * <ul>
 *   <li>No two requests create the same revision. No key shows a revision that a write to another
 *       key created. Operations of one process with the same time of invocation belong to one
 *       request.
 *   <li>A write creates a revision larger than all that were created or shown by operations that
 *       ended before the write began.
 *   <li>A read never states a smaller revision of the store than operations that ended before the
 *       read began.
 *   <li>No read shows a revision of its key that is larger than the store's.
 * </ul>
 *
 * Open operations are ignored. Thread-safe.
 */
public final class RevisionOrder {
  private RevisionOrder() {}

  /** The result of the check. */
  public sealed interface Verdict {
    /** The revisions agree with real time. {@code compared} operations stated a revision. */
    record InOrder(int compared) implements Verdict {}

    /**
     * Two operations contradict each other.
     *
     * @param why the contradiction, for people
     * @param first the operation that {@code second} contradicts
     */
    record OutOfOrder(String why, Operation<Call, Reply> first, Operation<Call, Reply> second)
        implements Verdict {
      /** Returns the contradiction and both operations, in three lines. */
      public String describe() {
        return "revisions out of order: " + why + "\n  " + first + "\n  " + second;
      }
    }
  }

  /**
   * The revisions that a reply states.
   *
   * @param made the revision that the operation created
   * @param ofKey the revision of the key's last write
   * @param ofStore the store's revision when the operation took effect
   */
  private record Stated(Operation<Call, Reply> operation, long made, long ofKey, long ofStore) {
    static Stated by(Operation<Call, Reply> operation) {
      return switch (operation.result()) {
        case null -> new Stated(operation, NOT_STATED, NOT_STATED, NOT_STATED);
        case Reply.Written(_, long revision) ->
            new Stated(operation, revision, revision, NOT_STATED);
        case Reply.Deleted deleted ->
            deleted.madeRevision()
                ? new Stated(operation, deleted.revision(), deleted.revision(), NOT_STATED)
                : new Stated(operation, NOT_STATED, NOT_STATED, deleted.revision());
        case Reply.Failed(_, long current) ->
            new Stated(operation, NOT_STATED, current == 0 ? NOT_STATED : current, NOT_STATED);
        case Reply.Found(_, _, long revision, long store) ->
            new Stated(operation, NOT_STATED, revision, store);
        case Reply.Absent(long store) -> new Stated(operation, NOT_STATED, NOT_STATED, store);
      };
    }

    /** Returns the revision that the store had reached, at least, when the operation ended. */
    long reached() {
      return Math.max(ofKey, ofStore);
    }

    boolean isOfSameRequest(Stated other) {
      return operation.process() == other.operation.process()
          && operation.invokedNanos() == other.operation.invokedNanos();
    }
  }

  /** Returns the verdict on a history, whose operations may be in any order. */
  public static Verdict check(List<Operation<Call, Reply>> history) {
    List<Stated> stated =
        history.stream()
            .map(Stated::by)
            .filter(s -> s.reached() != NOT_STATED)
            .sorted(Comparator.comparingLong(s -> s.operation().invokedNanos()))
            .toList();
    Verdict wrong = findSharedRevision(stated);
    if (wrong == null) {
      wrong = findLateRevision(stated);
    }
    return wrong == null ? new Verdict.InOrder(stated.size()) : wrong;
  }

  private static @Nullable Verdict findSharedRevision(List<Stated> all) {
    Map<Long, Stated> makers = new HashMap<>();
    for (Stated one : all) {
      if (one.made() != NOT_STATED) {
        Stated other = makers.put(one.made(), one);
        if (other != null && !other.isOfSameRequest(one)) {
          return wrong("both created revision " + one.made(), other, one);
        }
      }
    }
    for (Stated one : all) {
      Stated maker = makers.get(one.ofKey());
      if (maker != null
          && !maker.operation().key().equals(one.operation().key())
          && !maker.isOfSameRequest(one)) {
        return wrong("revision " + one.ofKey() + " belongs to another key", maker, one);
      }
      if (one.ofStore() != NOT_STATED && one.ofKey() > one.ofStore()) {
        return wrong("the key's revision is larger than the store's", one, one);
      }
    }
    return null;
  }

  private static @Nullable Verdict findLateRevision(List<Stated> byInvocation) {
    PriorityQueue<Stated> underWay =
        new PriorityQueue<>(Comparator.comparingLong(s -> s.operation().returnedNanos()));
    Stated highest = null;
    for (Stated one : byInvocation) {
      long now = one.operation().invokedNanos();
      for (Stated ended = underWay.peek();
          ended != null && ended.operation().returnedNanos() < now;
          ended = underWay.peek()) {
        underWay.remove();
        highest = highest == null || ended.reached() > highest.reached() ? ended : highest;
      }
      if (highest != null) {
        long before = highest.reached();
        if (one.made() != NOT_STATED && one.made() <= before) {
          return wrong(
              "revision " + one.made() + " was created after the store had reached " + before,
              highest,
              one);
        }
        if (one.ofStore() != NOT_STATED && one.ofStore() < before) {
          return wrong(
              "the store went back from revision " + before + " to " + one.ofStore(), highest, one);
        }
      }
      underWay.add(one);
    }
    return null;
  }

  private static Verdict wrong(String why, Stated first, Stated second) {
    return new Verdict.OutOfOrder(why, first.operation(), second.operation());
  }
}
