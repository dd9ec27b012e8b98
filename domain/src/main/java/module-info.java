/**
 * The core of the store: keys, commands, users and the deterministic state machine.
 *
 * <p>The module has no clock, no threads and no I/O. Time and random numbers reach it as data.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.domain {
  requires static transitive org.jspecify;

  exports io.raftkv.domain;
  exports io.raftkv.domain.access;
  exports io.raftkv.domain.changelog;
  exports io.raftkv.domain.command;
  exports io.raftkv.domain.key;
  exports io.raftkv.domain.shard;
  exports io.raftkv.domain.dedup;
  exports io.raftkv.domain.hash;
  exports io.raftkv.domain.history;
  exports io.raftkv.domain.label;
  exports io.raftkv.domain.lease;
  exports io.raftkv.domain.mvcc;
  exports io.raftkv.domain.ownership;
  exports io.raftkv.domain.snapshot;
  exports io.raftkv.domain.standby;
  exports io.raftkv.domain.state;
}
