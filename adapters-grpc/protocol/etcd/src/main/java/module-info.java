/** The generated messages and stubs of etcd's v3 API, and nothing else. */
@org.jspecify.annotations.NullMarked
module io.raftkv.protocol.etcd {
  requires static transitive org.jspecify;
  requires transitive com.google.protobuf;
  requires transitive io.grpc;
  requires transitive io.grpc.protobuf;
  requires transitive io.grpc.stub;
  // The automatic modules above do not declare these dependencies.
  requires com.google.common;
  requires com.google.common.util.concurrent.internal;

  exports io.raftkv.protocol.etcd;
}
