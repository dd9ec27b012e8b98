package io.raftkv.adapters.storage.value;

/**
 * The settings of the value files of a node.
 *
 * @param thresholdBytes the size from which a value goes to a file
 * @param fileBytes the length at which a file is full
 * @param historyDivisor the number of bytes of a value in a file that count as one byte of history
 * @param unwrittenBytes the memory for values that wait for their files; writes wait beyond it
 * @param cacheBytes the memory for values that were written or read recently
 */
public record ValueOptions(
    int thresholdBytes,
    int fileBytes,
    double historyDivisor,
    long unwrittenBytes,
    long cacheBytes) {
  /** The settings of a node that leaves all values in the heap. */
  public static final ValueOptions OFF = new ValueOptions(Integer.MAX_VALUE, 0, 1, 0, 0);
}
