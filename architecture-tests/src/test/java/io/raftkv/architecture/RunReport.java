package io.raftkv.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Says what a run of the tests has left out, and why. Compares the test classes of all modules with
 * the reports of Surefire and Failsafe.
 *
 * <p>Usage: {@code RunReport ROOT START [--complete | --rest] [--slice=N]}. START is the time at
 * which the run began. With {@code --complete}, it lists the slowest classes, and fails if a test
 * was left out that belongs to the run, or to the slice (a number, or "all"). With {@code --rest},
 * it does not miss the tests of {@code mvn verify}. The class uses only the JDK, so that Java can
 * run it from its source after a failed build.
 */
final class RunReport {
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
  private static final int SLOWEST = 20;
  private static final int LINE_CHARS_MAX = 120;
  private static final int OUTPUT_LINES_MAX = 60;

  /** The cases that every complete run includes, whatever {@code .mvn/slices.txt} says. */
  static final List<String> REQUIRED =
      List.of(
          "GuaranteesIT.aPartitionCausesNoStaleReadAndNoLostWrite",
          "GuaranteesIT.aFailoverLosesNoWrite",
          "GuaranteesIT.anUpgradeFromTheLastReleaseLosesNoWrite",
          "GuaranteesIT.everyNodeLimitsAndRevokesAccess");

  private final String core;
  private final String slow;
  private final Set<String> expected = new TreeSet<>();
  private final Set<String> ran = new HashSet<>();
  private final Set<String> lacking = new TreeSet<>(REQUIRED);
  private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
  private final Map<String, Double> seconds = new HashMap<>();
  private final List<String> outputOfFailures = new ArrayList<>();

  /** The slice or the target of make, for each test that is no part of every run. */
  private final Map<String, String> slices = new HashMap<>();

  RunReport(Path root, Instant start) throws IOException {
    core = Files.readString(root.resolve(".mvn/core-tests.txt"));
    slow = Files.readString(root.resolve(".mvn/slow-unit-tests.txt"));
    for (String line : Files.readAllLines(root.resolve(".mvn/slices.txt"))) {
      List<String> words = List.of(line.split(" +", -1));
      if (!line.startsWith("#")) {
        words.stream().skip(1).forEach(name -> slices.put(name, words.getFirst()));
      }
    }
    for (var module :
        MODULE.matcher(Files.readString(root.resolve("pom.xml"))).results().toList()) {
      Path folder = root.resolve(module.group(1));
      for (Path source : files(folder.resolve("src/test/java"), ".*(Test|IT)\\.java")) {
        String name = source.getFileName().toString().replace(".java", "");
        if (!Files.readString(source).contains("abstract class " + name + " ")) {
          expected.add(qualified(folder.resolve("src/test/java").relativize(source)));
        }
      }
      for (String reports : List.of("target/surefire-reports", "target/failsafe-reports")) {
        for (Path report : files(folder.resolve(reports), "TEST-.*\\.xml")) {
          if (!Files.getLastModifiedTime(report).toInstant().isBefore(start)) {
            read(report);
          }
        }
      }
    }
  }

  public static void main(String[] arguments) throws IOException {
    RunReport report = new RunReport(Path.of(arguments[0]), Instant.parse(arguments[1]));
    boolean complete = List.of(arguments).contains("--complete");
    if (List.of(arguments).contains("--rest")) {
      report.expected.removeIf(name -> report.belongsToVerify(simple(name)));
    }
    report.outputOfFailures().forEach(System.out::println);
    if (complete) {
      report.slowest().forEach(System.out::println);
    }
    report.leftOut().forEach(System.out::println);
    String slice = arguments[arguments.length - 1].replace("--slice=", "");
    if (complete && !report.isComplete(slice)) {
      System.out.println("This run may leave out only what .mvn/slices.txt gives to other runs.");
      report.lacking.forEach(name -> System.out.println(name + " must run, and be in no slice."));
      System.exit(1);
    }
  }

  /** Returns whether every test ran, except those of other slices and of other targets of make. */
  boolean isComplete(String slice) {
    return skippedByReason.isEmpty()
        && lacking.isEmpty()
        && expected.stream()
            .filter(c -> !ran.contains(c))
            .map(c -> slices.getOrDefault(simple(c), slice))
            .noneMatch(own -> own.equals(slice) || (slice.equals("all") && isNumber(own)));
  }

  private static boolean isNumber(String slice) {
    return slice.matches("\\d+");
  }

  /** Returns the end of the output of each failed test, which Surefire keeps from the console. */
  List<String> outputOfFailures() {
    return outputOfFailures;
  }

