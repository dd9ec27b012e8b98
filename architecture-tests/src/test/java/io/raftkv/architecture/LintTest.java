package io.raftkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.google.errorprone.scanner.ScannerSupplier;
import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import com.uber.nullaway.NullAway;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Checks the {@link UnlintedSources} with Error Prone, NullAway and google-java-format. As plugins
 * of Maven, they would be loaded and warmed up anew for each module, which takes most of their
 * time.
 *
 * <p>The modules are checked one after the other. NullAway's dataflow library has a static map that
 * is not thread-safe, and two threads can leave it with a cycle in which a lookup never ends.
 */
final class LintTest {
  /** The checks for libraries that are not used here. */
  private static final Pattern UNUSED =
      Pattern.compile("(ASTHelpers|AutoValue|Flogger|Guice|Joda|Rx|Truth)[A-Z].*");

  private static final ScannerSupplier CHECKS =
      BuiltInCheckerSuppliers.defaultChecks()
          .filter(check -> !UNUSED.matcher(check.canonicalName()).matches())
          .plus(ScannerSupplier.fromBugCheckerClasses(NullAway.class));

  private static final List<String> OPTIONS =
      List.of(
          "-proc:none",
          "-XDcompilePolicy=simple",
          "-XDaddTypeAnnotationsToSymbol=true",
          "--should-stop=ifError=FLOW",
          "--should-stop=ifNoError=FLOW", // writes no classes
          "-Xep:NullAway:ERROR",
          "-XepOpt:NullAway:AnnotatedPackages=io.raftkv",
          "-XepOpt:NullAway:UnannotatedSubPackages=io.raftkv.launcher",
          "-XepOpt:NullAway:JSpecifyMode=true");

  /** The sources that Maven compiles, except those of Ratis and the launcher for Java 8. */
  private static final Pattern LINTED =
      Pattern.compile(
          "(?!adapters-raft/ratis/)(?<module>.+)/src/"
              + "(?<folder>main/java|test/java|layer/java|launcher/java25|run)/(?!module-info).*");

  /** The sources that Spotless formats. */
  private static final Pattern FORMATTED = Pattern.compile(".*/src/([^/]+/java[^/]*|run|train)/.*");

  private static final Pattern RELEASE = Pattern.compile("<maven.compiler.release>(\\d+)<");

  private static final Pattern CHECK = Pattern.compile("\\[(\\w+)]");

  /** The sources of a module that are written for one release of Java. */
  private record Unit(Path module, String release) {}

  @TestFactory
  Stream<DynamicTest> noModuleHasAFinding() throws IOException, InterruptedException {
    Set<Path> unlinted = Set.copyOf(UnlintedSources.among(House.ROOT, House.sources()));
    Map<Unit, List<Path>> units = new LinkedHashMap<>();
    for (Path source : House.sources()) {
      Matcher path = LINTED.matcher(House.ROOT.relativize(source).toString());
      // The few sources in other folders are always checked, since their classes may not exist yet.
      if (path.matches()
          && (unlinted.contains(source) || !path.group("folder").matches("(main|test)/java"))) {
        Path module = House.ROOT.resolve(path.group("module"));
        String release = releaseOf(path.group("folder").equals("main/java") ? module : House.ROOT);
        units.computeIfAbsent(new Unit(module, release), _ -> new ArrayList<>()).add(source);
      }
    }
    assertFalse(units.isEmpty());
    return units.entrySet().stream()
        .sorted(Comparator.comparingInt(unit -> -unit.getValue().size()))
        .map(
            unit ->
                DynamicTest.dynamicTest(
                    unit.getKey().toString(),
                    () -> assertEquals("", findings(unit.getKey(), unit.getValue()))));
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void sourcesAreFormatted() throws IOException, InterruptedException, FormatterException {
    List<Path> unformatted = new ArrayList<>();
    for (Path source : UnlintedSources.among(House.ROOT, House.sources())) {
      String text = Files.readString(source);
      if (FORMATTED.matcher(House.ROOT.relativize(source).toString()).matches()
          && !text.equals(
              RemoveUnusedImports.removeUnusedImports(new Formatter().formatSource(text)))) {
        unformatted.add(source);
      }
    }
    assertEquals(List.of(), unformatted, "run make fix");
  }

  @Test
  void bothLintersFindMistakes(@TempDir Path folder) throws IOException {
    Path wrong =
        Files.writeString(
            folder.resolve("Wrong.java"),
            """
            package io.raftkv.domain;
            final class Wrong {
              private int size;
              String name() { return null; }
            }
            """);
    String findings =
        findings(new Unit(House.ROOT.resolve("domain"), releaseOf(House.ROOT)), List.of(wrong));
    assertTrue(findings.contains("[NullAway]") && findings.contains("[UnusedVariable]"), findings);
  }

  private static String releaseOf(Path module) throws IOException {
    Matcher release = RELEASE.matcher(Files.readString(module.resolve("pom.xml")));
    return release.find() ? release.group(1) : releaseOf(House.ROOT);
  }

  /** Returns the warnings and errors as the compiler prints them. */
  private static String findings(Unit unit, List<Path> sources) throws IOException {
    Path target = unit.module().resolve("target");
    String classPath =
        String.join(
            File.pathSeparator,
            target.resolve("classes").toString(),
            target.resolve("test-classes").toString(),
            Files.readString(target.resolve("test-class-path")));
    List<String> options =
        Stream.concat(OPTIONS.stream(), Stream.of("--release", unit.release(), "-cp", classPath))
            .toList();
    JavaCompiler compiler = new ErrorProneJavaCompiler(CHECKS);
    StringWriter output = new StringWriter();
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      boolean passed = compiler.getTask(output, files, found, options, null, units).call();
      List<String> older = Files.readAllLines(House.ROOT.resolve(".mvn/older-than-checks.txt"));
      found.getDiagnostics().stream()
          .filter(finding -> !older.contains(checkAndFile(finding)))
          .forEach(finding -> output.append(finding + "\n"));
      return passed ? output.toString() : "failed: " + output;
    }
  }

  private static String checkAndFile(Diagnostic<? extends JavaFileObject> finding) {
    Matcher check = CHECK.matcher(finding.getMessage(Locale.ROOT));
    return check.lookingAt() && finding.getSource() != null
        ? check.group(1) + " " + House.ROOT.relativize(Path.of(finding.getSource().toUri()))
        : "";
  }
}
