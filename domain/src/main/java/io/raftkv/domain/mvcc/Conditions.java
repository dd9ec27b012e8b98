package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluates a command's comparisons and preconditions against a key's current version. */
public final class Conditions {
  private Conditions() {}

  /** Returns whether a key's current version, or an absent key, satisfies the comparison. */
  public static boolean hold(
      Comparison.Relation relation, Comparison.Operand operand, @Nullable VersionedValue current) {
    return switch (operand) {
      case Comparison.Operand.Version(long version) ->
          relation.holds(Long.compare(current == null ? 0 : current.version(), version));
      case Comparison.Operand.CreateRevision(long created) ->
          relation.holds(Long.compare(current == null ? 0 : current.createRevision(), created));
      case Comparison.Operand.ModRevision(long written) ->
          relation.holds(Long.compare(current == null ? 0 : current.modRevision(), written));
      case Comparison.Operand.Content(Value value) ->
          current != null && relation.holds(current.value().compareTo(value));
      case Comparison.Operand.Lease(long lease) ->
          relation.holds(Long.compare(current == null ? Command.NO_LEASE : current.lease(), lease));
    };
  }

  /** Returns whether a key's current version, or an absent key, satisfies the precondition. */
  public static boolean hold(Precondition precondition, @Nullable VersionedValue current) {
    return switch (precondition) {
      case Precondition.None _ -> true;
      case Precondition.Exists _ -> current != null;
      case Precondition.Absent _ -> current == null;
      case Precondition.VersionIs(long version) -> current != null && current.version() == version;
      case Precondition.RevisionIn(List<Long> revisions) ->
          current != null && revisions.contains(current.modRevision());
    };
  }
}
