package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.plan.PlanRefusal;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.Target;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ChangeDiff} that never undoes half of a rename.
 *
 * <p>The history has no renames, only changes that have both written and deleted keys. For those,
 * the plan goes through the changes twice. First it restores keys, and notes the deleted ones that
 * cannot come back. Then it removes the created keys, except those that look like a noted one. Its
 * steps are atomic, so a conflict among the restored keys ends the plan before any removal.
 */
public final class UndoTarget implements Target {
  /** The most keys to note. Beyond that, each created key may be an only copy. */
  private static final int NOTED_MAX = 1_000;

  private final KeyRange range;
  private final ChangeSelection selection;
  private final ChangeDiff diff;
  private final @Nullable KeyValueStore hiddenChanges;
  private final Set<Long> lost = new TreeSet<>(); // the signatures of the noted keys
  private Pass pass;

  private boolean hasDeletedOutside;
  private boolean hasDeletedHidden;
  private long keysOutside;
  private @Nullable PlanRefusal refusal;

  /** The keys that a walk through the changes takes. */
  private enum Pass {
    ALL,
    RESTORED,
    REMOVED
  }

  /**
   * Creates the target.
   *
   * @param hiddenChanges counts the changes to keys that the caller may not read; null if there are
   *     none
   */
  public UndoTarget(
      Cursor from,
      KeyRange range,
      ChangeSelection selection,
      @Nullable KeyValueStore hiddenChanges) {
    this.hiddenChanges = hiddenChanges;
    this.range = range;
    this.selection = selection;
    boolean isRestoring = from.flag();
    boolean isRemoving = from.flag();
    pass = isRestoring ? Pass.RESTORED : isRemoving ? Pass.REMOVED : Pass.ALL;

    hasDeletedOutside = from.flag();
    hasDeletedHidden = from.flag();
    for (int left = from.count(); left > 0; left--) {
      lost.add(from.number());
    }
    diff = new ChangeDiff(from, range, selection, false);
  }

  /** Works as {@link ChangeDiff#survey}. */
  public @Nullable Survey survey() {
    return diff.survey();
  }

  /** Returns how many keys the changes have outside of the range; 0 on all pages but the first. */
  public long keysOutside() {
    return keysOutside;
  }

  @Override
  public CompletableFuture<List<List<Difference>>> compare(Reads reads, KeyRules rules) {
    return diff.compare(reads, rules)
        .thenCompose(found -> begin(reads).thenApplyAsync(_ -> select(found), reads.worker()));
  }

  private CompletableFuture<Void> begin(Reads reads) {
    Survey inside = diff.survey();
    if (inside == null) {
      return CompletableFuture.completedFuture(null);
    }
    pass = inside.mayHaveWritten() && inside.mayHaveDeleted() ? Pass.RESTORED : Pass.ALL;

    if (inside.keys() > 0 && !inside.unknown().isEmpty()) {
      refusal =
          new PlanRefusal(
              "unknown_change",
              "the history has no change " + inside.unknown().getFirst() + " of these keys");
    }
    return surveyOutside(reads).thenCompose(_ -> surveyHidden(reads, inside));
  }

  private CompletableFuture<Void> surveyHidden(Reads reads, Survey inside) {
    return hiddenChanges == null || !inside.mayHaveWritten()
        ? CompletableFuture.completedFuture(null)
        : inside
            .ofSameChanges(new Reads(hiddenChanges, reads.worker()))
            .thenAccept(hidden -> hasDeletedHidden = hidden.mayHaveDeleted());
  }

  private CompletableFuture<Void> surveyOutside(Reads reads) {
    List<KeyRange> others = KeyRanges.ALL.without(range).parts();
    return others.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : Survey.of(reads, others, selection)
            .thenAccept(
                outside -> {
                  keysOutside = outside.keys();
                  hasDeletedOutside = outside.mayHaveDeleted();
                });
  }

  private List<List<Difference>> select(List<List<Difference>> found) {
    List<Difference> selected = new ArrayList<>();
    for (Difference each : found.stream().map(List::getFirst).toList()) {
      VersionedValue wanted = each.wanted();
      VersionedValue now = each.now();
      if (wanted != null && pass != Pass.REMOVED) {
        if (pass == Pass.RESTORED && now == null && !each.isWrite() && lost.size() < NOTED_MAX) {
          lost.add(signature(wanted));
        }
        selected.add(each);
      } else if (wanted == null && pass != Pass.RESTORED) {
        boolean mayBeOnlyCopy =
            each.isWrite()
                && now != null
                && !lost.isEmpty()
                && (lost.size() >= NOTED_MAX || lost.contains(signature(now)));
        selected.add(mayBeOnlyCopy ? each.skipped(Obstacle.ONLY_COPY) : each);
      }
      if (wanted == null && each.isWrite() && refusal == null) {
        refusal = refusalOfRemoval();
      }
    }
    if (pass == Pass.RESTORED && !diff.hasMore()) {
      pass = Pass.REMOVED;
      diff.rewind();
    }
    return refusal == null ? selected.stream().map(List::of).toList() : List.of();
  }

  /** Returns why no created key may go; null if the plan sees all keys that the changes deleted. */
  private @Nullable PlanRefusal refusalOfRemoval() {
    if (hasDeletedHidden) {
      return new PlanRefusal(
          "hidden_rename",
          "the change has created these keys and deleted others that you may not read, as a rename does; ask somebody who may write both");
    }
    return hasDeletedOutside
        ? new PlanRefusal(
            "half_of_rename",
            "the change has created keys with the prefix and deleted others, as a rename does; undo it without a prefix")
        : null;
  }

  /** Returns a hash of what a rename keeps. */
  private static long signature(VersionedValue version) {
    return Objects.hash(version.value(), version.deadlineMillis(), version.lease());
  }

  @Override
  public Mode mode() {
    return pass == Pass.ALL ? Mode.EACH_KEY : Mode.ATOMIC_STEPS;
  }

  @Override
  public boolean hasMore() {
    return refusal == null && diff.hasMore();
  }

  @Override
  public void save(Cursor next) {
    next.add(pass == Pass.RESTORED).add(pass == Pass.REMOVED);
    next.add(hasDeletedOutside).add(hasDeletedHidden).add(lost.size());
    lost.forEach(next::add);
    diff.save(next);
  }

  @Override
  public @Nullable PlanRefusal refusal() {
    return refusal;
  }
}
