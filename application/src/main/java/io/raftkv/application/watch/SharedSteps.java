package io.raftkv.application.watch;

import io.raftkv.application.watch.ChangeFilter.Step;
import java.util.List;

/**
 * The steps of one read, for all watches with equal filters. Their memory counts once, for as long
 * as any watch holds them. Only the thread of the watches holds and releases them.
 */
final class SharedSteps {
  private final List<Step> steps;
  private final long bytes;
  private int holders;

  SharedSteps(List<Step> steps) {
    this.steps = steps;
    this.bytes = steps.stream().mapToLong(Step::bytes).sum();
  }

  /** Returns a cursor at the step with this index. */
  Cursor from(int first) {
    return new Cursor(first);
  }

  /** The steps that one watch has not taken yet. */
  final class Cursor {
    private int next;

    private Cursor(int next) {
      this.next = next;
    }

    boolean isEmpty() {
      return next == steps.size();
    }

    Step first() {
      return steps.get(next);
    }

    Step last() {
      return steps.getLast();
    }

    void removeFirst() {
      next++;
    }

    /** Returns the memory that no other watch has held before. */
    long hold() {
      return holders++ == 0 ? bytes : 0;
    }

    /** Returns the memory that no other watch holds any more. */
    long release() {
      return --holders == 0 ? bytes : 0;
    }
  }
}
