/** Real servers in the process of a test. JUnit is only needed for the extension. */
@org.jspecify.annotations.NullMarked
module io.raftkv.embedded {
  requires static org.junit.jupiter.api;
  requires static transitive org.jspecify;
  requires static org.apache.logging.log4j;
  requires transitive io.raftkv.application;
  requires transitive io.raftkv.client;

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

  exports io.raftkv.embedded;
}
