package io.raftkv.client.cli.io;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The difference between two values, as lines for a terminal. */
public final class ValueDiff {
  private static final int CONTEXT_LINES = 2;
  private static final int SHOWN_LINES_MAX = 40;
  private static final int LINE_CHARS_MAX = 200;

  /** The longest texts to compare, since that can take quadratic time. */
  private static final int COMPARED_LINES_MAX = 5_000;

  private ValueDiff() {}

  /** Returns the lines of a unified diff without its headers. An absent value is null. */
  public static List<String> lines(byte @Nullable [] from, byte @Nullable [] to) {
    List<String> old = textLines(from);
    List<String> now = textLines(to);
    if (old == null || now == null) {
      List<String> sizes = new ArrayList<>();
      if (from != null) {
        sizes.add("-(" + from.length + " bytes)");
      }
      if (to != null) {
        sizes.add("+(" + to.length + " bytes)");
      }
      return sizes;
    }
    List<String> all =
        UnifiedDiffUtils.generateUnifiedDiff("", "", old, DiffUtils.diff(old, now), CONTEXT_LINES)
            .stream()
            .skip(3) // the names of files, and the place of the first hunk
            .map(line -> line.startsWith("@@") ? " …" : shortened(line))
            .toList();
    List<String> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), SHOWN_LINES_MAX)));
    if (all.size() > shown.size()) {
      shown.add(" … and " + (all.size() - shown.size()) + " more lines");
    }
    return shown;
  }

  /** Returns null for a value that is no text, or too long. */
  private static @Nullable List<String> textLines(byte @Nullable [] value) {
    if (value == null) {
      return List.of();
    }
    String text = TerminalText.utf8(value);
    List<String> lines = text == null ? null : List.of(text.split("\n", COMPARED_LINES_MAX + 1));
    return lines == null || lines.size() > COMPARED_LINES_MAX ? null : lines;
  }

  private static String shortened(String line) {
    return line.length() <= LINE_CHARS_MAX
        ? TerminalText.printable(line)
        : TerminalText.printable(line.substring(0, LINE_CHARS_MAX)) + "…";
  }
}
