/** The command-line client kvcli. */
@org.jspecify.annotations.NullMarked
module io.raftkv.client.cli {
  requires static transitive org.jspecify;
  requires HdrHistogram;
  requires com.fasterxml.jackson.databind;
  requires info.picocli;
  requires io.raftkv.client;
  requires io.raftkv.protocol.etcd;
  requires java.logging; // the log of JLine
  requires java.net.http;
  requires jdk.unsupported; // the signals of JLine, for Ctrl-C
  requires me.tongfei.progressbar;
  requires org.jline.reader;
  requires org.jline.terminal;

  opens io.raftkv.client.cli to
      info.picocli; // sets the fields of commands
}
