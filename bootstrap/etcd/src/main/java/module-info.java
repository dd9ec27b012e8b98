/** RaftKV in the place of etcd: its flags, the conversion of its data, and the swap at a start. */
@SuppressWarnings("module") // the modules named in exports are built after this one
@org.jspecify.annotations.NullMarked
module io.raftkv.bootstrap.etcd {
  requires com.fasterxml.jackson.databind;
  requires info.picocli;
  requires io.raftkv.adapters.grpc.etcd;
  requires io.raftkv.adapters.raft;
  requires io.raftkv.adapters.storage;
  requires io.raftkv.bolt;
  requires io.raftkv.bootstrap.access;
  requires io.raftkv.bootstrap.tools;
  requires io.raftkv.protocol.etcd;
  requires io.raftkv.terminal;
  requires java.naming;
  requires java.net.http;
  requires org.apache.logging.log4j;
  requires org.yaml.snakeyaml;
  requires static transitive org.jspecify;

  exports io.raftkv.bootstrap.etcd to
      io.raftkv.bootstrap;
  exports io.raftkv.bootstrap.etcd.convert to
      io.raftkv.bootstrap;
  exports io.raftkv.bootstrap.etcd.flags to
      io.raftkv.bootstrap;

  // picocli reads and sets the fields of commands.
  opens io.raftkv.bootstrap.etcd.convert to
      info.picocli;
}
