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
 * <p>Usage: {@code RunReport ROOT START [--complete | --rest]}. START is the time at which the run
 * began. With {@code --complete}, it lists the slowest classes, and fails if a test was left out.
 * With {@code --rest}, it does not miss the tests of {@code mvn verify}. The class uses only the
 * JDK, so that Java can run it from its source after a failed build.
 */
final class RunReport {
  private static final Set<String> SCENARIOS =
      Set.of("KubernetesRecipesIT", "OperatorRecoveryIT", "OperatorScenariosIT");
  private static final Set<String> RECIPES = Set.of("LongRecipesIT", "PatroniRecipesIT");
  private static final Set<String> LONG =
      Set.of(
          "ClusterRecipesIT",
          "DataRecipesIT",
          "RollingRestartIT",
          "RollingSecurityIT",
          "ShardMembersIT");
  private static final String UPGRADE = "UpgradeIT";
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
  private static final int SLOWEST = 20;
  private static final int LINE_CHARS_MAX = 120;

  private final String core;
  private final String slow;
  private final Set<String> expected = new TreeSet<>();
  private final Set<String> ran = new HashSet<>();
  private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
  private final Map<String, Double> seconds = new HashMap<>();
  private final List<String> repeated = new ArrayList<>();

  RunReport(Path root, Instant start) throws IOException {
    core = Files.readString(root.resolve(".mvn/core-tests.txt"));
    slow = Files.readString(root.resolve(".mvn/slow-unit-tests.txt"));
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
    if (complete) {
      report.slowest().forEach(System.out::println);
    }
    report.leftOut().forEach(System.out::println);
    if (Double.parseDouble(System.getProperty("maven.java", "21")) < 21) {
      System.out.println("- The check of the sources' format needs Maven on Java 21 (JAVA_HOME).");
    }
    if (complete && !report.isComplete()) {
      System.out.println(
          "This run may leave out only the operator's scenarios, the long tests and recipes, and the upgrade.");
      System.exit(1);
    }
  }

  /**
   * Returns whether every test ran, except those that have a target of their own in the Makefile.
   */
  boolean isComplete() {
    return skippedByReason.isEmpty()
        && expected.stream()
            .filter(c -> !ran.contains(c))
            .map(RunReport::simple)
            .allMatch(
                c ->
                    SCENARIOS.contains(c)
                        || RECIPES.contains(c)
                        || LONG.contains(c)
                        || c.equals(UPGRADE));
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

  /** Returns the lines about the slowest classes, and about tests that needed a second try. */
  List<String> slowest() {
    List<String> lines = new ArrayList<>(List.of("", "The slowest classes:"));
    seconds.entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(SLOWEST)
        .forEach(c -> lines.add("%6.0f s  %s".formatted(c.getValue(), simple(c.getKey()))));
    if (!repeated.isEmpty()) {
      lines.addAll(List.of("", "These tests failed at first, and ran a second time:"));
      lines.addAll(repeated);
    }
    return lines;
  }

  private String whyNotRun(String name) {
    if (SCENARIOS.contains(name)) {
      return "The operator's long scenarios take half an hour; `make test-operator` runs them.";
    }
    if (RECIPES.contains(name)) {
      return "The manual's long recipes take some minutes; `make test-recipes` runs them.";
    }
    if (LONG.contains(name)) {
      return "These take over a minute each; `make test-long` runs them.";
    }
    if (name.equals(UPGRADE)) {
      return "The upgrade builds an earlier commit from git; `make test-upgrade` runs it.";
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
      for (Element skipped : elements(test, "skipped")) {
        String why = firstLine(skipped).replaceFirst("^(\\S+Exception: |Assumption failed: )+", "");
        skippedByReason.computeIfAbsent("Skipped: " + why, _ -> new TreeSet<>()).add(name);
      }
      Stream.of("flakyFailure", "flakyError", "rerunFailure", "rerunError")
          .flatMap(tag -> elements(test, tag).stream())
          .forEach(failure -> repeated.add("  " + name + ": " + firstLine(failure)));
    }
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
