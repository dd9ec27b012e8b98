/** Several groups in one cluster: routing, transactions across groups, and moves of ranges. */
@SuppressWarnings("module") // the modules named in exports are built after this one
@org.jspecify.annotations.NullMarked
module io.raftkv.shards {
  requires transitive io.raftkv.application;
  requires static transitive org.jspecify;

  exports io.raftkv.application.shard to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.backup to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.control to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.host to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.placement to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.routing to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.txn to
      io.raftkv.bootstrap;
  exports io.raftkv.application.shard.watch to
      io.raftkv.bootstrap;
}
