package io.raftkv.client.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING;

import io.raftkv.client.cli.command.admin.ClusterCommands;
import io.raftkv.client.cli.command.admin.NodeCommands;
import io.raftkv.client.cli.command.admin.ShardCommands;
import io.raftkv.client.cli.command.admin.StandbyCommands;
import io.raftkv.client.cli.command.auth.ApiKeyCommands;
import io.raftkv.client.cli.command.auth.RoleCommands;
import io.raftkv.client.cli.command.auth.SessionCommands;
import io.raftkv.client.cli.command.auth.UserCommands;
import io.raftkv.client.cli.command.bench.BenchCommand;
import io.raftkv.client.cli.command.data.BackupCommand;
import io.raftkv.client.cli.command.data.ExportCommand;
import io.raftkv.client.cli.command.data.ImportCommand;
import io.raftkv.client.cli.command.data.RestoreCommand;
import io.raftkv.client.cli.command.diagnosis.DebugCommand;
import io.raftkv.client.cli.command.diagnosis.DuCommand;
import io.raftkv.client.cli.command.diagnosis.TopCommand;
import io.raftkv.client.cli.command.kv.CasAndTtlCommands;
import io.raftkv.client.cli.command.kv.ChangesCommand;
import io.raftkv.client.cli.command.kv.CopyCommand;
import io.raftkv.client.cli.command.kv.DiffCommand;
import io.raftkv.client.cli.command.kv.GetCommand;
import io.raftkv.client.cli.command.kv.HistoryCommand;
import io.raftkv.client.cli.command.kv.KeyCommands;
import io.raftkv.client.cli.command.kv.ListCommand;
import io.raftkv.client.cli.command.kv.RevertCommand;
import io.raftkv.client.cli.command.kv.TxnCommand;
import io.raftkv.client.cli.command.kv.UndoCommand;
import io.raftkv.client.cli.command.kv.WatchCommand;
import io.raftkv.client.cli.command.lock.ElectCommand;
import io.raftkv.client.cli.command.lock.LeaseCommands;
import io.raftkv.client.cli.command.lock.LockCommand;
import io.raftkv.client.cli.command.lock.LocksCommand;
import io.raftkv.client.cli.context.CliContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The table of kvcli's subcommands. The model of all of them takes longer to build than most
 * commands run, so a command line gets only the commands that it names.
 */
final class Subcommands {
  /** A command's name, and what creates its model, its annotated object or its group. */
  private record Entry(String name, Function<KvCli, Object> factory) {}

  /** The commands that the help shows under one heading. */
  private record Section(String heading, List<Entry> entries) {}

  /** The commands in the order of the help. */
  private static final List<Section> SECTIONS =
      List.of(
          section(
              "Everyday commands",
              command("get", cli -> new GetCommand(cli).spec()),
              command("put", cli -> new KeyCommands.Put(cli).spec()),
              command("delete", cli -> new KeyCommands.Delete(cli).spec()),
              command("list", cli -> new ListCommand(cli).spec()),
              command("watch", WatchCommand::new),
              command("history", HistoryCommand::new),
              command("undo", UndoCommand::new),
              command("health", NodeCommands.Health::new),
              command("backup", BackupCommand::new)),
          section(
              "Keys",
              command("copy", CopyCommand::copy),
              command("rename", CopyCommand::rename),
              command("cas", CasAndTtlCommands.Cas::new),
              command("ttl", CasAndTtlCommands.Ttl::new),
              command("txn", TxnCommand::new),
              command("export", ExportCommand::new),
              command("import", ImportCommand::new)),
          section(
              "History",
              command("changes", ChangesCommand::new),
              command("diff", DiffCommand::new),
              command("revert", RevertCommand::new)),
          section(
              "Locks and leases",
              command("lock", LockCommand::new),
              command("locks", LocksCommand::new),
              command("elect", ElectCommand::new),
              command("lease", cli -> new LeaseCommands(cli).group())),
          section(
              "Access",
              command("login", SessionCommands.Login::new),
              command("logout", SessionCommands.Logout::new),
              command("user", cli -> new UserCommands(cli).group()),
              command("role", cli -> new RoleCommands(cli).group()),
              command("apikey", cli -> new ApiKeyCommands(cli).group())),
          section(
              "Operation",
              command("cluster", cli -> new ClusterCommands(cli).group()),
              command("shard", cli -> new ShardCommands(cli).group()),
              command("standby", cli -> new StandbyCommands(cli).group()),
              command("ready", NodeCommands.Ready::new),
              command("stats", NodeCommands.Stats::new),
              command("top", TopCommand::new),
              command("du", DuCommand::new),
              command("debug", DebugCommand::new),
              command("snapshot", NodeCommands.TakeSnapshot::new),
              command("restore", _ -> new RestoreCommand()),
              command("bench", BenchCommand::new)),
          section(
              "Shell",
              new Entry("shell", KvCli::shell),
              new Entry("completion", CompletionCommand::new)));

