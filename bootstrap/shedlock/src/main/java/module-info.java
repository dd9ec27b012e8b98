/** The provider of locks for ShedLock 6 and 7. */
@org.jspecify.annotations.NullMarked
module io.raftkv.client.shedlock {
  requires static transitive org.jspecify;
  requires transitive io.raftkv.client;
  requires transitive net.javacrumbs.shedlock.core;

  exports io.raftkv.client.shedlock;
}
