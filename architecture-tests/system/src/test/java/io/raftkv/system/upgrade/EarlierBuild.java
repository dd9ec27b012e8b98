package io.raftkv.system.upgrade;

import io.raftkv.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The distribution of an earlier commit, built once from git's history into {@code target}. */
final class EarlierBuild {
  private static final String SCRIPT =
      """
      set -e
      git -C ../.. archive --output="$1/sources.tar" "$0"
      cd "$1"
      tar -xf sources.tar
      # Releases up to 0.2.0 run their linters in the compiler. They take long, and change no class.
      sed -i '/-Xplugin:ErrorProne/d' pom.xml
      mvn=$(command -v mvn || echo ./mvnw)
      "$mvn" -B -q package -Dmaven.test.skip -pl bootstrap -am
      touch built
      """;

  private EarlierBuild() {}

  /** Returns the folder of the commit's distribution. */
  static Path of(String commit) throws IOException, InterruptedException {
    Path sources = Path.of("target", "earlier", commit).toAbsolutePath();
    if (!Files.exists(sources.resolve("built"))) {
      Path log = Files.createDirectories(sources).resolve("build.log");
      Process build =
          new ProcessBuilder("sh", "-c", SCRIPT, commit, sources.toString())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        if (build.waitFor() != 0) {
          throw new IOException("cannot build " + commit + ":\n" + Files.readString(log));
        }
      } finally {
        build.destroy();
      }
    }
    return Distribution.find(sources);
  }
}
