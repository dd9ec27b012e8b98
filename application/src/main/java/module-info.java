/**
 * The core: the use cases of one group, the ports through which adapters call them, and the ports
 * that the use cases call. It knows nothing of the modules for shards, recovery and folders.
 */
@SuppressWarnings("module") // the modules named in exports are built after this one
@org.jspecify.annotations.NullMarked
module io.raftkv.application {
  requires transitive io.raftkv.domain;
  requires java.naming;
  requires static transitive org.jspecify;

  // The public packages, and those that their signatures need.
  exports io.raftkv.application.api;
  exports io.raftkv.application.api.admin;
  exports io.raftkv.application.api.auth;
  exports io.raftkv.application.api.kv;
  exports io.raftkv.application.api.lock;
  exports io.raftkv.application.api.watch;
  exports io.raftkv.application.port;
  exports io.raftkv.application.port.auth;
  exports io.raftkv.application.port.backup;
  exports io.raftkv.application.port.changelog;
  exports io.raftkv.application.port.log;
  exports io.raftkv.application.trace;

  // Not public, but used by the ports. The embedded server, which has no module, shares it.
  exports io.raftkv.application.syntax;

  // Not public, but named by the signatures that the adapters export.
  exports io.raftkv.application.admission;
  exports io.raftkv.application.batching;
  exports io.raftkv.application.budget;
  exports io.raftkv.application.clock;
  exports io.raftkv.application.fairness;
  exports io.raftkv.application.load;
  exports io.raftkv.application.problem;
  exports io.raftkv.application.shard.rpc;

  // The use cases and their parts, for the modules that extend or assemble them.
  exports io.raftkv.application.access to
      io.raftkv.bootstrap,
      io.raftkv.shards,
      io.raftkv.testkit;
  exports io.raftkv.application.account to
      io.raftkv.bootstrap,
      io.raftkv.testkit;
  exports io.raftkv.application.cluster to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.tools,
      io.raftkv.recovery,
      io.raftkv.shards;
  exports io.raftkv.application.group to
      io.raftkv.bootstrap,
      io.raftkv.recovery,
      io.raftkv.shards,
      io.raftkv.testkit;
  exports io.raftkv.application.health to
      io.raftkv.adapters.http,
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.config,
      io.raftkv.bootstrap.tools,
      io.raftkv.recovery;
  exports io.raftkv.application.lease to
      io.raftkv.bootstrap,
      io.raftkv.shards,
      io.raftkv.testkit;
  exports io.raftkv.application.lock to
      io.raftkv.folders;
  exports io.raftkv.application.log to
      io.raftkv.benchmarks,
      io.raftkv.bootstrap,
      io.raftkv.recovery,
      io.raftkv.shards,
      io.raftkv.testkit;
  exports io.raftkv.application.node to
      io.raftkv.bootstrap,
      io.raftkv.shards;
  exports io.raftkv.application.standalone to
      io.raftkv.bootstrap,
      io.raftkv.testkit;
  exports io.raftkv.application.store to
      io.raftkv.benchmarks,
      io.raftkv.bootstrap,
      io.raftkv.recovery,
      io.raftkv.shards,
      io.raftkv.testkit;
  exports io.raftkv.application.txn to
      io.raftkv.bootstrap.etcd,
      io.raftkv.shards;
  exports io.raftkv.application.watch to
      io.raftkv.bootstrap,
      io.raftkv.shards,
      io.raftkv.testkit;
}
