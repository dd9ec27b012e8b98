package io.raftkv.bootstrap;

import java.security.Security;

/**
 * Shortens the time for which Java remembers that a host name has no address. The name of a
 * container often appears a moment after the container has started, and nodes that asked too early
 * would miss each other for ten seconds.
 */
final class NegativeDnsTtl {
  /** Java's setting in seconds. Flags of the JVM cannot set it. */
  private static final String SETTING = "networkaddress.cache.negative.ttl";

  private static final String DEFAULT = "10";
  private static final String SHORT = "1";

  private NegativeDnsTtl() {}

  /**
   * Sets the time to a second, unless the operator has changed Java's default. Must be called
   * before the first lookup, because Java reads the setting only then.
   */
  static void forgetSoon() {
    if (DEFAULT.equals(Security.getProperty(SETTING))) {
      Security.setProperty(SETTING, SHORT);
    }
  }
}
