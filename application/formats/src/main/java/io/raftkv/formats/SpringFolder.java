package io.raftkv.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of a Spring Boot application's folder, as the keys of one prefix. Those of {@code
 * application-prod.yml} lie in the folder {@code @prod}, where the starter looks for them. Files of
 * the same profile follow each other as documents. Not thread-safe.
 */
public final class SpringFolder {
  /** The endings of the files. A later one overrides an earlier one, as in Spring. */
  private static final List<String> ENDINGS = List.of("yaml", "yml", "properties");

  private static final Pattern NAME =
      Pattern.compile("(?:config/)?application(?:-(.+))?\\.(yaml|yml|properties)");
  private static final Pattern DOCUMENT =
      Pattern.compile("#([1-9][0-9]{0,8})/(.+)", Pattern.DOTALL);

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Character> lists = new LinkedHashMap<>();
  private final Set<String> losses = new LinkedHashSet<>();
  private final Map<String, Integer> documents = new HashMap<>(); // of each profile, so far

  /** Creates a folder without files. */
  public SpringFolder() {}

  /**
   * Returns the names that Spring reads, in the order in which to add them. Those in {@code
   * config/} override the others.
   */
  public static List<String> filesAmong(Collection<String> names) {
    return names.stream()
        .filter(NAME.asMatchPredicate())
        .sorted(
            Comparator.comparing((String name) -> name.startsWith("config/"))
                .thenComparingInt(
                    name -> ENDINGS.indexOf(name.substring(name.lastIndexOf('.') + 1)))
                .thenComparing(name -> name))
        .toList();
  }

  public static Format formatOf(String name) {
    return name.endsWith(".properties") ? Format.PROPERTIES : Format.SPRING;
  }

  /** Adds one of {@link #filesAmong}. */
  public void add(String name, ConfigurationFile.Read file) {
    Matcher parts = NAME.matcher(name);
    String folder = parts.matches() && parts.group(1) != null ? "@" + parts.group(1) + "/" : "";
    int first = documents.getOrDefault(folder, 0);
    for (Entry entry : file.entries()) {
      entries.add(
          new Entry(
              entry.line(),
              keyIn(folder, first, new String(entry.key(), UTF_8)).getBytes(UTF_8),
              entry.value()));
    }
    file.lists().forEach((key, separator) -> lists.put(keyIn(folder, first, key), separator));
    losses.addAll(file.losses());
  }

  /** Returns a file's key in the folder, in which the file's documents count from the first. */
  private String keyIn(String folder, int first, String key) {
    Matcher later = DOCUMENT.matcher(key);
    int number = first + (later.matches() ? Integer.parseInt(later.group(1)) : 0);
    documents.merge(folder, number + 1, Math::max);
    return folder
        + (number == 0 ? "" : SpringDocuments.path(number) + "/")
        + (later.matches() ? later.group(2) : key);
  }

  public ConfigurationFile.Read finish() {
    return new ConfigurationFile.Read(entries, lists, List.copyOf(losses));
  }
}
