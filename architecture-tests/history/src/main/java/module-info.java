/**
 * Checks histories of clients' calls for linearizability, and for the rules of leases and locks.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.history {
  requires static transitive org.jspecify;
  requires transitive io.raftkv.domain;

  exports io.raftkv.history;
}
