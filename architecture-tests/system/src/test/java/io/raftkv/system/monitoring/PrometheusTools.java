package io.raftkv.system.monitoring;

import io.raftkv.system.harness.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/**
 * Runs Prometheus's programs. A developer's machine may lack them, but continuous integration must
 * have them.
 */
public final class PrometheusTools {
  private PrometheusTools() {}

  /** Skips the test if the program is missing. In continuous integration the test fails instead. */
  public static void require(String program) {
    Programs.require(program, "prometheus");
  }

  /** Runs promtool, which must succeed. */
  static void promtool(List<String> words, List<Path> files) throws IOException {
    require("promtool");
    Process process =
        new ProcessBuilder(
                Stream.concat(
                        Stream.concat(Stream.of("promtool"), words.stream()),
                        files.stream().map(Path::toString))
                    .toList())
            .redirectErrorStream(true)
            .start();
    String said =
        new String(
            process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
    try {
      Assertions.assertEquals(0, process.waitFor(), () -> words + " says:\n" + said);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
