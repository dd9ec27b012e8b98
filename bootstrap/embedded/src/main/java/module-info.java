/** Real servers in the process of a test. JUnit is only needed for the extension. */
@org.jspecify.annotations.NullMarked
module io.raftkv.embedded {
  requires static org.junit.jupiter.api;
  requires static transitive org.jspecify;
  requires io.raftkv.bootstrap;
  requires transitive io.raftkv.client;

  exports io.raftkv.embedded;
}
