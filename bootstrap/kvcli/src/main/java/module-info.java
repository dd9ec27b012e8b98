/** The command-line client kvcli. */
@org.jspecify.annotations.NullMarked
module io.raftkv.client.cli {
  requires static transitive org.jspecify;
  requires HdrHistogram;
  requires com.fasterxml.jackson.databind;
  requires info.picocli;
  requires io.github.javadiffutils;
  requires io.raftkv.bolt;
  requires io.raftkv.client;
  requires io.raftkv.formats;
  requires io.raftkv.protocol.etcd;
  requires io.raftkv.terminal;
  requires io.raftkv.time;
  requires io.raftkv.trust;
  requires java.logging; // the log of JLine
  requires java.net.http;
  requires jdk.unsupported; // the signals of JLine, for Ctrl-C
  requires org.jline.reader;
  requires org.jline.terminal;

  // picocli reads and sets the fields of commands.
  opens io.raftkv.client.cli to
      info.picocli;
  opens io.raftkv.client.cli.command.admin to
      info.picocli;
  opens io.raftkv.client.cli.command.auth to
      info.picocli;
  opens io.raftkv.client.cli.command.bench to
      info.picocli;
  opens io.raftkv.client.cli.command.data to
      info.picocli;
  opens io.raftkv.client.cli.command.diagnosis to
      info.picocli;
  opens io.raftkv.client.cli.command.kv to
      info.picocli;
  opens io.raftkv.client.cli.command.lock to
      info.picocli;
  opens io.raftkv.client.cli.context to
      info.picocli;
  opens io.raftkv.client.cli.migrate.etcd to
      info.picocli;
  opens io.raftkv.client.cli.shell to
      info.picocli;
}
