package io.raftkv.client.cli;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.CommandModel;
import io.raftkv.client.cli.context.PasswordSource;
import io.raftkv.client.cli.io.CheckedOutput;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.shell.ShellCommand;
import io.raftkv.client.cli.shell.ShellLines;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The command-line client {@code kvcli}. {@link CliException} explains the exit codes other than 0.
 */
public final class KvCli {
  private final CliContext cli;

  public KvCli(CliContext cli) {
    this.cli = cli;
  }

  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() throws IOException {
      var descriptor = KvCli.class.getModule().getDescriptor();
      String version = descriptor == null ? "unknown" : descriptor.rawVersion().orElse("unknown");
      try (InputStream in = KvCli.class.getResourceAsStream("/META-INF/raftkv/commit")) {
        String commit =
            in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        return new String[] {"kvcli " + version + "+" + commit};
      }
    }
  }

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // System.out hides write errors, so write to the file descriptor directly.
    CheckedOutput output = new CheckedOutput(new FileOutputStream(FileDescriptor.out));
    PrintStream out =
        new PrintStream(new BufferedOutputStream(output), false, StandardCharsets.UTF_8);
    PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
    KvCli program =
        new KvCli(
            new CliContext(
                System.in,
                out,
                err,
                PasswordSource::atTerminal,
                System.getenv(),
                PasswordSource::isTerminal));
    System.exit(program.exitCodeAfterFlush(program.run(arguments), output));
  }

  /** Flushes the output and returns the exit code. A write error turns success into failure. */
  int exitCodeAfterFlush(int exitCode, CheckedOutput output) {
    cli.out().flush();
    IOException error = output.error();
    if (error == null) {
      return exitCode;
    }
    String reason = FileErrors.reason(error);
    if (!reason.equals("Broken pipe")) { // head and similar programs close the pipe early
      cli.printError("the output could not be written: " + reason);
    }
    return exitCode == 0 ? CliException.REFUSED : exitCode;
  }

  /** Runs one command and returns its exit code. */
  public int run(String... arguments) {
    List<String> words = withHelp(List.of(arguments));
    CommandLine line = root();
    Subcommands.addFor(this, line, words);
    hideInherited(configured(line));
    return execute(line, words.toArray(String[]::new));
  }

  /** Returns the arguments with {@code --help} at the end instead of {@code help} before them. */
  private static List<String> withHelp(List<String> arguments) {
    if (arguments.isEmpty() || !arguments.getFirst().equals("help")) {
      return arguments;
    }
    List<String> changed = new ArrayList<>(arguments.subList(1, arguments.size()));
    changed.add("--help");
    return changed;
  }

  /** Runs one of the given commands and returns its exit code. */
  int execute(CommandLine commands, String... arguments) {
    for (String argument : arguments) {
      if (argument.indexOf('\ufffd') >= 0) {
        cli.printError(
            "an argument is not text in this locale; set LC_ALL=C.UTF-8, or pass the"
                + " value with - or --file");
        return CliException.USAGE;
      }
    }
    try {
      return commands.execute(arguments);
    } catch (Error error) { // picocli does not catch errors
      cli.printError(UsageErrors.unexpected(error));
      return CliException.REFUSED;
    }
  }

  /**
   * Creates the commands. An option that was set before this call keeps its value for all lines of
   * a shell. An option that is set on one line is reset before the next line.
   */
  public CommandLine commands() {
    CommandLine line = commandsForCompletion();
    hideInherited(line);
    return line;
  }

  ShellCommand shell() {
    return new ShellCommand(cli, this::shellLines);
  }

  /** Creates the interpreter of a shell's lines, with all {@link #commands}. */
  ShellLines shellLines() {
    CommandLine commands = commands();
    return new ShellLines(
        cli, commands, words -> execute(commands, withHelp(words).toArray(String[]::new)));
  }

  /** Creates the commands without hiding the common options that each of them accepts. */
  CommandLine commandsForCompletion() {
    CommandLine line = root();
    Subcommands.addAll(this, line);
    return configured(line);
  }

  /** Creates the model of kvcli with the common options, but without commands. */
  CommandLine root() {
    CommandModel model =
        new CommandModel(
            this,
            "kvcli",
            "The command-line client of RaftKV.",
            "See kvcli COMMAND --help for the options of a command.");
    CommandSpec spec = model.spec().versionProvider(new Version());
    CommandModel.addHelp(spec);
    cli.addOptions(model);
    spec.usageMessage()
        .footer(
            "",
            Revisions.COUNTS,
            "",
            "Environment variables: KVCLI_CONFIG, RAFTKV_SERVER, RAFTKV_PROTOCOL, RAFTKV_TIMEOUT,"
                + " RAFTKV_TOKEN, RAFTKV_API_KEY, RAFTKV_CA_CERT, RAFTKV_CERT and RAFTKV_KEY"
                + " set the options of the same names. An option on the command line overrides"
                + " its variable.")
        .exitCodeListHeading("%nExit codes:%n")
        .exitCodeList(
            UsageMessageSpec.keyValuesMap(
                "0:success",
                "1:the server refused the request, or the command failed",
                "2:bad command line, or a bad file that it names",
                "3:no server answered",
                "4:not authorised",
                "5:import --dry-run --exit-code has found differences"));
    CommandLine root = new CommandLine(spec);
    Subcommands.arrangeHelp(root);
    return root;
  }

  private CommandLine configured(CommandLine line) {
    addHelp(line);
    line.setExpandAtFiles(false); // an argument that begins with @ does not name a file
    line.setOut(new java.io.PrintWriter(cli.out(), true, StandardCharsets.UTF_8));
    line.setErr(new java.io.PrintWriter(cli.err(), true, StandardCharsets.UTF_8));
    line.setExecutionStrategy(this::execute);
    line.setParameterExceptionHandler((error, given) -> cli.usageError(UsageErrors.text(error)));
    line.setExecutionExceptionHandler(
        (thrown, command, parsed) -> {
          if (thrown instanceof CliException error) {
            cli.printError(error.text());
            return error.exitCode();
          }
          cli.printError(UsageErrors.unexpected(thrown));
          return CliException.REFUSED;
        });
    return line;
  }

  private int execute(CommandLine.ParseResult parsed) {
    UsageErrors.refuseAccidentalHelp(parsed);
    if (parsed.hasSubcommand()
        || parsed.isUsageHelpRequested()
        || parsed.isVersionHelpRequested()) {
      return new CommandLine.RunLast().execute(parsed);
    }
    return !cli.isShell() && cli.isTerminal()
        ? shell().call()
        : cli.usageError("no command is given; see kvcli --help");
  }

  private static void addHelp(CommandLine line) {
    for (CommandLine command : line.getSubcommands().values()) {
      CommandModel.addHelp(command.getCommandSpec());
      command.getCommandSpec().parser().posixClusteredShortOptionsAllowed(false); // -host is no -h
      addHelp(command);
    }
  }

  /** Lets each command accept the common options, but hides them from the help of the command. */
  private static void hideInherited(CommandLine line) {
    for (CommandLine command : line.getSubcommands().values()) {
      for (OptionSpec option : dropInherited(command)) {
        // This adds the option to the command's own subcommands as well.
        command.getCommandSpec().addOption(OptionSpec.builder(option).hidden(true).build());
      }
    }
  }

  private static List<OptionSpec> dropInherited(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    List<OptionSpec> inherited = spec.options().stream().filter(OptionSpec::inherited).toList();
    inherited.forEach(spec::remove);
    command.getSubcommands().values().forEach(KvCli::dropInherited);
    return inherited;
  }

  public CliContext context() {
    return cli;
  }
}
