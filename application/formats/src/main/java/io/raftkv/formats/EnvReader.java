package io.raftkv.formats;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a {@code .env} file with the quotes of Docker Compose and the backticks of dotenv, and
 * replaces no variables. dotenv-java 3.2 changes values: it cuts {@code pa#ss} to {@code pa}, keeps
 * single quotes, and drops all keys after an open quote. It also refuses {@code export}, and names
 * no line.
 */
final class EnvReader {
  private static final Pattern LINE_END = Pattern.compile("[ \\t]*+(#[^\\n]*+)?(\\n|\\z)");
  private static final Pattern NAME =
      Pattern.compile("[ \\t]*+(?:export[ \\t]++(?!=))?([^\\s=#'\"]++)[ \\t]*+=");
  private static final Pattern BARE_NAME =
      Pattern.compile("[ \\t]*+(?:export[ \\t]++)?[A-Za-z_][A-Za-z0-9_]*+" + LINE_END);
  private static final Pattern QUOTE =
      Pattern.compile("[ \\t]*+(['\"]|`(?=[^`]*+`[ \\t]*+(?:#|\\n|\\z)))");
  private static final Pattern REST_OF_LINE = Pattern.compile("([^\\n]*+)\\n?");
  private static final Pattern COMMENT = Pattern.compile("[ \\t]#");

  private final String text;
  private final Entries entries;
  private final Matcher matcher;
  private int at;
  private int line = 1;

  EnvReader(String text, Entries entries) {
    this.text = text;
    this.entries = entries;
    this.matcher = LINE_END.matcher(text);
  }

  void read() throws BadLine {
    while (at < text.length()) {
      int first = line;
      if (take(LINE_END)) {
        continue;
      }
      if (take(BARE_NAME)) {
        entries.lose(
            "names without = are left out, since they take their values from the environment");
        continue;
      }
      if (!take(NAME)) {
        throw new BadLine(first, "it is not NAME=value");
      }
      String name = matcher.group(1);
      entries.add(first, name, take(QUOTE) ? quoted(text.charAt(at - 1)) : plain());
    }
  }

  private String plain() {
    String rest = take(REST_OF_LINE) ? matcher.group(1) : "";
    Matcher comment = COMMENT.matcher(rest);
    return (comment.find() ? rest.substring(0, comment.start()) : rest).trim();
  }

  private String quoted(char quote) throws BadLine {
    int first = line;
    StringBuilder value = new StringBuilder();
    while (at < text.length() && text.charAt(at) != quote) {
      char next = text.charAt(at++);
      int escape = at < text.length() ? "nrt\"\\$".indexOf(text.charAt(at)) : -1;
      if (quote == '"' && next == '\\' && escape >= 0) {
        value.append("\n\r\t\"\\$".charAt(escape));
        at++;
      } else if (quote == '\'' && text.startsWith("\\'", at - 1) && !endsLine(at + 1)) {
        value.append(text.charAt(at++));
      } else {
        value.append(next);
        line += next == '\n' ? 1 : 0;
      }
    }
    if (at++ == text.length()) {
      throw new BadLine(first, "the quote " + quote + " is never closed");
    }
    if (!take(LINE_END)) {
      throw new BadLine(first, "text follows the closing quote, in line " + line);
    }
    return value.toString();
  }

  /** A quote at the end of its line closes a value such as 'C:\'. */
  private boolean endsLine(int from) {
    return matcher.usePattern(LINE_END).region(from, text.length()).lookingAt();
  }

  /** Moves behind the pattern if the text goes on with it. */
  private boolean take(Pattern pattern) {
    if (!matcher.usePattern(pattern).region(at, text.length()).lookingAt()) {
      return false;
    }
    line += matcher.end() > at && text.charAt(matcher.end() - 1) == '\n' ? 1 : 0;
    at = matcher.end();
    return true;
  }
}
