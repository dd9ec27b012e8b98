package io.raftkv.client.cli.shell;

import io.raftkv.client.cli.context.CliContext;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/** The {@code kvcli shell} command, which runs one command per line. */
@Command(
    name = "shell",
    description = {
      "Runs one command per line, all over one connection.",
      "On a terminal, kvcli without a command opens this shell. Tab completes, the"
          + " arrow keys recall earlier lines, and Ctrl-C drops a line or stops a"
          + " command. help lists the commands; exit or Ctrl-D ends the shell.",
      "If standard input is not a terminal, it is a script. All its lines run, and"
          + " the exit code is that of the first command that failed. Lines that begin"
          + " with # are comments.",
      "Options before the word shell apply to all lines."
    })
public final class ShellCommand implements Callable<Integer> {
  private final CliContext cli;
  private final Supplier<ShellLines> interpreter;

  public ShellCommand(CliContext cli, Supplier<ShellLines> interpreter) {
    this.cli = cli;
    this.interpreter = interpreter;
  }

  @Override
  public Integer call() {
    if (!cli.becomeShell()) {
      return cli.usageError("this is a shell already; exit ends it");
    }
    try {
      ShellLines lines = interpreter.get();
      return cli.isTerminal() ? ShellTerminal.run(cli, lines) : lines.runScript(cli.in());
    } finally {
      cli.endShell();
    }
  }
}
