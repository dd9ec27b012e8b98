/** The offline tools, and the doctor, which checks what a server needs. */
@org.jspecify.annotations.NullMarked
module io.raftkv.bootstrap.tools {
  requires HdrHistogram;
  requires com.fasterxml.jackson.core;
  requires info.picocli;
  requires io.raftkv.adapters.grpc.etcd;
  requires io.raftkv.adapters.raft;
  requires io.raftkv.adapters.storage;
  requires io.raftkv.bolt;
  requires io.raftkv.bootstrap.access;
  requires transitive io.raftkv.bootstrap.config;
  requires io.raftkv.protocol.etcd;
  requires io.raftkv.terminal;
  requires java.net.http;
  requires jdk.management;
  requires static transitive org.jspecify;

  exports io.raftkv.bootstrap.tools;
  exports io.raftkv.bootstrap.tools.server;

  // picocli reads and sets the fields of commands.
  opens io.raftkv.bootstrap.tools to
      info.picocli;
  opens io.raftkv.bootstrap.tools.backup to
      info.picocli;
  opens io.raftkv.bootstrap.tools.context to
      info.picocli;
  opens io.raftkv.bootstrap.tools.convert to
      info.picocli;
  opens io.raftkv.bootstrap.tools.dump to
      info.picocli;
  opens io.raftkv.bootstrap.tools.folder to
      info.picocli;
  opens io.raftkv.bootstrap.tools.init to
      info.picocli;
}
