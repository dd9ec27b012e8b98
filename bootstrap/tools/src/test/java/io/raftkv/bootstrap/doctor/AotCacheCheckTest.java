package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AotCacheCheckTest {
  @TempDir Path home;

  private Finding check() {
    return new AotCacheCheck(home).check().getFirst();
  }

  @Test
  void trainingIsAdvisedUntilTheJvmTakesTheCache() throws IOException {
    Path server = Files.createDirectory(home.resolve("bin")).resolve("kvstore");
    Path cache = Files.createDirectory(home.resolve("libexec")).resolve("raftkv.aot");
    Files.writeString(
        server,
        """
        #!/bin/sh
        [ "$KVSTORE_OPTS" != -XX:AOTMode=on ] || grep -q fit "${0%/*}/../libexec/raftkv.aot"
        """);
    assertTrue(server.toFile().setExecutable(true));
    assertTrue(check().text().contains("raftkv.aot is missing"), check()::toString);

    Files.writeString(cache, "of another Java");
    assertEquals(Finding.Level.WARN, check().level());
    assertTrue(check().advice().startsWith("run " + home + "/bin/raftkv train"));

    Files.writeString(cache, "fit");
    assertEquals(Finding.Level.OK, check().level());
  }
}
