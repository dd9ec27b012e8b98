package io.raftkv.domain.hash;

import java.util.HexFormat;

/** The hash of a state. Replicas that have applied the same log entries have the same hash. */
public record StateDigest(long high, long low) {
  /** Returns the hash as 32 hexadecimal digits. */
  public String hex() {
    return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
  }

  /**
   * Returns a short form of the hash, which is never 0. It is not a sum, so the difference between
   * two of them is not the hash of the keys that were written in between.
   */
  public long shortForm() {
    return (Math.multiplyHigh(high, low) ^ (high * low)) | 1;
  }
}
