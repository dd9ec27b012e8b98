package io.raftkv.history;

import java.util.List;
import java.util.stream.Collectors;

/** The result of the linearizability check. */
public sealed interface Verdict {
  /** Returns the verdict as text for people, in several lines if necessary. */
  String describe();

  /**
   * Some order of the operations explains all results.
   *
   * @param configurations the number of configurations that the search visited
   */
  record Linearizable(long configurations) implements Verdict {
    @Override
    public String describe() {
      return "linearizable (" + configurations + " configurations visited)";
    }
  }

  /**
   * No order of the operations on one key explains their results.
   *
   * @param prefix the longest order that was found
   * @param state the key's state after the operations of {@code prefix}
   * @param unplaced the remaining operations that were under way at this point; whichever of them
   *     comes next, the others no longer fit
   */
  record Violated(
      String key, List<Operation<?, ?>> prefix, String state, List<Operation<?, ?>> unplaced)
      implements Verdict {
    private static final int PRINTED_MAX = 12;

    public Violated {
      prefix = List.copyOf(prefix);
      unplaced = List.copyOf(unplaced);
    }

    @Override
    public String describe() {
      int hidden = Math.max(0, prefix.size() - PRINTED_MAX);
      return "not linearizable: key "
          + key
          + "\nthe longest order found has "
          + prefix.size()
          + " operations"
          + (hidden > 0 ? ", the last of them:" : ":")
          + lines(prefix.subList(hidden, prefix.size()))
          + "\nthen the key is: "
          + state
          + "\nand none of these concurrent operations fits:"
          + lines(unplaced);
    }

    private static String lines(List<Operation<?, ?>> operations) {
      return operations.stream().map(o -> "\n  " + o).collect(Collectors.joining());
    }
  }

  /**
   * The search for one key reached a limit, and no other key was found to be violated.
   *
   * @param configurations the number of configurations that the search visited for this key
   * @param why the limit that was reached
   */
  record Undecided(String key, long configurations, String why) implements Verdict {
    @Override
    public String describe() {
      return "undecided: key "
          + key
          + ": "
          + why
          + " after "
          + configurations
          + " configurations. Raise the limits of the search, or shorten the history";
    }
  }
}
