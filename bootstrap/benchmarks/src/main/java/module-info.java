/** Benchmarks of the store in one process, and of servers beside etcd. */
@org.jspecify.annotations.NullMarked
module io.raftkv.benchmarks {
  requires HdrHistogram;
  requires io.raftkv.adapters.storage;
  requires io.raftkv.application;
  requires io.raftkv.bootstrap;
  requires java.net.http;
  requires jmh.core;
  requires static transitive org.jspecify;
}
