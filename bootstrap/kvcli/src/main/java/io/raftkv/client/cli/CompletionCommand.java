package io.raftkv.client.cli;

import java.io.PrintStream;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code kvcli completion} command, which prints a completion script for bash or zsh. */
@Command(
    name = "completion",
    description = {
      "Prints a script that completes commands and options in a shell.",
      "",
      "  bash: source <(kvcli completion bash)",
      "  zsh:  source <(kvcli completion zsh)",
      "",
      "Put the line into ~/.bashrc or ~/.zshrc to have completion in every new shell."
    })
final class CompletionCommand implements Runnable {
  /** The shells for which there is a script. zsh can load the script of bash. */
  enum Shell {
    bash,
    zsh
  }

  private final KvCli program;

  @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh; default bash")
  private Shell shell = Shell.bash;

  CompletionCommand(KvCli program) {
    this.program = program;
  }

  @Override
  public void run() {
    PrintStream out = program.context().out();
    if (shell == Shell.zsh) {
      out.println("autoload -U +X compinit && compinit");
      out.println("autoload -U +X bashcompinit && bashcompinit");
    }
    out.print(AutoComplete.bash("kvcli", program.commandsForCompletion()));
  }
}
