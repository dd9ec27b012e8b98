package io.raftkv.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunReportTest {
  private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

  @TempDir Path root;

  @BeforeEach
  void project() throws IOException {
    write("pom.xml", "<module>m</module>");
    write(".mvn/core-tests.txt", "**/CoreIT.java");
    write(".mvn/slow-unit-tests.txt", "**/SlowTest.java");
    write(".mvn/slices.txt", "# LongIT\n\n2 SlicedIT .ci/script\ntest-recipes LongRecipesIT");
    for (String name : List.of("UnitTest", "CoreIT", "LongIT", "SlicedIT", "LongRecipesIT")) {
      write("m/src/test/java/p/" + name + ".java", "class " + name + " {}");
    }
    write("m/src/test/java/p/BaseTest.java", "abstract class BaseTest {}");
    report("UnitTest", 1, "");
    report("CoreIT", 30, "");
    reportCases(RunReport.REQUIRED);
  }

  @Test
  void aRequiredCaseMayNeitherBeMissingNorInASlice() throws IOException {
    report("LongIT", 60, "");
    reportCases(RunReport.REQUIRED.subList(1, 4));
    assertFalse(new RunReport(root, START).isComplete("1"));

    reportCases(RunReport.REQUIRED);
    assertTrue(new RunReport(root, START).isComplete("1"));

    write(".mvn/slices.txt", "1 GuaranteesIT\n2 SlicedIT LongRecipesIT");
    assertFalse(new RunReport(root, START).isComplete("1"));
  }

  @Test
  void aClassWithoutAReportIsNamedWithTheCommandThatRunsIt() throws IOException {
    write("m/src/test/java/p/SlowTest.java", "class SlowTest {}");
    Path earlier = report("LongIT", 60, "");
    Files.setLastModifiedTime(earlier, FileTime.from(START.minusSeconds(1)));
    RunReport report = new RunReport(root, START);
    assertEquals(
        """

        Left out of this run:
        - CI runs these in slices; `make test-rest` runs them all.
            SlicedIT
        - These are too slow for CI; `make test-recipes` runs them.
            LongRecipesIT
        - These need more time, root or other programs; `make test-rest` runs them.
            LongIT SlowTest\
        """,
        String.join("\n", report.leftOut()));
    assertFalse(report.isComplete("1"));
  }

  @Test
  void aSkippedTestIsNamedWithItsReason() throws IOException {
    report("LongIT", 60, "<skipped>a.AbortedException: Assumption failed: no root\n at</skipped>");
    RunReport report = new RunReport(root, START);
    assertEquals(List.of("- Skipped: no root", "    LongIT.works"), report.leftOut().subList(4, 6));
    assertFalse(report.isComplete("1"));
  }

  @Test
  void aCompleteRunListsItsSlowestClasses() throws IOException {
    report("LongIT", 60, "");
    RunReport report = new RunReport(root, START);
    assertEquals(
        """

        The slowest classes:
            60 s  LongIT
            30 s  CoreIT
            20 s  GuaranteesIT
             1 s  UnitTest\
        """,
        String.join("\n", report.slowest()));
    assertTrue(report.isComplete("1"));
    assertFalse(report.isComplete("2"));
    assertFalse(report.isComplete("all"));
    report("SlicedIT", 1, "");
    assertTrue(new RunReport(root, START).isComplete("all"));
  }

  @Test
  void theOutputOfAFailedUnitTestIsShown() throws IOException {
    report("UnitTest", 1, "<failure/><system-out>seed 7</system-out>");
    report("OtherTest", 1, "<system-out>seed 8</system-out>");
    assertEquals(
        List.of("The output of UnitTest.works ends with:", "seed 7"),
        new RunReport(root, START).outputOfFailures());
  }

  private Path report(String name, int seconds, String outcome) throws IOException {
    return write(
        "m/target/%s-reports/TEST-p.%s.xml"
            .formatted(name.endsWith("IT") ? "failsafe" : "surefire", name),
        """
        <testsuite name="p.%s" time="%d">
          <testcase classname="p.%1$s$Nested" name="works(int)[1]">%s</testcase>
        </testsuite>
        """
            .formatted(name, seconds, outcome));
  }

  private void reportCases(List<String> cases) throws IOException {
    StringBuilder xml = new StringBuilder("<testsuite name='p.GuaranteesIT' time='20'>");
    for (String name : cases) {
      xml.append(name.replaceFirst("(.*)\\.(.*)", "<testcase classname='p.$1' name='$2'/>"));
    }
    write("m/target/failsafe-reports/TEST-p.GuaranteesIT.xml", xml + "</testsuite>");
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }
}
