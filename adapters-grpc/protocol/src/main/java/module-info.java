/** The generated messages and stubs of RaftKV's gRPC API, and its transport within a process. */
@org.jspecify.annotations.NullMarked
module io.raftkv.protocol {
  requires static transitive org.jspecify;
  requires transitive com.google.protobuf;
  requires transitive io.grpc;
  requires transitive io.grpc.protobuf;
  requires transitive io.grpc.stub;
  // The automatic modules above do not declare these dependencies.
  requires com.google.common;
  requires com.google.common.util.concurrent.internal;

  exports io.raftkv.protocol.kvstore;
  exports io.raftkv.protocol.local;
  exports io.raftkv.protocol.v1;
}
