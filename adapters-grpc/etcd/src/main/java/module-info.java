/** The API of etcd in front of the use cases. */
@org.jspecify.annotations.NullMarked
module io.raftkv.adapters.grpc.etcd {
  requires static transitive org.jspecify;
  requires transitive io.raftkv.adapters.grpc;
  requires transitive io.raftkv.application;
  requires io.raftkv.protocol.etcd;
  requires com.google.gson;
  requires com.google.protobuf.util;
  requires io.grpc.netty.shaded;
  requires io.grpc.services;

  exports io.raftkv.adapters.grpc.etcd;
  exports io.raftkv.adapters.grpc.etcd.options;
}
