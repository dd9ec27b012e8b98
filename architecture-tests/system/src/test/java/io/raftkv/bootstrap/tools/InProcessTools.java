package io.raftkv.bootstrap.tools;

import io.raftkv.bootstrap.etcd.convert.EtcdCommands;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.terminal.Terminals;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.OptionalInt;

/** Runs the offline tools, except the drill, in the JVM of the tests. */
public final class InProcessTools {
  private InProcessTools() {}

  /** Runs a command line of {@code raftkv}, and returns its exit code. */
  public static int run(PrintStream out, PrintStream err, String... arguments) {
    ToolContext context =
        new ToolContext(InputStream.nullInputStream(), out, err, new NoTerminals());
    return new Tools(
            context,
            (_, _) -> {
              throw new UnsupportedOperationException("a drill needs its own process");
            },
            EtcdCommands::of)
        .run(arguments);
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
