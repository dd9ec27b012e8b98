package io.raftkv.bootstrap.tools;

import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.server.LocalServer;
import io.raftkv.terminal.Terminals;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The result of a tool that ran within this process. */
record Ended(int code, String out, String err) {
  static final Terminals NO_TERMINAL =
      new Terminals() {
        @Override
        public OptionalInt errorWidth() {
          return OptionalInt.empty();
        }

        @Override
        public boolean isOutput() {
          return false;
        }
      };

  /** Refuses to start, so that a drill ends there. */
  static final LocalServer NO_SERVER =
      new LocalServer() {
        @Override
        public String start() {
          return "unit tests have none";
        }

        @Override
        public @Nullable String httpAddress() {
          return null;
        }

        @Override
        public void stop() {}
      };

  /** Runs a command line with these bytes as standard input. */
  static Ended of(byte[] in, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Tools tools =
        new Tools(
            new ToolContext(
                new ByteArrayInputStream(in),
                out,
                new PrintStream(err, true, StandardCharsets.UTF_8),
                NO_TERMINAL),
            (_, _) -> NO_SERVER,
            _ -> List.of());
    int code = tools.run(arguments);
    return new Ended(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
