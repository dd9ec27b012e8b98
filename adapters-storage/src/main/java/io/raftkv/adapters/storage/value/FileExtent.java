package io.raftkv.adapters.storage.value;

/**
 * The synced beginning of a value file, as a snapshot lists it.
 *
 * @param number the number of the file
 * @param bytes the length up to which the file has whole records
 */
public record FileExtent(long number, int bytes) {
  /** Returns the name of the file. */
  public String name() {
    return ValueFormat.name(number);
  }

  /** Returns whether the record of a value of this size can lie at the offset. */
  public boolean covers(int offset, int size) {
    return offset >= ValueFormat.HEADER_BYTES
        && size >= 0
        && (long) offset + size + ValueFormat.recordBytes(0) <= bytes;
  }
}
