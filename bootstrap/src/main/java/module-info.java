/** The server: its wiring and its lifecycle. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // io.raftkv.benchmarks is compiled after this module
module io.raftkv.bootstrap {
  requires static transitive org.jspecify;
  requires io.raftkv.adapters.backup;
  requires io.raftkv.adapters.grpc;
  requires io.raftkv.adapters.grpc.etcd;
  requires io.raftkv.adapters.http;
  requires io.raftkv.adapters.raft;
  requires io.raftkv.adapters.storage;
  requires io.raftkv.bootstrap.access;
  requires io.raftkv.bootstrap.config;
  requires io.raftkv.bootstrap.etcd;
  requires io.raftkv.bootstrap.tools;
  requires io.raftkv.recovery;
  requires io.raftkv.shards;
  requires HdrHistogram;
  requires com.fasterxml.jackson.databind;
  requires dagger;
  requires io.prometheus.metrics.model;
  requires jakarta.inject;
  requires java.logging;
  requires java.management;
  requires static java.compiler; // named by Dagger's generated code
  requires jdk.jfr;
  requires jdk.management;
  requires micrometer.core;
  requires micrometer.registry.prometheus;
  requires org.apache.logging.log4j;
  requires org.apache.logging.log4j.core;
  requires org.apache.logging.log4j.jul;
  requires org.apache.logging.log4j.layout.template.json;

  exports io.raftkv.bootstrap.time to
      io.raftkv.benchmarks;
}
