package io.raftkv.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The rules for the operator's packages. No module descriptor guards them. */
final class OperatorWallsTest {
  private static final String PLAN = "io.raftkv.operator.plan";
  private static final JavaClasses CLASSES =
      new ClassFileImporter().importPath(House.classes("deploy/operator"));

  @Test
  void thePlannerHasNoClockAndNoIo() {
    classes()
        .that()
        .resideInAPackage(PLAN)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            PLAN,
            "io.raftkv.operator.api",
            "java.lang..",
            "java.time",
            "java.util",
            "java.util.function",
            "java.util.stream",
            "com.fasterxml.jackson.annotation",
            "org.jspecify..")
        .check(CLASSES);
    noClasses()
        .that()
        .resideInAPackage(PLAN)
        .should()
        .callMethod(Instant.class, "now")
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.raftkv.operator.(*)..").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void everyPackageIsNullMarked() {
    CLASSES.forEach(
        type ->
            assertTrue(type.getPackage().isAnnotatedWith(NullMarked.class), type.getPackageName()));
  }
}
