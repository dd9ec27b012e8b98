/** The registry of locks for Spring Integration 6.5 and 7. */
@org.jspecify.annotations.NullMarked
module io.raftkv.client.integration {
  requires static transitive org.jspecify;
  requires transitive io.raftkv.client;
  requires transitive spring.integration.core;
  requires spring.core;
  requires spring.tx;

  exports io.raftkv.client.integration;
}
