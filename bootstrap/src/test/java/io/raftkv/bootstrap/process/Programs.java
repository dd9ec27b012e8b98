package io.raftkv.bootstrap.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Assumptions;

/**
 * Checks for programs that a developer's machine may lack, but continuous integration must have.
 */
public final class Programs {
  private Programs() {}

  /**
   * Skips the test if the program is missing.
   *
   * @param debianPackage the Debian package that contains the program
   */
  public static void require(String program, String debianPackage) {
    boolean found =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    String message = program + " is not on the PATH; Debian's package " + debianPackage + " has it";
    Assumptions.assumeTrue(found, message);
  }
}
