package io.raftkv.domain.command;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;

/**
 * A condition on one key, which a {@link Command.Txn} uses to choose its changes. As in etcd, the
 * version and the revisions of an absent key are 0, and no comparison of its value holds.
 *
 * @param relation the relation between the key's current state and the operand: {@code LESS} holds
 *     if the state is less than the operand
 */
public record Comparison(Key key, Relation relation, Operand operand) {
  /** A relation between two values. */
  public enum Relation {
    EQUAL,
    NOT_EQUAL,
    /** The first value is less than the second. */
    LESS,
    /** The first value is greater than the second. */
    GREATER;

    /** Returns whether a comparator's result satisfies this relation. */
    public boolean holds(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
        case LESS -> order < 0;
        case GREATER -> order > 0;
      };
    }
  }

  /** The property of the key to compare, and the value to compare it with. */
  public sealed interface Operand {
    /** The number of writes since the key was created. */
    record Version(long version) implements Operand {}

    /** The revision that created the key. */
    record CreateRevision(long revision) implements Operand {}

    /** The revision of the key's last write. */
    record ModRevision(long revision) implements Operand {}

    /** The value, compared by its unsigned bytes. */
    record Content(Value value) implements Operand {}

    /** The id of the lease to which the key is attached; {@link Command#NO_LEASE} if to none. */
    record Lease(long id) implements Operand {}
  }
}
