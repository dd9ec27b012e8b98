package io.raftkv.client;

/**
 * A condition of a transaction on one key. A key that does not exist has version 0 and revisions 0.
 * No comparison with its value holds. Immutable.
 *
 * @param operand the property to compare, with the expected value
 */
public record Comparison(ByteSequence key, Relation relation, Operand operand) {
  /** The relation of the stored operand to the expected one. */
  public enum Relation {
    /** The two are equal. */
    EQUAL,
    /** The two differ. */
    NOT_EQUAL,
    /** The stored operand is less. Values are compared as unsigned bytes. */
    LESS,
    /** The stored operand is greater. */
    GREATER
  }

  /** A property of a key, with its expected value. */
  public sealed interface Operand {
    /** The number of writes since the key was created. */
    record Version(long version) implements Operand {}

    /** The revision that created the key. */
    record CreateRevision(long revision) implements Operand {}

    /** The revision of the key's last write. */
    record ModRevision(long revision) implements Operand {}

    /** The value of the key. */
    record Value(ByteSequence value) implements Operand {}

    /** The lease with which the key ends; 0 if there is none. */
    record Lease(long id) implements Operand {}
  }

  /** Returns a comparison that holds if the key does not exist. */
  public static Comparison absent(String key) {
    return version(ByteSequence.utf8(key), Relation.EQUAL, 0);
  }

  /** Returns a comparison that holds if the key exists. */
  public static Comparison exists(String key) {
    return version(ByteSequence.utf8(key), Relation.NOT_EQUAL, 0);
  }

  /** Returns a comparison that holds if the key has this value. */
  public static Comparison value(String key, String value) {
    return value(ByteSequence.utf8(key), Relation.EQUAL, ByteSequence.utf8(value));
  }

  /** Returns a comparison of the key's value with the given one. */
  public static Comparison value(ByteSequence key, Relation relation, ByteSequence value) {
    return new Comparison(key, relation, new Operand.Value(value));
  }

  /** Returns a comparison that holds if the key has this version. */
  public static Comparison version(String key, long version) {
    return version(ByteSequence.utf8(key), Relation.EQUAL, version);
  }

  /** Returns a comparison of the key's version with the given one. */
  public static Comparison version(ByteSequence key, Relation relation, long version) {
    return new Comparison(key, relation, new Operand.Version(version));
  }

  /** Returns a comparison that holds if the key was last written at this revision. */
  public static Comparison modRevision(String key, long revision) {
    return modRevision(ByteSequence.utf8(key), Relation.EQUAL, revision);
  }

  /** Returns a comparison of the revision of the key's last write with the given one. */
  public static Comparison modRevision(ByteSequence key, Relation relation, long revision) {
    return new Comparison(key, relation, new Operand.ModRevision(revision));
  }

  /** Returns a comparison that holds if the key ends with this {@linkplain Lease#id lease}. */
  public static Comparison lease(String key, long id) {
    return new Comparison(ByteSequence.utf8(key), Relation.EQUAL, new Operand.Lease(id));
  }

  /** Returns a comparison of the revision that created the key with the given one. */
  public static Comparison createRevision(ByteSequence key, Relation relation, long revision) {
    return new Comparison(key, relation, new Operand.CreateRevision(revision));
  }
}
