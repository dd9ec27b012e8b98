package io.raftkv.client;

/**
 * A condition of an {@link OrderedTransaction}, which every key of a range must meet. If the range
 * has no key, the condition evaluates a key that does not exist, as a {@link Comparison} does.
 * Immutable.
 *
 * @param operand the property to compare, with the expected value
 */
public record Condition(KeyRange range, Comparison.Relation relation, Comparison.Operand operand) {
  /** Returns the condition that a comparison of a single key holds. */
  public static Condition of(Comparison comparison) {
    return new Condition(
        KeyRange.key(comparison.key()), comparison.relation(), comparison.operand());
  }

  /** Returns the condition that a range has no keys. */
  public static Condition isEmpty(KeyRange range) {
    return each(range, Comparison.Relation.EQUAL, new Comparison.Operand.Version(0));
  }

  /** Returns the condition that each key of a range satisfies a comparison. */
  public static Condition each(
      KeyRange range, Comparison.Relation relation, Comparison.Operand operand) {
    return new Condition(range, relation, operand);
  }
}
