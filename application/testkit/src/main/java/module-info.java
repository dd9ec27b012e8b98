/**
 * Support for tests: fakes of the ports, and test suites that every adapter of a port must pass.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.testkit {
  requires static transitive org.jspecify;
  requires transitive io.raftkv.application;
  requires transitive org.junit.jupiter.api;
  requires jdk.management;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;
  requires static org.apache.logging.log4j;
  requires static org.apache.logging.log4j.core; // for LogLines alone

  exports io.raftkv.testkit;
  exports io.raftkv.testkit.access;
  exports io.raftkv.testkit.backup;
  exports io.raftkv.testkit.fuzz;
  exports io.raftkv.testkit.keys;
  exports io.raftkv.testkit.time;
  exports io.raftkv.testkit.tls;
}
