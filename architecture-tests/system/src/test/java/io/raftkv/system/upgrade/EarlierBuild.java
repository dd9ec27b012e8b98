package io.raftkv.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The distribution of an earlier commit, which {@code earlier-build.sh} builds once. */
public final class EarlierBuild {
  private EarlierBuild() {}

  /** Returns the commit that {@code raftkv.upgrade.from} names; by default the last release. */
  public static String chosen() throws IOException {
    return System.getProperty(
        "raftkv.upgrade.from", Files.readString(Path.of("../../.mvn/released")).strip());
  }

  /** Returns the folder of the commit's distribution. */
  public static Path of(String commit) throws IOException, InterruptedException {
    Path log = Files.createTempFile("earlier-build", ".log");
    Process build =
        new ProcessBuilder("../earlier-build.sh", commit).redirectError(log.toFile()).start();
    try {
      if (build.waitFor() != 0) {
        throw new IOException("cannot build " + commit + ":\n" + Files.readString(log));
      }
      return Path.of(new String(build.getInputStream().readAllBytes(), UTF_8).strip());
    } finally {
      build.destroy();
      Files.delete(log);
    }
  }
}
