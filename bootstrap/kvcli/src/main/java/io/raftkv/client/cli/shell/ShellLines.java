package io.raftkv.client.cli.shell;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.FileErrors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jline.reader.EOFError;
import org.jline.reader.Parser;
import org.jline.reader.impl.DefaultParser;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The interpreter of {@code kvcli shell}, which runs one command per line. Not thread-safe. */
public final class ShellLines {
  private static final Set<String> ENDS = Set.of("exit", "quit");

  private final CliContext cli;
  private final CommandLine commands;
  private final ToIntFunction<List<String>> execute;
  private final Parser parser = parser();
  private boolean ended;

  /**
   * Creates the interpreter.
   *
   * @param execute runs the words of a line as one of the commands, and returns its exit code
   */
  public ShellLines(CliContext cli, CommandLine commands, ToIntFunction<List<String>> execute) {
    this.cli = cli;
    this.commands = commands;
    this.execute = execute;
  }

  /** Returns a parser that splits a line at blanks, except within quotes or after a backslash. */
  static Parser parser() {
    DefaultParser parser = new DefaultParser();
    parser.setEofOnUnclosedQuote(true);
    parser.setEofOnEscapedNewLine(true);
    return parser;
  }

  CommandLine commands() {
    return commands;
  }

  /** Returns whether a line has ended the shell. */
  boolean ended() {
    return ended;
  }

  /** Runs a line and returns its exit code. */
  public int run(String line) {
    String text = escapeQuotedBackslashes(line.strip());
    if (text.isEmpty() || text.startsWith("#")) {
      return 0;
    }
    List<String> words;
    try {
      words =
          new ArrayList<>(
              parser.parse(text, text.length(), Parser.ParseContext.ACCEPT_LINE).words());
    } catch (EOFError e) {
      return cli.usageError("the line ends within quotes or with a backslash");
    }
    if (words.getFirst().equals("kvcli")) {
      words.removeFirst(); // lines may be copied from the documentation
    }
    if (words.size() == 1 && ENDS.contains(words.getFirst())) {
      ended = true;
      return 0;
    }
    int code = execute.applyAsInt(words);
    if (code != 0 && words.indexOf("login") == 0) {
      cli.connection().useInShell(""); // a mistyped option keeps the command from running at all
    }
    cli.out().flush();
    return code;
  }

  /** Doubles the backslashes that sh keeps within quotes, since JLine's parser would drop them. */
  private static String escapeQuotedBackslashes(String line) {
    StringBuilder text = new StringBuilder();
    char quote = 0;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      text.append(next);
      if (next == '\\' && i + 1 < line.length()) {
        boolean escapes = quote == 0 || (quote == '"' && "\"\\$`".indexOf(line.charAt(i + 1)) >= 0);
        text.append(escapes ? line.charAt(++i) : '\\');
      } else if (next == quote) {
        quote = 0;
      } else if (quote == 0 && (next == '"' || next == '\'')) {
        quote = next;
      }
    }
    return text.toString();
  }

  /** Runs all lines of a script. Returns the exit code of the first line that failed, or 0. */
  int runScript(InputStream in) {
    int exitCode = 0;
    try {
      for (String line = readLine(in); line != null && !ended; line = readLine(in)) {
        int code = run(line);
        exitCode = exitCode == 0 ? code : exitCode;
        if (cli.out().checkError()) {
          break; // the reader of the output is gone
        }
      }
    } catch (IOException e) {
      return cli.usageError("standard input could not be read: " + FileErrors.reason(e));
    }
    return exitCode;
  }

  /**
   * Returns the next line and reads no byte after it, since a command may read the lines that
   * follow.
   */
  private static @Nullable String readLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = in.read();
    if (next < 0) {
      return null;
    }
    for (; next >= 0 && next != '\n'; next = in.read()) {
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
