package io.raftkv.bootstrap.etcd;

import io.raftkv.bootstrap.etcd.convert.EtcdCommands;
import io.raftkv.bootstrap.tools.Tools;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.terminal.Terminals;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import org.junit.jupiter.api.Assertions;

/** The result of a run of the offline tools, with the commands for etcd, within this process. */
record Ended(int code, String out, String err) {
  /** Runs a command line with these bytes as standard input. */
  static Ended of(byte[] in, String... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var context =
        new ToolContext(
            new ByteArrayInputStream(in),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8),
            new NoTerminals());
    int code =
        new Tools(context, (_, _) -> Assertions.fail("no drill"), EtcdCommands::of).run(arguments);
    return new Ended(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static final class NoTerminals implements Terminals {
    @Override
    public OptionalInt errorWidth() {
      return OptionalInt.empty();
    }

    @Override
    public boolean isOutput() {
      return false;
    }
  }
}
