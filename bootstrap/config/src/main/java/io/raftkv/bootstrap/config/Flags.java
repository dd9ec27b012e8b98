package io.raftkv.bootstrap.config;

import io.raftkv.application.syntax.DidYouMean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;

/** The parser of the server's command line, and its help. */
final class Flags {
  private static final int WIDTH = 100;

  /** The settings that most servers need, which the help shows first. */
  private static final List<String> EVERYDAY =
      List.of(
          "storage.data_dir",
          "server.http_addr",
          "server.grpc_addr",
          "etcd.addr",
          "raft.enabled",
          "raft.node_id",
          "raft.raft_addr",
          "raft.initial_cluster",
          "raft.join_addr",
          "raft.cluster_token",
          "auth.enabled",
          "auth.jwt_secret",
          "auth.admin_password",
          "tls.enabled",
          "tls.cert_file",
          "tls.key_file",
          "tls.ca_file",
          "backup.to",
          "observability.log_level");

  /** The flags that are no settings, spelled as the names of settings are. */
  private static final List<String> OTHER_FLAGS =
      List.of("config", "print_config", "version", "help");

  private final CommandSpec spec;

  record Parsed(
      List<RawSetting> given,
      @Nullable Path config,
      boolean help,
      boolean version,
      boolean print) {}

  Flags() {
    spec = CommandSpec.create().name("kvstore");
    spec.usageMessage()
        .description(
            "RaftKV: a key-value store for configuration, coordination, sessions and metadata.",
            "",
            "Flags override environment variables, which override the file, which overrides the"
                + " defaults. The variable of a setting is RAFTKV_ and its name in capitals, with"
                + " __ for each dot: server.http_addr is RAFTKV_SERVER__HTTP_ADDR.",
            "",
            "raftkv has tools for the data of a stopped server, such as verify, restore and dump;"
                + " see raftkv --help. raftkv doctor checks whether the machine has what a server"
                + " with these flags needs.",
            "")
        .customSynopsis("kvstore [--config=PATH] [FLAG...]")
        .width(WIDTH)
        .sortOptions(false);
    spec.addOption(option("--config", "PATH", "the configuration file, YAML or JSON"));
    spec.addOption(toggle("--print-config", "print the configuration in effect, without secrets"));
    spec.addOption(toggle("--version", "print the version"));
    spec.addOption(toggle("--help", "print this help"));
    for (Setting<?> setting : Settings.all()) {
      spec.addOption(option(setting));
    }
  }

  private static OptionSpec option(String name, String label, String help) {
    return OptionSpec.builder(name).paramLabel(label).type(String.class).description(help).build();
  }

  private static OptionSpec toggle(String name, String help) {
    return OptionSpec.builder(name).type(boolean.class).description(help).build();
  }

  private static OptionSpec option(Setting<?> setting) {
    Set<String> names = new LinkedHashSet<>();
    names.add("--" + setting.flag());
    SettingTable.ALIASES.forEach(
        (alias, name) -> {
          if (name.equals(setting.name())) {
            names.add("--" + alias.replace('_', '-'));
          }
        });
    OptionSpec.Builder option =
        OptionSpec.builder(names.toArray(String[]::new))
            .paramLabel(setting.type().name())
            .type(String.class)
            .description(
                setting.help()
                    + (setting.defaultText().isEmpty()
                        ? ""
                        : ". Default: " + setting.defaultText()));
    if (setting.type().name().equals(SettingType.BOOL.name())) {
      option.arity("0..1").fallbackValue("true");
    }
    return option.build();
  }

  /**
   * Reads the arguments.
   *
   * @throws ConfigException for an unknown flag, or one without its value
   */
  Parsed parse(String[] arguments) throws ConfigException {
    ParseResult result;
    try {
      result =
          new CommandLine(spec)
              .setExpandAtFiles(false) // an argument @x is text, not the name of a file to read
              .setOverwrittenOptionsAllowed(false)
              .setUnmatchedArgumentsAllowed(true)
              .setAllowOptionsAsOptionParameters(false)
              .parseArgs(Arrays.stream(arguments).map(Flags::dashed).toArray(String[]::new));
    } catch (CommandLine.OverwrittenOptionException e) {
      throw new ConfigException(
          e.getOverwritten() == null
              ? "a flag is given twice; keep one"
              : "flag " + name(e) + " is given twice; keep one");
    } catch (CommandLine.ParameterException e) {
      throw new ConfigException(e.getMessage() + "; see --help");
    }
    for (String unmatched : result.unmatched()) {
      throw unknown(unmatched, arguments);
    }
    Map<String, String> typed = typed(arguments);
    List<RawSetting> given = new ArrayList<>();
    for (Setting<?> setting : Settings.all()) {
      OptionSpec option = result.matchedOption("--" + setting.flag());
      if (option != null) {
        given.add(
            new RawSetting(
                setting,
                setting.name(),
                result.matchedOptionValue(option.longestName(), ""),
                "flag " + typed(option, typed)));
      }
    }
    return new Parsed(
        given,
        config(result),
        result.hasMatchedOption("--help"),
        result.hasMatchedOption("--version"),
        result.hasMatchedOption("--print-config"));
  }

