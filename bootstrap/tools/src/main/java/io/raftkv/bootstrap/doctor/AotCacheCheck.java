package io.raftkv.bootstrap.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The check that the distribution has an AOT cache which its Java takes. */
final class AotCacheCheck implements Check {
  private static final String SUBJECT = "AOT cache";

  private final Path home;

  /** Creates the check for the distribution in this folder. */
  AotCacheCheck(Path home) {
    this.home = home;
  }

  @Override
  public List<Finding> check() {
    Path cache = home.resolve("libexec/raftkv.aot");
    if (!Files.isReadable(cache)) {
      return slowStart(cache + " is missing, or cannot be read");
    }
    try {
      return fits()
          ? List.of(Finding.ok(SUBJECT, "it fits Java " + Runtime.version()))
          : slowStart("it was made for another Java or other jars");
    } catch (IOException e) {
      return List.of(
          Finding.fail(SUBJECT, "the server cannot be run: " + e.getMessage(), "install it anew"));
    }
  }

  private List<Finding> slowStart(String why) {
    return List.of(
        Finding.warn(
            SUBJECT,
            why + ", so starts are slow",
            "run " + home.resolve("bin/raftkv") + " train, as the owner of that folder"));
  }

  /** Asks the server's JVM, which ignores an unfit cache in silence except in this mode. */
  private boolean fits() throws IOException {
    ProcessBuilder server = new ProcessBuilder(home.resolve("bin/kvstore").toString(), "--version");
    ServerJvm.FLAG_VARIABLES.forEach(server.environment()::remove);
    server.environment().put("KVSTORE_OPTS", "-XX:AOTMode=on");
    server.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    return server.start().onExit().join().exitValue() == 0;
  }
}
