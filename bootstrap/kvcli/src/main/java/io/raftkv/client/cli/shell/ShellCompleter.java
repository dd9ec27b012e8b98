package io.raftkv.client.cli.shell;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Completes the commands, options and keys in the lines of a shell. */
final class ShellCompleter implements Completer {
  private static final int KEYS_MAX = 1_000;

  /** The names of the parameters that a key completes. */
  private static final Set<String> KEYS = Set.of("KEY", "PREFIX");

  /** The longest wait for keys, in which the user cannot type. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private final CliContext cli;
  private final CommandLine commands;

  ShellCompleter(CliContext cli, CommandLine commands) {
    this.cli = cli;
    this.commands = commands;
  }

  /** Adds everything that fits at the cursor to {@code candidates}. */
  @Override
  public void complete(@Nullable LineReader reader, ParsedLine line, List<Candidate> candidates) {
    List<String> words = line.words();
    int index = line.wordIndex();
    if (index == 0) {
      candidates.add(new Candidate("help"));
      candidates.add(new Candidate("exit"));
    } else if (Set.of("help", "kvcli").contains(words.getFirst())) {
      words = words.subList(1, words.size());
      index--;
    }
    List<CharSequence> found = new ArrayList<>();
    // This also applies the options of the line, such as --server, to the connection.
    var _ =
        AutoComplete.complete(
            commands.getCommandSpec(),
            words.toArray(String[]::new),
            index,
            0,
            line.cursor(),
            found);
    String typed = line.word().substring(0, line.wordCursor());
    for (CharSequence text : found) {
      boolean isOption = text.toString().startsWith("-");
      // JLine would complete "get ap" to "get --api-key".
      if (!isOption || typed.isEmpty() || typed.startsWith("-")) {
        candidates.add(new Candidate(text.toString()));
      }
    }
    if (!typed.startsWith("-") && isKeyNext(words.subList(0, index))) {
      addKeys(typed, candidates);
    }
  }

  /** Returns whether a key, or a prefix of keys, follows these words. */
  private boolean isKeyNext(List<String> words) {
    CommandSpec command = commands.getCommandSpec();
    OptionSpec open = null; // the option whose value comes next
    int position = 0;
    for (String word : words) {
      CommandLine subcommand = command.subcommands().get(word);
      if (open != null) {
        open = null;
      } else if (word.startsWith("-")) {
        OptionSpec option = command.optionsMap().get(word);
        open = option == null || option.arity().max() == 0 ? null : option;
      } else if (subcommand != null) {
        command = subcommand.getCommandSpec();
      } else {
        position++;
      }
    }
    if (open != null) {
      return open.longestName().equals("--prefix");
    }
    int next = position;
    return command.positionalParameters().stream()
        .anyMatch(it -> KEYS.contains(it.paramLabel()) && it.index().contains(next));
  }

  /** Adds the keys that begin with the text. Keys with a slash after it count as a folder. */
  private void addKeys(String typed, List<Candidate> candidates) {
    List<String> keys;
    try (KvTransport server = cli.connection().keys(KeyEncoding.TEXT, WAIT_MAX)) {
      keys = server.list(typed, KEYS_MAX, true, false).keys();
    } catch (CliException unavailable) {
      return; // the user can type the key
    }
    Set<String> seen = new HashSet<>();
    for (String key : keys) {
      int slash = key.indexOf('/', typed.length());
      String shown = slash < 0 ? key : key.substring(0, slash + 1);
      // Control characters could change the screen.
      if (TerminalText.printable(shown).equals(shown) && seen.add(shown)) {
        boolean complete = shown.equals(key);
        candidates.add(new Candidate(shown, shown, null, null, null, null, complete));
      }
    }
  }
}
