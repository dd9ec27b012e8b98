package io.raftkv.system.monitoring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of {@code /metrics} at one time.
 *
 * @param types the type of each series by its name: counter, gauge, histogram or summary
 * @param samples the values
 */
public record Exposition(Map<String, String> types, List<Sample> samples) {
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
  private static final Pattern SAMPLE = Pattern.compile("([^{ ]+)(?:\\{(.*)})? (\\S+)");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\",?");

  public Exposition {
    types = Collections.unmodifiableMap(new TreeMap<>(types));
    samples = List.copyOf(samples);
  }

  /** One value. Its name is the one in the text, with suffixes such as {@code _count}. */
  public record Sample(String name, Map<String, String> labels, double value) {}

  /** Reads Prometheus's text format. */
  public static Exposition of(String text) {
    Map<String, String> types = new TreeMap<>();
    List<Sample> samples = new ArrayList<>();
    for (String line : text.lines().toList()) {
      Matcher type = TYPE.matcher(line);
      Matcher sample = SAMPLE.matcher(line);
      if (type.matches()) {
        types.put(type.group(1), type.group(2));
      } else if (!line.startsWith("#") && sample.matches()) {
        Map<String, String> labels = new TreeMap<>();
        Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
        while (label.find()) {
          labels.put(label.group(1), label.group(2));
        }
        samples.add(new Sample(sample.group(1), labels, number(sample.group(3))));
      }
    }
    return new Exposition(types, samples);
  }

  private static double number(String text) {
    return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
  }

  /** Returns the names of the series' labels, without that for the limits of buckets. */
  public List<String> labels(String series) {
    TreeSet<String> names = new TreeSet<>();
    for (Sample sample : samples) {
      if (isOf(series, sample.name())) {
        names.addAll(sample.labels().keySet());
      }
    }
    names.remove("le");
    return List.copyOf(names);
  }

  private static boolean isOf(String series, String sample) {
    return sample.equals(series)
        || sample.equals(series + "_count")
        || sample.equals(series + "_sum")
        || sample.equals(series + "_bucket");
  }

  /**
   * Returns the sum of all samples with exactly this name and these labels, names and values in
   * turn.
   */
  public double sum(String sample, String... labels) {
    double sum = 0;
    for (Sample each : samples) {
      boolean matches = each.name().equals(sample);
      for (int i = 0; i < labels.length; i += 2) {
        matches &= labels[i + 1].equals(each.labels().get(labels[i]));
      }
      sum += matches ? each.value() : 0;
    }
    return sum;
  }

  /**
   * Returns a number that is above 0 once the series has changed: the count of a histogram, or the
   * sum of any other series.
   */
  public double measure(String series) {
    String type = types.getOrDefault(series, "");
    return sum(type.equals("histogram") || type.equals("summary") ? series + "_count" : series);
  }
}
