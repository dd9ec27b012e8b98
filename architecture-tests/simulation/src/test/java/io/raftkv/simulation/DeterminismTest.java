package io.raftkv.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.raftkv.simulation.engine.RareEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeterminismTest {
  private static final long SEED = 2;

  /** Another JVM has other identity hashes, and iterates {@code Set.of} in another order. */
  @Test
  void aSeedGivesTheSameRunInAnotherJvm(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path output = folder.resolve("trace");
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-Dstdout.encoding=UTF-8",
                "-cp",
                System.getProperty("java.class.path"),
                Simulation.class.getName(),
                Long.toString(SEED))
            .redirectOutput(output.toFile())
            .redirectError(folder.resolve("errors").toFile())
            .start();
    try {
      List<Simulation.Result> here = Simulation.run(SEED);

      assertEquals(0, other.waitFor(), Files.readString(folder.resolve("errors")));
      assertIterableEquals(
          here.stream().flatMap(result -> result.trace().get().lines()).toList(),
          Files.readString(output).lines().toList());
      assertNotEquals(
          0,
          here.getFirst().counts().getOrDefault(RareEvent.SPLIT, 0L),
          "choose a seed with shards");
    } finally {
      other.destroyForcibly();
    }
  }
}
