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
    for (String name :
        List.of("UnitTest", "CoreIT", "LongIT", "OperatorRecoveryIT", "LongRecipesIT")) {
      write("m/src/test/java/p/" + name + ".java", "class " + name + " {}");
    }
    write("m/src/test/java/p/BaseTest.java", "abstract class BaseTest {}");
    report("UnitTest", 1, "");
    report("CoreIT", 30, "");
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
        - The manual's long recipes take some minutes; `make test-recipes` runs them.
            LongRecipesIT
        - The operator's long scenarios take half an hour; `make test-operator` runs them.
            OperatorRecoveryIT
        - These need more time, root or other programs; `make test-rest` runs them.
            LongIT SlowTest\
        """,
        String.join("\n", report.leftOut()));
    assertFalse(report.isComplete());
  }

  @Test
  void aSkippedTestIsNamedWithItsReason() throws IOException {
    report("LongIT", 60, "<skipped>a.AbortedException: Assumption failed: no root\n at</skipped>");
    RunReport report = new RunReport(root, START);
    assertEquals(List.of("- Skipped: no root", "    LongIT.works"), report.leftOut().subList(2, 4));
    assertFalse(report.isComplete());
  }

  @Test
  void aCompleteRunListsItsSlowestClassesAndSecondTries() throws IOException {
    report("LongIT", 60, "<flakyFailure message='too late'/>");
    RunReport report = new RunReport(root, START);
    assertEquals(
        """

        The slowest classes:
            60 s  LongIT
            30 s  CoreIT
             1 s  UnitTest

        These tests failed at first, and ran a second time:
          LongIT.works: too late\
        """,
        String.join("\n", report.slowest()));
    assertTrue(report.isComplete());
  }

  private Path report(String name, int seconds, String outcome) throws IOException {
    return write(
        "m/target/failsafe-reports/TEST-p." + name + ".xml",
        """
        <testsuite name="p.%s" time="%d">
          <testcase classname="p.%1$s$Nested" name="works(int)[1]">%s</testcase>
        </testsuite>
        """
            .formatted(name, seconds, outcome));
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }
}
