/**
 * The configuration of a server, and what follows from it before a server runs: the TLS files, the
 * client for other nodes, and the budgets for heap and connections. The server and its doctor use
 * the same code.
 */
@org.jspecify.annotations.NullMarked
module io.raftkv.bootstrap.config {
  requires transitive com.fasterxml.jackson.databind;
  requires info.picocli;
  requires transitive io.raftkv.adapters.backup;
  requires transitive io.raftkv.adapters.http;
  requires transitive io.raftkv.adapters.keys;
  requires io.raftkv.adapters.raft;
  requires io.raftkv.bootstrap.access;
  requires io.raftkv.errno;
  requires transitive io.raftkv.time;
  requires transitive io.raftkv.trust;
  requires jdk.management;
  requires nl.altindag.ssl;
  requires org.apache.logging.log4j;
  requires org.bouncycastle.pkix; // for io.raftkv.trust.issue
  requires org.bouncycastle.provider;
  requires org.yaml.snakeyaml;
  requires static transitive org.jspecify;

  exports io.raftkv.bootstrap.config;
  exports io.raftkv.bootstrap.http;
  exports io.raftkv.bootstrap.problem;
  exports io.raftkv.bootstrap.tls;
}
