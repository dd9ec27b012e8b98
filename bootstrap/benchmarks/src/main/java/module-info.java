/** Benchmarks of the store in one process, and of servers beside etcd and ZooKeeper. */
@org.jspecify.annotations.NullMarked
module io.raftkv.benchmarks {
  requires HdrHistogram;
  requires com.fasterxml.jackson.databind;
  requires io.raftkv.adapters.storage;
  requires io.raftkv.application;
  requires io.raftkv.bootstrap;
  requires io.raftkv.client;
  requires io.raftkv.protocol;
  requires io.raftkv.protocol.etcd;
  requires java.net.http;
  requires jmh.core;
  requires static transitive org.jspecify;
}
