/** The offline tools, and the doctor, which checks what a server needs. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules named in exports are built after this one
module io.raftkv.bootstrap.tools {
  requires HdrHistogram;
  requires com.fasterxml.jackson.core;
  requires info.picocli;
  requires io.raftkv.adapters.raft;
  requires io.raftkv.adapters.storage;
  requires transitive io.raftkv.bootstrap.config;
  requires io.raftkv.folders;
  requires io.raftkv.recovery;
  requires io.raftkv.terminal;
  requires jdk.management;
  requires static transitive org.jspecify;

  exports io.raftkv.bootstrap.tools to
      io.raftkv.bootstrap;
  exports io.raftkv.bootstrap.tools.server;
  exports io.raftkv.bootstrap.tools.context to
      io.raftkv.bootstrap,
      io.raftkv.bootstrap.etcd;
  exports io.raftkv.bootstrap.tools.folder to
      io.raftkv.bootstrap.etcd;
  exports io.raftkv.bootstrap.tools.text to
      io.raftkv.bootstrap.etcd;

  // picocli reads and sets the fields of commands.
  opens io.raftkv.bootstrap.tools to
      info.picocli;
  opens io.raftkv.bootstrap.tools.backup to
      info.picocli;
  opens io.raftkv.bootstrap.tools.context to
      info.picocli;
  opens io.raftkv.bootstrap.tools.dump to
      info.picocli;
  opens io.raftkv.bootstrap.tools.folder to
      info.picocli;
  opens io.raftkv.bootstrap.tools.init to
      info.picocli;
}
