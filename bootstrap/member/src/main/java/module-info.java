/** A member of a cluster inside a Java service. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // io.raftkv.embedded is compiled after this module
module io.raftkv.member {
  requires static transitive org.jspecify;
  requires static micrometer.core; // only for MemberMetrics
  requires static org.apache.logging.log4j;
  requires static org.slf4j;
  requires transitive io.raftkv.client;
  requires io.raftkv.protocol;
  requires java.logging;

  // The server is no module here, so it cannot require these itself.
  requires java.compiler;
  requires java.desktop;
  requires java.net.http;
  requires java.rmi;
  requires java.scripting;
  requires java.security.sasl;
  requires java.sql;
  requires jdk.jfr;
  requires jdk.management;
  requires jdk.net;
  requires jdk.unsupported;

  exports io.raftkv.member;
  exports io.raftkv.member.server to
      io.raftkv.embedded;
}
