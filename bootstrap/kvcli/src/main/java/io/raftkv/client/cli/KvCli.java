package io.raftkv.client.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The command-line client {@code kvcli}. {@link CliException} explains the exit codes other than 0.
 */
public final class KvCli {
  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private final PasswordSource.Prompt prompt;
  private final Map<String, String> environment;
  private final BooleanSupplier terminal;

  private boolean shell;

  private final ConnectionOptions connection;

  private boolean json;
  private boolean noColor;

  KvCli(
      InputStream in,
      PrintStream out,
      PrintStream err,
      PasswordSource.Prompt prompt,
      Map<String, String> environment) {
    this(in, out, err, prompt, environment, () -> false);
  }

  KvCli(
      InputStream in,
      PrintStream out,
      PrintStream err,
      PasswordSource.Prompt prompt,
      Map<String, String> environment,
      BooleanSupplier terminal) {
    this.in = in;
    this.out = out;
    this.err = err;
    this.prompt = prompt;
    this.environment = environment;
    this.terminal = terminal;
    this.connection = new ConnectionOptions(environment);
  }

  /** Provides the text that {@code --version} prints. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      var descriptor = KvCli.class.getModule().getDescriptor();
      return new String[] {
        "kvcli " + (descriptor == null ? "unknown" : descriptor.rawVersion().orElse("unknown"))
      };
    }
  }

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // System.out hides write errors, so write to the file descriptor directly.
    CheckedOutput output = new CheckedOutput(new FileOutputStream(FileDescriptor.out));
    PrintStream out =
        new PrintStream(new BufferedOutputStream(output), false, StandardCharsets.UTF_8);
    PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
    KvCli cli =
        new KvCli(
            System.in,
            out,
            err,
            PasswordSource::atTerminal,
            System.getenv(),
            PasswordSource::isTerminal);
    System.exit(cli.exitCodeAfterFlush(cli.run(arguments), output));
  }

  /** Flushes the output and returns the exit code. A write error turns success into failure. */
  int exitCodeAfterFlush(int exitCode, CheckedOutput output) {
    out.flush();
    IOException fault = output.fault();
    if (fault == null) {
      return exitCode;
    }
    String reason = FileErrors.reason(fault);
    if (!reason.equals("Broken pipe")) { // head and similar programs close the pipe early
      printError("the output could not be written: " + reason);
    }
    return exitCode == 0 ? CliException.REFUSED : exitCode;
  }

  /** Runs one command and returns its exit code. */
  int run(String... arguments) {
    List<String> words = withHelp(List.of(arguments));
    CommandLine line = root();
    Subcommands.addFor(this, line, words);
    hideInherited(configured(line));
    return execute(line, words.toArray(String[]::new));
  }

