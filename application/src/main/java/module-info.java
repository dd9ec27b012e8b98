/**
 * The use cases, the ports through which adapters call them, and the ports that the use cases call.
 */
@SuppressWarnings("module") // the modules named in exports are built after this one
@org.jspecify.annotations.NullMarked
module io.raftkv.application {
  requires transitive io.raftkv.domain;
  requires java.naming;
  requires static transitive org.jspecify;

  exports io.raftkv.application.api;
  exports io.raftkv.application.edge;
  exports io.raftkv.application.port;
  exports io.raftkv.application.problem;
  exports io.raftkv.application.trace;
  exports io.raftkv.application.visit;

  // Shared by some APIs only.
  exports io.raftkv.application.duration to
      io.raftkv.adapters.http,
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.config,
      io.raftkv.bootstrap.tools;

  // The use cases, for the modules that assemble them.
  exports io.raftkv.application.access to
      io.raftkv.benchmarks,
      io.raftkv.bootstrap,
      io.raftkv.testkit;
  exports io.raftkv.application.backup to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.tools,
      io.raftkv.testkit;
  exports io.raftkv.application.group to
      io.raftkv.benchmarks,
      io.raftkv.bootstrap,
      io.raftkv.testkit;
  exports io.raftkv.application.health to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.tools;
  exports io.raftkv.application.lock to
      io.raftkv.testkit;
  exports io.raftkv.application.rooted to
      io.raftkv.testkit;
  exports io.raftkv.application.service to
      io.raftkv.benchmarks,
      io.raftkv.bootstrap,
      io.raftkv.testkit;
  exports io.raftkv.application.shard to
      io.raftkv.bootstrap,
      io.raftkv.testkit;
  exports io.raftkv.application.shard.host to
      io.raftkv.bootstrap;
  exports io.raftkv.application.watch to
      io.raftkv.benchmarks,
      io.raftkv.bootstrap,
      io.raftkv.testkit;
}
