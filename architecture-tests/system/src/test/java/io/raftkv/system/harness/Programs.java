package io.raftkv.system.harness;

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
   * @param packageName the program's package in Debian, or else in conda-forge
   */
  public static void require(String program, String packageName) {
    boolean found =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    String message = program + " is not on the PATH; the package " + packageName + " has it";
    Assumptions.assumeTrue(found, message);
  }
}
