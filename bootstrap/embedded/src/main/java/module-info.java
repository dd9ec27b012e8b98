/** Real servers in the process of a test. JUnit is only needed for the extension. */
@org.jspecify.annotations.NullMarked
module io.raftkv.embedded {
  requires static org.junit.jupiter.api;
  requires static transitive org.jspecify;
  requires transitive io.raftkv.application;
  requires transitive io.raftkv.client;
  requires io.raftkv.member;
  requires io.raftkv.member.aws;

  exports io.raftkv.embedded;
}
