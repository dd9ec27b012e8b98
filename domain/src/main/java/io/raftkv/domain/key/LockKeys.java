package io.raftkv.domain.key;

import java.nio.ByteBuffer;

/**
 * The form of the keys that hold a lock or wait for one. Such a <em>contender</em> is named {@code
 * NAME/LEASE}, and is attached to that lease. Ordinary keys such as {@code users/42} have the same
 * form, but not that lease.
 */
public final class LockKeys {
  private static final int DIGITS_MAX = 16;

  private LockKeys() {}

  /** Returns whether the key is a contender if it has this lease, which is 0 for none. */
  public static boolean isContender(Key key, long lease) {
    return lease != 0 && leaseNamedBy(key) == lease;
  }

  /**
   * Returns the lease with which the key would be a contender; 0 if there is none. The name has the
   * lease as {@code Long.toString(lease, 16)} prints it. Each put passes here, so this is no regex.
   */
  public static long leaseNamedBy(Key key) {
    ByteBuffer name = key.asReadOnlyBuffer();
    int at = key.size() - 1;
    long lease = 0;
    for (int digits = 0; at > 0 && digits < DIGITS_MAX && isDigit(name.get(at)); digits++) {
      lease |= (long) Character.digit(name.get(at--), 16) << (4 * digits);
    }
    if (lease == 0 || name.get(at + 1) == '0') {
      return 0;
    }
    boolean hasMinus = name.get(at) == '-';
    int slash = hasMinus ? at - 1 : at;
    long signed = hasMinus ? -lease : lease;
    return slash > 0 && name.get(slash) == '/' && (signed < 0) == hasMinus ? signed : 0;
  }

  private static boolean isDigit(byte next) {
    return (next >= '0' && next <= '9') || (next >= 'a' && next <= 'f');
  }
}
