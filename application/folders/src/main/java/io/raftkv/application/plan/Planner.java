package io.raftkv.application.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes one page of a plan: the keys with their steps, and on the last page the verdict. */
public final class Planner {
  private final Totals totals;
  private final Steps steps;
  private final QuotaCheck quotas;
  private final Target target;
  private final KeyRules rules;
  private final @Nullable String expectedState;

  /**
   * A key of the plan.
   *
   * @param step the number of the request that has the key; 0 if none has it
   */
  public record Line(Difference difference, long step) {}

  /**
   * A page.
   *
   * @param totals those of this page and of all earlier ones
   * @param next the cursor of the next page; null on the last one
   * @param refusal null unless this is the last page, and the plan must not be written
   */
  public record Page(
      Target target,
      List<Line> lines,
      boolean isAtomic,
      Totals totals,
      long steps,
      @Nullable String next,
      @Nullable PlanRefusal refusal) {}

  /**
   * Creates the planner for the page at a cursor.
   *
   * @param target creates the target from the rest of the cursor
   * @param expectedState the {@link Totals#state} of a preview; null if there was none
   * @throws Cursor.Invalid if no page has returned the cursor
   */
  public Planner(
      Cursor from,
      Function<Cursor, Target> target,
      KeyRules rules,
      @Nullable String expectedState) {
    this.totals = new Totals(from);
    this.steps = new Steps(from, rules.limits());
    this.quotas = new QuotaCheck(from, rules.limits());
    this.target = target.apply(from);
    this.rules = rules;
    this.expectedState = expectedState;
  }

  /** Makes the page. Call this once. */
  public CompletableFuture<Reads.Reply<Page>> page(Reads reads) {
    return Reads.reply(target.compare(reads, rules).thenApplyAsync(this::pageOf, reads.worker()));
  }

  private Page pageOf(List<List<Difference>> keys) {
    boolean isAtomic = target.mode() != Target.Mode.EACH_KEY;
    int sharedBytes =
        keys.isEmpty()
            ? 0
            : keys.getFirst().getFirst().key().sharedPrefixLength(keys.getLast().getFirst().key());
    List<Line> lines = new ArrayList<>();
    for (List<Difference> together : keys) {
      together.forEach(totals::add);
      if (target instanceof ImportTarget) {
        together.forEach(totals::addToState);
      }
      Difference first = together.getFirst();
      if (together.stream().anyMatch(Difference::isWrite)) {
        if (steps.add(together, isAtomic)) {
          quotas.endStep();
        }
        together.stream()
            .filter(Difference::isWrite)
            .forEach(write -> quotas.add(write, sharedBytes, isAtomic));
        together.forEach(each -> lines.add(new Line(each, steps.number())));
      } else if (first.obstacle() != null) {
        lines.add(new Line(first, 0));
      } else if (target.reliesOnUnchanged() && steps.addKept(first)) {
        lines.add(new Line(first, steps.number()));
      }
    }
    if (!target.hasMore()) {
      return new Page(target, lines, isAtomic, totals, steps.count(), null, refusal());
    }
    Cursor next = new Cursor("");
    totals.save(next);
    steps.save(next);
    quotas.save(next);
    target.save(next);
    return new Page(target, lines, isAtomic, totals, steps.count(), next.toString(), null);
  }

  private @Nullable PlanRefusal refusal() {
    long skipped = totals.get(Totals.Count.SKIP);
    PlanRefusal why = target.refusal();
    if (why == null && expectedState != null) {
      why = totals.differenceFrom(expectedState);
    }
    if (why == null && skipped > 0 && target.mode() == Target.Mode.ALL_KEYS) {
      why =
          new PlanRefusal(
              "keys_refused", skipped + (skipped == 1 ? " key" : " keys") + " cannot be written");
    }
    return why == null ? quotas.refusal() : why;
  }
}
