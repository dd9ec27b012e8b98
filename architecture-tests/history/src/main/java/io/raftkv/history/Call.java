package io.raftkv.history;

import io.raftkv.domain.command.Precondition;
import java.util.stream.Collectors;

/** A client's call on one key. The text of a call is its form in {@link HistoryText}. */
public sealed interface Call {
  /** A call that changes the key if its precondition holds. */
  sealed interface Write extends Call {
    /** Returns the condition under which the call is applied. */
    Precondition precondition();
  }

  /**
   * Sets the value. A compare-and-set is a put with a precondition. If each put of a history has
   * its own value, the check is faster and finds more violations.
   */
  record Put(String value, Precondition precondition) implements Write {
    @Override
    public String toString() {
      return "put " + TokenEscaper.encode(value) + condition(precondition);
    }
  }

  /** Deletes the key if it exists. */
  record Delete(Precondition precondition) implements Write {
    @Override
    public String toString() {
      return "delete" + condition(precondition);
    }
  }

  /** Reads the key linearizably. A history must not contain stale reads. */
  record Read() implements Call {
    @Override
    public String toString() {
      return "read";
    }
  }

  private static String condition(Precondition precondition) {
    return switch (precondition) {
      case Precondition.None _ -> "";
      case Precondition.Exists _ -> " if exists";
      case Precondition.Absent _ -> " if absent";
      case Precondition.VersionIs(long version) -> " if version " + version;
      case Precondition.RevisionIn in ->
          " if revision "
              + in.revisions().stream().map(String::valueOf).collect(Collectors.joining(","));
    };
  }
}