  private static final List<Entry> ALL =
      SECTIONS.stream().flatMap(section -> section.entries().stream()).toList();

  private Subcommands() {}

  private static Entry command(String name, Function<CliContext, Object> factory) {
    return new Entry(name, program -> factory.apply(program.context()));
  }

  private static Section section(String heading, Entry... entries) {
    return new Section(heading, List.of(entries));
  }

  /** Lets the root's help list the commands by subject, and before the options. */
  static void arrangeHelp(CommandLine root) {
    List<String> keys = new ArrayList<>(root.getHelpSectionKeys());
    keys.removeAll(List.of(SECTION_KEY_COMMAND_LIST_HEADING, SECTION_KEY_COMMAND_LIST));
    keys.add(keys.indexOf(SECTION_KEY_OPTION_LIST_HEADING), SECTION_KEY_COMMAND_LIST);
    UsageMessageSpec usage = root.getCommandSpec().usageMessage();
    usage.sectionKeys(keys).optionListHeading("%nOptions, before or after the command:%n");
    usage.sectionMap().put(SECTION_KEY_COMMAND_LIST, Subcommands::list);
  }

  private static String list(Help help) {
    StringBuilder text = new StringBuilder();
    for (Section section : SECTIONS) {
      Map<String, Help> commands = new LinkedHashMap<>();
      section
          .entries()
          .forEach(entry -> commands.put(entry.name(), help.subcommands().get(entry.name())));
      text.append(help.createHeading("%n" + section.heading() + ":%n"))
          .append(help.commandList(commands));
    }
    return text.toString();
  }

  /** Adds every command to the root. */
  static void addAll(KvCli program, CommandLine root) {
    for (Entry entry : ALL) {
      root.addSubcommand(entry.factory().apply(program));
    }
  }

  /** Adds enough commands to the root that it treats these arguments as it would with all. */
  static void addFor(KvCli program, CommandLine root, List<String> arguments) {
    if (needsAll(root.getCommandSpec(), arguments)) {
      addAll(program, root);
      return;
    }
    // Not only the called command: picocli refuses a command's name as the value of an option.
    Set<String> words = new HashSet<>();
    for (String argument : arguments) {
      words.add(argument.substring(argument.indexOf('=') + 1));
    }
    for (Entry entry : ALL) {
      if (words.contains(entry.name())) {
        root.addSubcommand(entry.factory().apply(program));
      }
    }
  }

  /** Returns whether the root may print its help, or suggest a command for an unknown word. */
  private static boolean needsAll(CommandSpec root, List<String> arguments) {
    int next = 0;
    while (next < arguments.size()) {
      String word = arguments.get(next);
      int equals = word.indexOf('=');
      OptionSpec option = root.optionsMap().get(equals < 0 ? word : word.substring(0, equals));
      if (option == null) {
        return ALL.stream().noneMatch(entry -> entry.name().equals(word));
      }
      if (option.usageHelp()) {
        return true;
      }
      next += equals < 0 ? 1 + option.arity().min() : 1;
    }
    return false;
  }
}
