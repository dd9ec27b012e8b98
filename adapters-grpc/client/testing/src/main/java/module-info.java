/** A fake server for tests of programs that use the Java client of RaftKV. */
@org.jspecify.annotations.NullMarked
module io.raftkv.client.testing {
  requires static transitive org.jspecify;
  requires io.grpc.inprocess;
  requires io.raftkv.protocol;
  requires proto.google.common.protos;
  requires transitive io.raftkv.client;

  exports io.raftkv.client.testing;
}
