package io.raftkv.simulation.engine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lines that tell what happened in a run. Their text is made only when somebody reads it. */
public final class Trace {
  /** The names of keys and leases, as messages and lines have them. */
  private static final Pattern SUBJECT =
      Pattern.compile("\\b[fksxy]\\d{2,}\\b|\\bl\\d/|lease=\\d+\\b");

  private static final int SUBJECTS_MAX = 3;
  private static final int LINES_OF_A_KIND = 40;

  private final LongSupplier nanos;
  private final List<Line> lines = new ArrayList<>();

  private record Line(int number, long nanos, boolean isAboutKeys, Supplier<String> text) {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%10.6f %s", nanos / 1e9, text.get());
    }
  }

  Trace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Adds a line about the cluster: a fault, an election, a step of a transfer. */
  public void cluster(Supplier<String> text) {
    lines.add(new Line(lines.size(), nanos.getAsLong(), false, text));
  }

  /** Adds a line about keys or leases. */
  public void keys(Supplier<String> text) {
    lines.add(new Line(lines.size(), nanos.getAsLong(), true, text));
  }

  public String whole() {
    return text(lines.stream());
  }

  /** Returns the last lines about the cluster, and about the keys that a message names. */
  public String shortenedFor(String message) {
    List<String> subjects = subjects(message).distinct().limit(SUBJECTS_MAX).toList();
    Stream<Line> ofCluster = last(line -> !line.isAboutKeys());
    Stream<Line> ofKeys =
        last(
            line -> line.isAboutKeys() && subjects(line.text().get()).anyMatch(subjects::contains));
    return text(Stream.concat(ofCluster, ofKeys).sorted(Comparator.comparingInt(Line::number)));
  }

  private static Stream<String> subjects(String text) {
    return SUBJECT.matcher(text).results().map(MatchResult::group);
  }

  private Stream<Line> last(Predicate<Line> isWanted) {
    return lines.reversed().stream().filter(isWanted).limit(LINES_OF_A_KIND);
  }

  private static String text(Stream<Line> chosen) {
    return chosen.map(line -> line + "\n").collect(Collectors.joining());
  }
}
