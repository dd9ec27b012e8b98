package io.raftkv.bootstrap.tools;

import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.bootstrap.config.NodeVersion;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command line of the offline tools and the doctor. Exit codes: 0 for success, 1 for failure or
 * damage, 2 for an invalid command line.
 */
@Command(
    name = "raftkv",
    description = "Tools for the data of stopped RaftKV servers, and a doctor for servers.",
    footer = {
      "",
      "raftkv serve starts the server, as kvstore does; the client is kvcli.",
      "raftkv COMMAND --help shows a command's options."
    })
public final class Tools {
  private static final Set<String> COMMANDS =
      Set.of(
          "verify", "restore", "backups", "export", "drill", "dump", "migrate", "recover",
          "doctor");
  private static final int WIDTH = 100;

  private final InputStream in;
  private final Writer out;
  private final PrintStream err;
  private final Terminals terminals;
  private final LocalServer.Source servers;

  Tools(
      InputStream in,
      OutputStream out,
      PrintStream err,
      Terminals terminals,
      LocalServer.Source servers) {
    this.in = in;
    this.out = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
    this.err = err;
    this.terminals = terminals;
    this.servers = servers;
  }

  /** The terminals behind the standard streams. */
  interface Terminals {
    /** Returns the width of the terminal on standard error, in columns; empty if there is none. */
    OptionalInt errorWidth();

    /** Returns whether standard output is a terminal. */
    boolean isOutput();
  }

  /** Returns whether the command line names a tool, not the server. */
  public static boolean isMeant(String[] arguments) {
    return arguments.length > 0 && COMMANDS.contains(arguments[0]);
  }

  /**
   * Runs a tool and ends the process.
   *
   * @param servers creates the server of a drill
   */
  public static void main(String[] arguments, LocalServer.Source servers) {
    // Not System.out, which hides errors such as a closed pipe.
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    Tools tools = new Tools(System.in, out, System.err, new ShellTerminals(), servers);
    System.exit(tools.run(arguments));
  }

  /** Runs the command line and returns the exit code. */
  int run(String... arguments) {
    CommandLine line =
        new CommandLine(this)
            .addSubcommand(new VerifyCommand(this))
            .addSubcommand(new RestoreCommand(this))
            .addSubcommand(BackupsCommand.line(this))
            .addSubcommand(new ExportCommand(this, InstantSource.system()))
            .addSubcommand(new DrillCommand(this))
            .addSubcommand(new DumpCommand(this))
            .addSubcommand(new MigrateCommand(this))
            .addSubcommand(new RecoverCommand(this))
            .addSubcommand(new DoctorCommand(this));
    help(line);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setExpandAtFiles(false); // a path may begin with @
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder("--version")
                .versionHelp(true)
                .description("print the version")
                .build());
    line.getSubcommands().values().forEach(Tools::help);
    line.getCommandSpec().version("RaftKV " + NodeVersion.current());
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
    line.setParameterExceptionHandler(
        (wrong, _) -> {
          String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
          say(name, text(wrong) + "; see " + name + " --help");
          return ToolException.USAGE;
        });
    line.setExecutionExceptionHandler(
        (thrown, command, _) -> {
          String name = command.getCommandSpec().qualifiedName();
          if (thrown instanceof ToolException fault) {
            say(name, fault.text());
            return fault.exitCode();
          }
          if (thrown instanceof IOException fault) {
            say(name, IoErrors.describe(fault));
            return ToolException.FAILED;
          }
          throw thrown;
        });
    line.setExecutionStrategy(
        parsed ->
            parsed.hasSubcommand()
                    || parsed.isUsageHelpRequested()
                    || parsed.isVersionHelpRequested()
                ? runLast(parsed)
                : usage(line));
    int code = line.execute(arguments);
    line.getOut().flush();
    return code;
  }

  /**
   * Runs the command. Running out of memory is handled here, since picocli's handler gets no Errors
   * and the user can give the tool more.
   */
  private int runLast(CommandLine.ParseResult parsed) {
    try {
      return new CommandLine.RunLast().execute(parsed);
    } catch (OutOfMemoryError fault) {
      CommandLine.ParseResult last = parsed.subcommand();
      say(
          (last == null ? parsed : last).commandSpec().qualifiedName(),
          ToolException.ofMemory(fault).text());
      return ToolException.FAILED;
    }
  }

  private static void help(CommandLine line) {
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("print this help")
                .build())
        .usageMessage()
        .width(WIDTH)
        .sortOptions(false);
  }

  private static String text(CommandLine.ParameterException wrong) {
    return wrong instanceof CommandLine.UnmatchedArgumentException unmatched
        ? "unknown argument " + String.join(" ", unmatched.getUnmatched())
        : String.valueOf(wrong.getMessage()).replaceFirst("^Error: ", "");
  }

  private int usage(CommandLine line) {
    line.usage(err);
    return ToolException.USAGE;
  }

  /** Prints one line on standard error. */
  void say(String command, String text) {
    if (!text.isEmpty()) {
      err.println(command + ": " + Quoted.line(text));
      err.flush();
    }
  }

  InputStream in() {
    return in;
  }

  LocalServer.Source servers() {
    return servers;
  }

  /** Returns standard output, as UTF-8. The caller flushes it. */
  Writer out() {
    return out;
  }

  void print(List<String> lines) {
    try {
      for (String line : lines) {
        out.write(line + "\n");
      }
      out.flush();
    } catch (IOException e) {
      throw ToolException.ofOutput(e);
    }
  }

  void flush() {
    print(List.of());
  }

  /** Returns a progress bar for work that prints only at its end. */
  TerminalProgress progress(String task) {
    return new TerminalProgress(task, err, terminals::errorWidth, System::nanoTime);
  }

  /**
   * Returns a progress bar for work that prints while it runs. The bar is hidden if standard output
   * is a terminal too.
   */
  TerminalProgress progressBesideOutput(String task) {
    return new TerminalProgress(
        task,
        err,
        () -> terminals.isOutput() ? OptionalInt.empty() : terminals.errorWidth(),
        System::nanoTime);
  }
}
