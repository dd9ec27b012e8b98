package io.raftkv.client.cli;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands of kvcli. The model of all of them takes longer to build than most commands run, so
 * a command line gets only the commands that it names.
 */
final class Subcommands {
  /** A command's name, and what creates its model, its annotated object or its group. */
  private record Entry(String name, Function<KvCli, Object> factory) {}

  /** The commands in the order of the help. */
  private static final List<Entry> ALL =
      List.of(
          new Entry("get", cli -> new GetCommand(cli).spec()),
          new Entry("put", cli -> new KeyCommands.Put(cli).spec()),
          new Entry("delete", cli -> new KeyCommands.Delete(cli).spec()),
          new Entry("list", cli -> new ListCommand(cli).spec()),
          new Entry("cas", CasAndTtlCommands.Cas::new),
          new Entry("ttl", CasAndTtlCommands.Ttl::new),
          new Entry("stats", NodeCommands.Stats::new),
          new Entry("health", NodeCommands.Health::new),
          new Entry("ready", NodeCommands.Ready::new),
          new Entry("snapshot", NodeCommands.TakeSnapshot::new),
          new Entry("backup", BackupCommand::new),
          new Entry("restore", _ -> new RestoreCommand()),
          new Entry("export", ExportCommand::new),
          new Entry("import", ImportCommand::new),
          new Entry("login", SessionCommands.Login::new),
          new Entry("logout", SessionCommands.Logout::new),
          new Entry("bench", BenchCommand::new),
          new Entry("completion", CompletionCommand::new),
          new Entry("shell", ShellCommand::new),
          new Entry("txn", TxnCommand::new),
          new Entry("watch", WatchCommand::new),
          new Entry("lock", LockCommand::new),
          new Entry("locks", LocksCommand::new),
          new Entry("elect", ElectCommand::new),
          new Entry("lease", LeaseCommands::group),
          new Entry("cluster", ClusterCommands::group),
          new Entry("shard", ShardCommands::group),
          new Entry("user", UserCommands::group),
          new Entry("role", RoleCommands::group),
          new Entry("apikey", ApiKeyCommands::group));

  private Subcommands() {}

  /** Adds every command to the root. */
  static void addAll(KvCli cli, CommandLine root) {
    for (Entry entry : ALL) {
      root.addSubcommand(entry.factory().apply(cli));
    }
  }

  /** Adds enough commands to the root that it treats these arguments as it would with all. */
  static void addFor(KvCli cli, CommandLine root, List<String> arguments) {
    if (needsAll(root.getCommandSpec(), arguments)) {
      addAll(cli, root);
      return;
    }
    // Not only the called command: picocli refuses a command's name as the value of an option.
    Set<String> words = new HashSet<>();
    for (String argument : arguments) {
      words.add(argument.substring(argument.indexOf('=') + 1));
    }
    for (Entry entry : ALL) {
      if (words.contains(entry.name())) {
        root.addSubcommand(entry.factory().apply(cli));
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
