package io.raftkv.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The style guide as a test. Each failure names the line and says what to do instead. */
final class TidyTest {
  private static final int METHOD_LINES_MAX = 60;
  private static final Map<Pattern, String> BANNED =
      Map.of(
          Pattern.compile("\\bTODO\\b|\\bFIXME\\b|\\bX" + "XX\\b"), "open an issue instead",
          Pattern.compile("\t"), "indent with spaces",
          Pattern.compile("@Dis" + "abled"), "mend the test or delete it",
          Pattern.compile("printStack" + "Trace\\(\\)"), "log it, or say it to the user");

  // A Javadoc comment, without the indentation of its first line.
  private static final Pattern JAVADOC =
      Pattern.compile("^ *(/\\*\\*(.*?)\\*/)", Pattern.MULTILINE | Pattern.DOTALL);
  // A comment whose first word makes it neither a sentence nor a noun phrase.
  private static final Pattern FRAGMENT =
      Pattern.compile(
          "^(Of|By|Whose|That|Who|Whom|What|How|Where|As|For|From|In|Into|Without|With|So|Which|When"
              + "|After|To|At|Until|Or|Before|On|While|But|And|Because|Between|Beside|Behind|Than"
              + "|Though|Not|Nor|It|Its|Those|These|They|There|Whether)(?![-\\w]).*",
          Pattern.DOTALL);
  private static final Pattern FIELD =
      Pattern.compile("\\s*(@\\w+(\\([^)]*\\))?\\s+)*[^({=;]*[=;].*", Pattern.DOTALL);

  // The hosts of the registries for Maven, Go, npm, Python, conda, Rust, Debian and images.
  private static final Pattern REGISTRY =
      Pattern.compile(
          "(repo1?\\.maven|\\.sonatype|(proxy|sum)\\.golang|npmjs|yarnpkg|pypi|pythonhosted|anaconda"
              + "|crates|(deb|security)\\.debian|docker|ghcr|quay|gcr|registry\\.k8s)"
              + "(\\.apache)?\\.(org|io)\\b|(npmjs|yarnpkg|sonatype)\\.com\\b");

  // A %d before a brace is a date of Log4j.
  private static final Pattern NUMBER_FORMAT =
      Pattern.compile("\"[^\"\n]*%(\\d+\\$)?[-,+]?\\d*(\\.\\d+)?[df](?!\\{)[^\"\n]*\"");

  private final List<String> findings = new ArrayList<>();

  @Test
  void sourcesAreTidy() throws IOException {
    List<Path> sources = House.sources();
    assertTrue(sources.size() > 100, "only " + sources.size() + " files were found");
    for (Path source : sources) {
      check(House.ROOT.relativize(source).toString(), Files.readAllLines(source));
    }
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  @Test
  void methodsAreShort() throws IOException {
    assertEquals(List.of(), longMethods(House.sources()), "split these methods");
  }

  @Test
  void aLongConstructorWithAWrappedSignatureIsFound(@TempDir Path folder) throws IOException {
    String text = "class A {\n  A(\n      int a) {" + "\n".repeat(METHOD_LINES_MAX - 1) + "}\n}";
    Path file = Files.writeString(folder.resolve("A.java"), text);
    assertEquals(List.of(file + ":2"), longMethods(List.of(file)));
  }

  /** Counts from the line with a method's type or name, so that its annotations are free. */
  private static List<String> longMethods(List<Path> sources) throws IOException {
    List<String> found = new ArrayList<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        new TreeScanner<@Nullable Void, @Nullable Void>() {
          @Override
          public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
            Tree head = method.getReturnType() == null ? method : method.getReturnType();
            long first = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, head));
            long last = unit.getLineMap().getLineNumber(positions.getEndPosition(unit, method));
            if (last - first >= METHOD_LINES_MAX) {
              found.add(unit.getSourceFile().getName() + ":" + first);
            }
            return super.visitMethod(method, null);
          }
        }.scan(unit, null);
      }
    }
    return found;
  }

  @Test
  void javadocBeginsWithTheSubject() throws IOException {
    int comments = 0;
    for (Path source : House.sources()) {
      String text = Files.readString(source);
      Matcher javadoc = JAVADOC.matcher(text);
      for (; javadoc.find(); comments++) {
        String comment = javadoc.group(2).replaceAll("\\s*\n\\s*\\* ?", " ").strip();
        boolean flag = comment.startsWith("Whether ") && isField(text, javadoc.end());
        if (FRAGMENT.matcher(comment).matches() && !flag) {
          long line = text.substring(0, javadoc.start(1)).lines().count() + 1;
          findings.add(
              House.ROOT.relativize(source)
                  + ":"
                  + line
                  + ": say what the thing is, or what the method does: "
                  + comment.substring(0, Math.min(60, comment.length())));
        }
      }
    }
    assertTrue(comments > 1000, "only " + comments + " comments were found");
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  /** Checks for {@code %d}, which has other digits in Arabic, and {@code %f} with its comma. */
  @Test
  void theProductFormatsNoNumberInTheUsersLanguage() throws IOException {
    for (Path source : House.sources()) {
      String name = House.ROOT.relativize(source).toString();
      if (!name.contains("src/test/") && !name.startsWith("bootstrap/benchmarks/")) {
        Stream.of(Files.readString(source).split(";\n", -1))
            .filter(statement -> NUMBER_FORMAT.matcher(statement).find())
            .filter(statement -> !statement.contains("Locale.ROOT"))
            .forEach(statement -> findings.add(name + ": use %s or Locale.ROOT: " + statement));
      }
    }
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  /** Checks that only a machine's own settings say where its package managers download. */
  @Test
  void noFileNamesARegistrysHost() throws IOException {
    List<Path> files = House.files();
    assertTrue(files.contains(House.ROOT.resolve(".ci/run")), "the scripts were not found");
    for (Path file : files) {
      Files.readString(file, ISO_8859_1)
          .lines()
          .filter(line -> line.contains(".org") || line.contains(".io") || line.contains(".com"))
          .flatMap(line -> REGISTRY.matcher(line).results())
          .forEach(
              host ->
                  findings.add(
                      House.ROOT.relativize(file)
                          + ": use the package manager, not "
                          + host.group()));
    }
    assertTrue(findings.isEmpty(), String.join("\n", findings));
  }

  private static boolean isField(String text, int at) {
    return FIELD.matcher(text.substring(at, Math.min(text.length(), at + 300))).matches();
  }

  private void check(String name, List<String> lines) {
    boolean test = name.contains("src/test/") || name.contains("testkit/");
    boolean tool = name.contains("src/train");
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      int number = i + 1;
      if (!tool) {
        BANNED.forEach(
            (pattern, instead) -> {
              if (pattern.matcher(line).find()) {
                findings.add(name + ":" + number + ": " + instead);
              }
            });
      }
      if (test && line.contains("Thread.sle" + "ep(")) {
        findings.add(name + ":" + number + ": a test polls with a deadline instead");
      }
      if (line.contains("@Suppress" + "Warnings(")
          && !line.contains("//")
          && !lines.get(i - 1).contains("//")) {
        findings.add(name + ":" + number + ": say why the warning is no use here");
      }
    }
  }
}
