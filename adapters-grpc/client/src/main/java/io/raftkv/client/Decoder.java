package io.raftkv.client;

/** The conversion of a stored value for a {@link LocalCopy}. */
@FunctionalInterface
public interface Decoder<T> {
  /** Returns the value as an object, which must not be null. Throws if the value is bad. */
  T decode(ByteSequence value) throws Exception;
}