  /** Returns the flags as the user typed them, by their normal spelling. */
  private static Map<String, String> typed(String[] arguments) {
    Map<String, String> typed = new HashMap<>();
    for (String argument : arguments) {
      String flag = beforeEquals(argument);
      typed.putIfAbsent(dashed(flag), flag);
    }
    return typed;
  }

  private static String typed(OptionSpec option, Map<String, String> typed) {
    for (String name : option.names()) {
      String written = typed.get(name);
      if (written != null) {
        return written;
      }
    }
    return option.longestName();
  }

  private static @Nullable Path config(ParseResult result) throws ConfigException {
    if (!result.hasMatchedOption("--config")) {
      return null;
    }
    String text = result.matchedOptionValue("--config", "");
    if (text.isBlank()) { // usually from a shell variable that is not set
      throw new ConfigException("flag --config is empty; name a file, or leave the flag out");
    }
    try {
      return SettingType.PATH.reader().read(text);
    } catch (SettingType.BadValueException e) {
      throw new ConfigException("flag --config must be " + e.getMessage());
    }
  }

  /** Returns the argument with dashes in its flag, which may be typed with underscores. */
  private static String dashed(String argument) {
    String flag = beforeEquals(argument);
    return argument.startsWith("--")
        ? flag.replace('_', '-') + argument.substring(flag.length())
        : argument;
  }

  private static String beforeEquals(String argument) {
    int equals = argument.indexOf('=');
    return equals < 0 ? argument : argument.substring(0, equals);
  }

  private static String name(CommandLine.OverwrittenOptionException e) {
    return e.getOverwritten() instanceof OptionSpec option ? option.longestName() : "that";
  }

  private static ConfigException unknown(String argument, String[] arguments) {
    String secret = secretBefore(argument, arguments);
    if (secret != null) {
      return new ConfigException(
          "unexpected argument behind " + secret + "; write a value with blanks in quotes");
    }
    if (!argument.startsWith("-")) {
      return new ConfigException("unexpected argument \"" + argument + "\"; see --help");
    }
    String flag = beforeEquals(argument);
    String name = flag.replaceFirst("^-+", "").replace('-', '_');
    String meant =
        SettingNames.nearest(name)
            .or(() -> Optional.ofNullable(DidYouMean.nearest(name, OTHER_FLAGS)))
            .map(nearest -> "did you mean --" + nearest.replace('_', '-') + "? See --help")
            .orElse("see --help");
    return new ConfigException("unknown flag " + flag + "; " + meant);
  }

  /** Returns the flag of a secret that the argument may belong to and that must stay hidden. */
  private static @Nullable String secretBefore(String argument, String[] arguments) {
    String flag = "";
    for (String each : arguments) {
      if (each.startsWith("--")) {
        flag = beforeEquals(each);
      } else if (each.equals(argument)) {
        return isSecret(flag) ? flag : null;
      }
    }
    return null;
  }

  private static boolean isSecret(String flag) {
    String name = flag.replaceFirst("^--", "").replace('-', '_');
    return SettingNames.find(name).filter(Setting::isSecret).isPresent();
  }

  String help() {
    List<OptionSpec> everyday =
        EVERYDAY.stream().map(name -> spec.findOption("--" + name.replace('_', '-'))).toList();
    List<OptionSpec> others =
        Settings.all().stream()
            .filter(setting -> !EVERYDAY.contains(setting.name()))
            .map(setting -> spec.findOption("--" + setting.flag()))
            .toList();
    List<OptionSpec> general = new ArrayList<>(spec.options());
    general.removeAll(everyday);
    general.removeAll(others);
    CommandLine line = new CommandLine(spec);
    line.getHelpSectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_OPTION_LIST,
            help ->
                help.optionListExcludingGroups(general)
                    + "\nEveryday settings:\n"
                    + help.optionListExcludingGroups(everyday)
                    + "\nAll other settings:\n"
                    + help.optionListExcludingGroups(others));
    return line.getUsageMessage(Ansi.OFF);
  }
}
