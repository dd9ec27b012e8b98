package io.raftkv.client.cli.shell;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.Interruption;
import java.io.IOException;
import java.nio.file.Path;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/** The line editor and prompt of {@code kvcli shell} at a terminal. */
final class ShellTerminal {
  private static final int HISTORY_LINES = 1000;

  private ShellTerminal() {}

  /** Runs lines until the user ends the shell. Returns the exit code. */
  static int run(CliContext cli, ShellLines lines) {
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      LineReader reader = reader(cli, lines, terminal);
      String prompt =
          cli.connection().servers() + "> "; // a line may name another server for itself
      while (!lines.ended()) {
        String line = readLine(reader, prompt);
        if (line == null) {
          break;
        }
        try (Interruption _ = Interruption.ofThisThread()) {
          var _ = lines.run(line); // a failed command has printed its error
        }
      }
      return 0;
    } catch (IOException e) {
      return cli.usageError("the terminal could not be used: " + FileErrors.reason(e));
    }
  }

  private static LineReader reader(CliContext cli, ShellLines lines, Terminal terminal) {
    ShellHistory history = new ShellHistory(lines.commands().getSubcommands().keySet());
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("kvcli")
            .parser(ShellLines.parser())
            .history(history)
            .variable(LineReader.HISTORY_SIZE, HISTORY_LINES)
            .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES)
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // ! is an ordinary character
            .completer(new ShellCompleter(cli, lines.commands()));
    Path file = history.file(cli.environment(), cli::hint);
    if (file != null) {
      builder.variable(LineReader.HISTORY_FILE, file);
    }
    return builder.build();
  }

  /** Returns the next line, or null at the end of the input. */
  private static @Nullable String readLine(LineReader reader, String prompt) {
    while (true) {
      try {
        return reader.readLine(prompt);
      } catch (UserInterruptException e) {
        // Ctrl-C drops the line
      } catch (EndOfFileException e) {
        return null;
      }
    }
  }
}
