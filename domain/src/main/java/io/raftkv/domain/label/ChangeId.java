package io.raftkv.domain.label;

import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id of a change: of all writes that one command of a user has made. The store issues it before
 * the first write. So its time tells a reader of the history where the change begins.
 *
 * @param millis the store's time when the id was issued, in milliseconds since the epoch
 * @param nonce a random number of {@link #NONCE_BITS} bits
 */
public record ChangeId(long millis, long nonce) {
  /** The most that a write's time may lie before its id's, since the clocks of nodes differ. */
  public static final long SKEW_MILLIS = 5_000;

  private static final int MILLIS_BITS = 44;
  private static final int NONCE_BITS = 36;
  private static final int HIGH_NONCE_BITS = Long.SIZE - MILLIS_BITS;
  private static final int LOW_NONCE_BITS = NONCE_BITS - HIGH_NONCE_BITS;

  /** The last 16 bits of the id of a transaction that belongs to a change. */
  private static final long TRANSACTION_MARK = 0xC1D5;

  private static final Pattern FORM = Pattern.compile("(\\p{XDigit}{11})-(\\p{XDigit}{9})");

  /** Rejects numbers that have too many bits. */
  public ChangeId {
    if (millis >>> MILLIS_BITS != 0 || nonce >>> NONCE_BITS != 0) {
      throw new IllegalArgumentException("not the id of a change");
    }
  }

  /** Returns a new id, with the last bits of a random UUID. */
  public static ChangeId issue(long nowMillis, UUID random) {
    return new ChangeId(
        Math.clamp(nowMillis, 0, (1L << MILLIS_BITS) - 1),
        random.getLeastSignificantBits() & ((1L << NONCE_BITS) - 1));
  }

  /** Parses what {@link #toString} returns. Returns null for any other text. */
  public static @Nullable ChangeId parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? new ChangeId(Long.parseLong(parts.group(1), 16), Long.parseLong(parts.group(2), 16))
        : null;
  }

  /** Returns a time before all writes of the change. */
  public long earliestMillis() {
    return Math.max(0, millis - SKEW_MILLIS);
  }

  /**
   * Returns an id for a transaction over shards that belongs to this change. Any node that
   * completes the transaction finds the change by {@link #ofTransaction}.
   */
  public UUID transaction(UUID random) {
    long attempt = random.getLeastSignificantBits() & 0xFFFF_FFFFL;
    return new UUID(
        millis << HIGH_NONCE_BITS | nonce >>> LOW_NONCE_BITS,
        nonce << (Long.SIZE - LOW_NONCE_BITS) | attempt << Short.SIZE | TRANSACTION_MARK);
  }

  /** Returns the change of a {@link #transaction}; null for the id of any other transaction. */
  public static @Nullable ChangeId ofTransaction(UUID id) {
    long high = id.getMostSignificantBits();
    long low = id.getLeastSignificantBits();
    long highNonce = high & ((1L << HIGH_NONCE_BITS) - 1);
    return (low & 0xFFFF) == TRANSACTION_MARK
        ? new ChangeId(
            high >>> HIGH_NONCE_BITS,
            highNonce << LOW_NONCE_BITS | low >>> (Long.SIZE - LOW_NONCE_BITS))
        : null;
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(millis, 11) + "-" + hex.toHexDigits(nonce, 9);
  }
}