  /** Returns the lines that name each reason, and the tests that it kept from running. */
  List<String> leftOut() {
    Map<String, Set<String>> byReason = new TreeMap<>(skippedByReason);
    expected.stream()
        .filter(name -> !ran.contains(name))
        .map(RunReport::simple)
        .forEach(name -> byReason.computeIfAbsent(whyNotRun(name), _ -> new TreeSet<>()).add(name));
    List<String> lines = new ArrayList<>(List.of("", "Left out of this run:"));
    byReason.forEach(
        (reason, names) -> {
          lines.add("- " + reason);
          lines.addAll(wrapped(names));
        });
    return lines;
  }

  /** Returns the lines about the slowest classes. */
  List<String> slowest() {
    List<String> lines = new ArrayList<>(List.of("", "The slowest classes:"));
    seconds.entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(SLOWEST)
        .forEach(c -> lines.add("%6.0f s  %s".formatted(c.getValue(), simple(c.getKey()))));
    return lines;
  }

  private String whyNotRun(String name) {
    String slice = slices.get(name);
    if (slice != null) {
      return isNumber(slice)
          ? "CI runs these in slices; `make test-rest` runs them all."
          : "These are too slow for CI; `make " + slice + "` runs them.";
    }
    return belongsToVerify(name)
        ? "These were not chosen or not reached; `mvn verify` runs them."
        : "These need more time, root or other programs; `make test-rest` runs them.";
  }

  private boolean belongsToVerify(String name) {
    String pattern = "/" + name + ".java";
    return name.endsWith("IT") ? core.contains(pattern) : !slow.contains(pattern);
  }

  private void read(Path report) throws IOException {
    Element suite;
    try {
      var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      suite = parser.parse(report.toFile()).getDocumentElement();
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException(report + " cannot be read", e);
    }
    double time = Double.parseDouble(suite.getAttribute("time").replace(",", ""));
    seconds.merge(outerClass(suite.getAttribute("name")), time, Double::sum);
    for (Element test : elements(suite, "testcase")) {
      String owner = outerClass(test.getAttribute("classname"));
      String method = test.getAttribute("name").replaceAll("[(\\[{].*", "");
      String name = simple(owner) + (method.isEmpty() ? "" : "." + method);
      ran.add(owner);
      if (!slices.containsKey(simple(owner))) {
        lacking.remove(name);
      }
      for (Element skipped : elements(test, "skipped")) {
        String why = firstLine(skipped).replaceFirst("^(\\S+Exception: |Assumption failed: )+", "");
        skippedByReason.computeIfAbsent("Skipped: " + why, _ -> new TreeSet<>()).add(name);
      }
      if (report.toString().contains("surefire")
          && !(elements(test, "failure").isEmpty() && elements(test, "error").isEmpty())) {
        keepOutput(name, test);
      }
    }
  }

  private void keepOutput(String name, Element test) {
    List<String> lines =
        Stream.of("system-out", "system-err")
            .flatMap(tag -> elements(test, tag).stream())
            .flatMap(output -> output.getTextContent().lines())
            .toList();
    outputOfFailures.add("The output of " + name + " ends with:");
    outputOfFailures.addAll(
        lines.subList(Math.max(0, lines.size() - OUTPUT_LINES_MAX), lines.size()));
  }

  private static String firstLine(Element outcome) {
    String message = outcome.getAttribute("message") + "\n" + outcome.getTextContent();
    return message.strip().lines().findFirst().orElse("no reason is given");
  }

  private static List<String> wrapped(Set<String> names) {
    List<String> lines = new ArrayList<>();
    for (String name : names) {
      if (lines.isEmpty() || lines.getLast().length() + name.length() >= LINE_CHARS_MAX) {
        lines.add("    " + name);
      } else {
        lines.add(lines.removeLast() + " " + name);
      }
    }
    return lines;
  }

  private static List<Element> elements(Element parent, String tag) {
    NodeList nodes = parent.getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  private static List<Path> files(Path folder, String names) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (var files = Files.walk(folder)) {
      return files.filter(file -> file.getFileName().toString().matches(names)).toList();
    }
  }

  /** Removes a nested class's name, and the suffix of an execution, such as "(tls)". */
  private static String outerClass(String name) {
    return name.replaceAll("[$(].*", "");
  }

  private static String qualified(Path source) {
    return source.toString().replaceFirst("\\.java$", "").replace('/', '.');
  }

  private static String simple(String qualified) {
    return qualified.substring(qualified.lastIndexOf('.') + 1);
  }
}
