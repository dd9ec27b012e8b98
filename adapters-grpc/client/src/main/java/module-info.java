/** The Java client of RaftKV. */
@org.jspecify.annotations.NullMarked
module io.raftkv.client {
  requires static io.grpc.inprocess; // the transport to a fake server
  requires static micrometer.core; // only for MicrometerObserver
  requires static transitive org.jspecify;
  requires transitive io.grpc;
  requires io.grpc.netty.shaded; // the transport, which gRPC finds by itself
  requires io.raftkv.protocol;
  requires io.raftkv.trust;
  requires proto.google.common.protos;

  exports io.raftkv.client;
  exports io.raftkv.client.micrometer;
}