  /** Returns the arguments with {@code --help} at the end instead of {@code help} before them. */
  static List<String> withHelp(List<String> arguments) {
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
        printError(
            "an argument is not text in this locale; set LC_ALL=C.UTF-8, or pass the"
                + " value with - or --file");
        return CliException.USAGE;
      }
    }
    try {
      return commands.execute(arguments);
    } catch (Error fault) { // picocli does not catch errors
      printError(UsageErrors.unexpected(fault));
      return CliException.REFUSED;
    }
  }

  /**
   * Creates the commands. An option that was set before this call keeps its value for all lines of
   * a shell. An option that is set on one line is reset before the next line.
   */
  CommandLine commands() {
    CommandLine line = commandsForCompletion();
    hideInherited(line);
    return line;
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
    connection.addOptions(model.common());
    model
        .flag("--json", json, given -> json = given, "print results as JSON, one object per line")
        .flag(
            "--no-color",
            noColor,
            given -> noColor = given,
            "print no colours and no progress bar");
    spec.usageMessage()
        .footer(
            "",
            "Environment variables: RAFTKV_SERVER, RAFTKV_PROTOCOL, RAFTKV_TIMEOUT,"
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
                "4:not authorised"));
    return new CommandLine(spec);
  }

  private CommandLine configured(CommandLine line) {
    addHelp(line);
    line.setExpandAtFiles(false); // an argument that begins with @ does not name a file
    line.setOut(new java.io.PrintWriter(out, true, StandardCharsets.UTF_8));
    line.setErr(new java.io.PrintWriter(err, true, StandardCharsets.UTF_8));
    line.setExecutionStrategy(this::execute);
    line.setParameterExceptionHandler((fault, given) -> usageError(UsageErrors.text(fault)));
    line.setExecutionExceptionHandler(
        (thrown, command, parsed) -> {
          if (thrown instanceof CliException fault) {
            printError(fault.text());
            return fault.exitCode();
          }
          printError(UsageErrors.unexpected(thrown));
          return CliException.REFUSED;
        });
    return line;
  }

  private int execute(CommandLine.ParseResult parsed) {
    if (parsed.hasSubcommand()
        || parsed.isUsageHelpRequested()
        || parsed.isVersionHelpRequested()) {
      return new CommandLine.RunLast().execute(parsed);
    }
    return !shell && terminal.getAsBoolean()
        ? new ShellCommand(this).call()
        : usageError("no command is given; see kvcli --help");
  }

  private static void addHelp(CommandLine line) {
    for (CommandLine command : line.getSubcommands().values()) {
      CommandModel.addHelp(command.getCommandSpec());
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

  int usageError(String text) {
    printError(text);
    return CliException.USAGE;
  }

  private void printError(String text) {
    Ansi ansi = noColor ? Ansi.OFF : Ansi.AUTO;
    err.println(ansi.new Text("@|red Error:|@ ").toString() + text);
    err.flush();
  }

  /**
   * Turns this run into a shell. All commands of a shell share one HTTP client. Returns false if
   * this run is a shell already.
   */
  boolean becomeShell() {
    boolean first = !shell;
    shell = true;
    connection.shareClient();
    return first;
  }

  /** Closes the HTTP client that the commands of a shell share. */
  void endShell() {
    connection.close();
  }

  ConnectionOptions connection() {
    return connection;
  }

  Map<String, String> environment() {
    return environment;
  }

  /** Returns whether standard input and output are a terminal. */
  boolean isTerminal() {
    return terminal.getAsBoolean();
  }

  /**
   * Returns whether a value needs a line break after it in any case: on a terminal, and between the
   * results of a shell's lines.
   */
  boolean isForReading() {
    return shell || isTerminal();
  }

  /** Returns a key for the output. On a terminal, control characters could change the screen. */
  String shown(String key) {
    return isTerminal() ? TerminalText.printable(key) : key;
  }

  /** Returns HTTP access to the servers that the options name. */
  HttpTransport connect() {
    return connection.open();
  }

  /** Returns HTTP access whose calls take this long at most. */
  HttpTransport connect(Duration atMost) {
    return connection.open(atMost);
  }

  /** Returns access to keys, with the servers and the protocol that the options name. */
  KvTransport keys() {
    return connection.keys();
  }

  /** Returns a feed of changes, with the servers and the protocol that the options name. */
  ChangeFeed changes() {
    return connection.changes(this::hint);
  }

  InputStream in() {
    return in;
  }

  PrintStream out() {
    return out;
  }

  /** Returns the prompt that asks for passwords. */
  PasswordSource.Prompt prompt() {
    return prompt;
  }

  /** Prints a message for people to standard error. */
  void hint(String text) {
    err.println(text);
    err.flush();
  }

  /**
   * Creates the progress bar of a long task. With {@code --json} or {@code --no-color} it is
   * hidden.
   */
  TaskProgress progress(String task, TaskProgress.Unit unit) {
    boolean shown = !json && !noColor;
    return new TaskProgress(
        task,
        unit,
        err,
        () -> shown ? ErrorTerminal.width() : OptionalInt.empty(),
        System::nanoTime);
  }

  boolean json() {
    return json;
  }

  /** Prints one JSON object on a line of its own. */
  void print(Map<String, ?> fields) {
    byte[] bytes = PlainJson.of(fields);
    out.write(bytes, 0, bytes.length);
    out.println();
  }
}
