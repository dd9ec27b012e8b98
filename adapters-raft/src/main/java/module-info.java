/** The replicated log by Apache Ratis; nothing of Ratis shows outside. */
@org.jspecify.annotations.NullMarked
module io.raftkv.adapters.raft {
  requires transitive io.raftkv.application;
  requires io.raftkv.errno;
  requires org.apache.logging.log4j;
  requires org.apache.ratis;
  requires static transitive org.jspecify;

  exports io.raftkv.adapters.raft;
  exports io.raftkv.adapters.raft.network;
  exports io.raftkv.adapters.raft.options;
  exports io.raftkv.adapters.raft.swap;

  provides org.apache.ratis.metrics.MetricRegistries with
      io.raftkv.adapters.raft.replica.RatisMeasurements;
}
