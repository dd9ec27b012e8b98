package io.raftkv.system.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command of the manual: a block of shell code, or a line after the prompt {@code $}.
 *
 * @param shown the output that the manual shows; null for a block of shell code
 */
record Recipe(String command, @Nullable String shown) {
  static final Path MANUAL = Path.of("../../docs");

  private static final Pattern BLOCK =
      Pattern.compile("^( *)```(\\w*)\n(.*?)^ *```$", Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern PROMPT =
      Pattern.compile("(?ms)^\\$ ([^\n]*<<EOF\n.*?^EOF|.*?[^\\\\])\n(.*?)(?=^\\$ |\\z)");

  /** The parts of an output that differ from run to run. */
  private static final String VARYING =
      "(?<gap>…|\\.\\.\\.)|(?<id>\\b[0-9a-f]{14,16}\\b|(?<=token\":)\\d+|\\b[0-9a-f-]{36}\\b|age1\\w{58})"
          + "|(?<space>\\s+)|(?<=(?:remaining|timestamp)_millis\": \")\\d+"
          + "|(?<state>follower|candidate)(?=\",\"leader\":\"\")"
          + "|(?<hex>\\b(?=[a-f]*\\d)(?=\\d*[a-f])(?:[0-9a-f]{4}){1,8}\\b)|\\d[\\d-]{7,9}T[\\d:.]+Z"
          + "|(?<=(?:revision|token|index|id|seconds|ttl|remaining|expires in|expires_at)[\": ]{1,3})"
          + "\\d[\\w.:-]*";

  /** Returns the recipes of a page, in their order. */
  static List<Recipe> of(String page) throws IOException {
    List<Recipe> recipes = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(Files.readString(MANUAL.resolve(page))); block.find(); ) {
      String text = block.group(3).indent(-block.group(1).length());
      if (block.group(2).matches("sh|bash|shell")) {
        recipes.add(new Recipe(text, null));
      } else {
        PROMPT
            .matcher(text)
            .results()
            .forEach(r -> recipes.add(new Recipe(r.group(1), r.group(2))));
      }
    }
    return recipes;
  }

  /** A line of {@code recipes-not-run.txt}: so many recipes of the page contain the text. */
  record NotRun(String page, int count, String text) {
    static List<NotRun> all() throws IOException {
      return Files.readAllLines(Path.of("src/test/resources/recipes-not-run.txt")).stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" *\\| *", 4))
          .map(columns -> new NotRun(columns[0], Integer.parseInt(columns[1]), columns[2]))
          .toList();
    }

    boolean names(Recipe recipe) {
      return recipe.command().contains(text);
    }
  }

  /** Returns the recipes of a page that a test must run. */
  static List<Recipe> toRun(String page) throws IOException {
    List<Recipe> recipes = of(page);
    NotRun.all().stream()
        .filter(line -> line.page().equals(page))
        .forEach(line -> recipes.removeIf(line::names));
    return recipes;
  }

  /**
   * Compares an output with the manual's, apart from spaces, revisions, times and ids.
   *
   * @param anyNumbers whether all numbers may differ, as in a table of measurements
   * @return the real id or token for each one of the manual; null if the outputs differ
   */
  static @Nullable Map<String, String> match(String shown, String printed, boolean anyNumbers) {
    Matcher varying =
        Pattern.compile(VARYING + (anyNumbers ? "|\\d[\\d.]*(?:m?s\\b)?" : "")).matcher(shown);
    StringBuilder pattern = new StringBuilder("(?s)\\s*");
    List<String> ids = new ArrayList<>();
    int end = 0;
    for (; varying.find(); end = varying.end()) {
      pattern.append(Pattern.quote(shown.substring(end, varying.start())));
      if (varying.group("id") != null) {
        ids.add(varying.group());
        pattern.append("([0-9a-f-]+|age1\\w+)");
      } else if (varying.group("state") != null) {
        pattern.append("(?:follower|candidate)"); // a node without a leader alternates
      } else if (varying.group("hex") != null) {
        pattern.append("[0-9a-f]+");
      } else if (varying.group("gap") != null) {
        pattern.append(".*");
      } else {
        pattern.append(varying.group("space") != null ? "\\s*" : "\\d[\\w.:-]*");
      }
    }
    Matcher match = Pattern.compile(pattern + Pattern.quote(shown.substring(end))).matcher(printed);
    if (!match.matches()) {
      return null;
    }
    Map<String, String> real = new HashMap<>();
    for (int i = 0; i < ids.size(); i++) {
      real.put(ids.get(i), match.group(i + 1));
    }
    return real;
  }
}
