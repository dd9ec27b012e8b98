package io.raftkv.client.cli;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * One-line messages for a bad command line and for bugs in kvcli. By itself, picocli would print
 * the whole help as well.
 */
final class UsageErrors {
  /** The names of commands in other tools, with the names of these commands here. */
  private static final Map<String, String> OTHER_NAMES =
      Map.ofEntries(
          Map.entry("set", "put"),
          Map.entry("write", "put"),
          Map.entry("read", "get"),
          Map.entry("cat", "get"),
          Map.entry("exists", "get"),
          Map.entry("mget", "get"),
          Map.entry("keys", "list"),
          Map.entry("ls", "list"),
          Map.entry("scan", "list"),
          Map.entry("del", "delete"),
          Map.entry("rm", "delete"),
          Map.entry("remove", "delete"),
          Map.entry("expire", "ttl"),
          Map.entry("subscribe", "watch"),
          Map.entry("info", "stats"),
          Map.entry("version", "--version"),
          Map.entry("leader", "cluster leader"),
          Map.entry("nodes", "cluster nodes"),
          Map.entry("member", "cluster nodes"),
          Map.entry("members", "cluster nodes"),
          Map.entry("status", "cluster status"));

  private static final int DIFFERENCE_MAX = 2;

  private static final String DASHES = "; write -- before arguments that begin with a dash";

  private UsageErrors() {}

  /**
   * Refuses an option for the help or the version that may be meant as a key or a value. picocli
   * would ignore the rest of the line, and report success.
   */
  static void refuseAccidentalHelp(ParseResult root) {
    List<CommandLine> commands = root.asCommandLineList();
    for (CommandLine command : commands) {
      for (OptionSpec option : command.getParseResult().matchedOptions()) {
        if ((option.usageHelp() || option.versionHelp()) && !standsAlone(option, root)) {
          throw new ParameterException(
              commands.getLast(),
              String.join(" or ", option.names()) + " takes no other arguments" + DASHES);
        }
      }
    }
  }

  private static boolean standsAlone(OptionSpec help, ParseResult parsed) {
    if (!parsed.unmatched().isEmpty() || !parsed.matchedPositionals().isEmpty()) {
      return false;
    }
    if (parsed.hasSubcommand()) {
      return !parsed.isVersionHelpRequested() && standsAlone(help, parsed.subcommand());
    }
    if (parsed.commandSpec().positionalParameters().isEmpty()
        || parsed.originalArgs().contains(help.longestName())) {
      return true;
    }
    // In "put --file PATH -h", the short name stands where the key belongs.
    return parsed.originalArgs().contains(help.shortestName())
        && parsed.matchedOptions().stream().allMatch(each -> each.equals(help) || each.inherited());
  }

  static String text(ParameterException error) {
    CommandLine command = error.getCommandLine();
    String help = "ee " + command.getCommandSpec().qualifiedName() + " --help";
    String problem =
        error instanceof UnmatchedArgumentException unmatched
            ? unmatched(unmatched)
            : String.valueOf(error.getMessage());
    String line = problem.lines().findFirst().orElse("a bad command line");
    return line + (line.endsWith("?") ? " S" : "; s") + help;
  }

  private static String unmatched(UnmatchedArgumentException error) {
    // Name only the first argument, since a later one may be a secret.
    String first = error.getUnmatched().getFirst();
    CommandLine command = error.getCommandLine();
    if (first.startsWith("-")) {
      String option = first.contains("=") ? first.substring(0, first.indexOf('=')) : first;
      String near = near(option, command.getCommandSpec().optionsMap());
      boolean mayBeValue =
          !first.startsWith("--") && !command.getCommandSpec().positionalParameters().isEmpty();
      return "unknown option " + option + (mayBeValue ? DASHES : "") + near;
    }
    if (command.getSubcommands().isEmpty()) {
      return "unexpected argument " + first;
    }
    String other = command.getParent() == null ? OTHER_NAMES.get(first) : null;
    return "unknown command "
        + first
        + (other == null ? near(first, command.getSubcommands()) : suggestion(other));
  }

  private static String suggestion(String name) {
    return "; did you mean " + name + "?";
  }

  /**
   * Returns a suggestion if a known name has almost the same letters. The suggestions of picocli
   * include names that are quite different, and leave out some with two letters swapped.
   */
  private static String near(String typed, Map<String, ?> known) {
    return known.keySet().stream()
        .filter(name -> difference(typed, name) <= DIFFERENCE_MAX)
        .max(Comparator.comparingInt(name -> commonStart(typed, name)))
        .map(UsageErrors::suggestion)
        .orElse("");
  }

  private static int commonStart(String one, String other) {
    return Arrays.mismatch(one.toCharArray(), other.toCharArray());
  }

  /** Returns how many letters only one of the two names has. */
  private static int difference(String one, String other) {
    return strayLetters(one, other) + strayLetters(other, one);
  }

  /** Returns how many letters of the one name the other name lacks. */
  private static int strayLetters(String one, String other) {
    String left = other;
    int strays = 0;
    for (int i = 0; i < one.length(); i++) {
      int index = left.indexOf(one.charAt(i));
      if (index < 0) {
        strays++;
      } else {
        left = left.substring(0, index) + left.substring(index + 1);
      }
    }
    return strays;
  }

  /**
   * Returns the message for a bug in kvcli. The text of the exception is left out: it may hold a
   * secret.
   */
  static String unexpected(Throwable error) {
    if (error instanceof OutOfMemoryError) {
      return "out of memory; give kvcli more with KVCLI_OPTS=-Xmx1g";
    }
    StackTraceElement[] trace = error.getStackTrace();
    String location = trace.length == 0 ? "" : " at " + trace[0];
    return "a bug in kvcli, please report it: " + error.getClass().getName() + location;
  }
}
