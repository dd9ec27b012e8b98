package io.raftkv.bootstrap.tools;

import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.application.syntax.DidYouMean;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.tools.backup.BackupUsageCommand;
import io.raftkv.bootstrap.tools.backup.BackupsCommand;
import io.raftkv.bootstrap.tools.backup.DrillCommand;
import io.raftkv.bootstrap.tools.backup.ExportCommand;
import io.raftkv.bootstrap.tools.backup.RestoreCommand;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.dump.DumpCommand;
import io.raftkv.bootstrap.tools.folder.MigrateCommand;
import io.raftkv.bootstrap.tools.folder.RecoverCommand;
import io.raftkv.bootstrap.tools.folder.VerifyCommand;
import io.raftkv.bootstrap.tools.init.InitCommand;
import io.raftkv.bootstrap.tools.server.LocalServer;
import io.raftkv.terminal.ShellTerminals;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command line of the offline tools and the doctor. Exit codes: 0 for success, 1 for failure or
 * damage, 2 for an invalid command line.
 */
@Command(
    name = "raftkv",
    description = "Tools for new clusters and the data of stopped RaftKV servers, and a doctor.",
    footer = {
      "",
      "raftkv serve starts the server, as kvstore does; the client is kvcli.",
      "raftkv train records the AOT caches for this machine's Java, for quicker starts.",
      "Revisions are RaftKV's own. Those of etcd's API, which convert prints, are higher by one.",
      "raftkv COMMAND --help shows a command's options."
    })
public final class Tools {
  private static final Set<String> COMMANDS =
      Set.of(
          "verify",
          "restore",
          "backups",
          "export",
          "du",
          "drill",
          "dump",
          "migrate",
          "recover",
          "convert",
          "check-etcd",
          "doctor",
          "init");
  private static final int WIDTH = 100;

  private final ToolContext context;
  private final LocalServer.Source servers;
  private final Function<ToolContext, List<?>> others;

  /**
   * Creates the command line.
   *
   * @param servers creates the server of a drill
   * @param others creates the commands of other modules
   */
  public Tools(
      ToolContext context, LocalServer.Source servers, Function<ToolContext, List<?>> others) {
    this.others = others;
    this.context = context;
    this.servers = servers;
  }

  /** Returns whether the command line names a tool, not the server. */
  public static boolean isMeant(String[] arguments) {
    return arguments.length > 0 && COMMANDS.contains(arguments[0]);
  }

  /** Runs a tool and ends the process. The parameters are those of the constructor. */
  public static void main(
      String[] arguments, LocalServer.Source servers, Function<ToolContext, List<?>> others) {
    // Not System.out, which hides errors such as a closed pipe.
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    Tools tools =
        new Tools(
            new ToolContext(System.in, out, System.err, new ShellTerminals()), servers, others);
    System.exit(tools.run(arguments));
  }

  /** Runs the command line and returns the exit code. */
  public int run(String... arguments) {
    CommandLine line =
        new CommandLine(this)
            .addSubcommand(new InitCommand(context, InstantSource.system()))
            .addSubcommand(new DoctorCommand(context))
            .addSubcommand(BackupsCommand.line(context))
            .addSubcommand(new RestoreCommand(context))
            .addSubcommand(new VerifyCommand(context))
            .addSubcommand(new ExportCommand(context, InstantSource.system()))
            .addSubcommand(new BackupUsageCommand(context))
            .addSubcommand(new DrillCommand(context, servers))
            .addSubcommand(new DumpCommand(context))
            .addSubcommand(new MigrateCommand(context))
            .addSubcommand(new RecoverCommand(context));
    others.apply(context).forEach(line::addSubcommand);
    help(line);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setExpandAtFiles(false); // a path may begin with @
    line.setPosixClusteredShortOptionsAllowed(false); // -home is no -h
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder("--version")
                .versionHelp(true)
                .description("print the version")
                .build());
    line.getSubcommands().values().forEach(Tools::help);
    line.getCommandSpec().version("RaftKV " + NodeVersion.withCommit());
    line.setOut(new PrintWriter(context.out()));
    line.setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8));
    line.setParameterExceptionHandler(
        (wrong, _) -> {
          String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
          context.say(name, text(wrong) + "; see " + name + " --help");
          return ToolException.USAGE;
        });
    line.setExecutionExceptionHandler(
        (thrown, command, _) -> {
          String name = command.getCommandSpec().qualifiedName();
          if (thrown instanceof ToolException error) {
            context.say(name, error.text());
            return error.exitCode();
          }
          if (thrown instanceof IOException error) {
            context.say(name, IoErrors.describe(error));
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
    refuseAccidentalHelp(parsed, false);
    try {
      return new CommandLine.RunLast().execute(parsed);
    } catch (OutOfMemoryError error) {
      CommandLine.ParseResult last = parsed.subcommand();
      context.say(
          (last == null ? parsed : last).commandSpec().qualifiedName(),
          ToolException.ofMemory(error).text());
      return ToolException.FAILED;
    }
  }

  /** Refuses arguments that picocli would ignore for the help or the version, with exit code 0. */
  private static void refuseAccidentalHelp(CommandLine.ParseResult parsed, boolean afterHelp) {
    CommandLine command = parsed.commandSpec().commandLine();
    boolean isHelp = afterHelp || parsed.isUsageHelpRequested();
    if (!parsed.unmatched().isEmpty() && (isHelp || parsed.isVersionHelpRequested())) {
      throw new CommandLine.UnmatchedArgumentException(command, parsed.unmatched());
    }
    if ((isHelp && !parsed.matchedPositionals().isEmpty())
        || (parsed.isVersionHelpRequested() && parsed.hasSubcommand())) {
      throw new CommandLine.ParameterException(
          command, "-h, --help and --version take no other arguments");
    }
    if (parsed.hasSubcommand()) {
      refuseAccidentalHelp(parsed.subcommand(), isHelp);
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
    CommandLine command = wrong.getCommandLine();
    // A misspelt option is the cause if a required one is missing.
    List<String> unknown =
        switch (wrong) {
          case CommandLine.UnmatchedArgumentException unmatched -> unmatched.getUnmatched();
          case CommandLine.MissingParameterException _ -> command.getUnmatchedArguments();
          default -> List.of();
        };
    if (unknown.isEmpty()) {
      return String.valueOf(wrong.getMessage()).replaceFirst("^Error: ", "");
    }
    String first = unknown.getFirst().replaceFirst("=.*", "");
    String meant =
        DidYouMean.nearest(
            first,
            first.startsWith("-")
                ? command.getCommandSpec().optionsMap().keySet()
                : command.getSubcommands().keySet());
    return "unknown argument "
        + String.join(" ", unknown)
        + (meant == null ? "" : " (did you mean " + meant + "?)");
  }

  private int usage(CommandLine line) {
    line.usage(context.err());
    return ToolException.USAGE;
  }
}
