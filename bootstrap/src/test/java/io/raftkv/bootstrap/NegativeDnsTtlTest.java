package io.raftkv.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looks up a name that appears late. That needs a new JVM, which has looked up nothing yet. */
final class NegativeDnsTtlTest {
  private static final String NAME = "late.example";

  /** Less than the ten seconds for which Java remembers a failed lookup by default. */
  private static final Duration SOON = Duration.ofSeconds(8);

  @Test
  void aNameIsFoundSoonAfterItAppears(@TempDir Path folder) throws Exception {
    Path hosts = Files.createFile(folder.resolve("hosts"));
    Process lookup =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                Path.of("target/classes") + ":" + Path.of("target/test-classes"),
                Lookup.class.getName(),
                hosts.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(lookup.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, lookup.waitFor(), output);
    assertTrue(Long.parseLong(output.strip()) < SOON.toMillis(), output);
  }

  /** Prints after how many milliseconds a new name in the file of host names is found. */
  static final class Lookup {
    private Lookup() {}

    public static void main(String[] arguments) throws IOException {
      NegativeDnsTtl.forgetSoon();
      if (isFound()) {
        throw new IOException(NAME + " exists already");
      }
      Files.writeString(Path.of(arguments[0]), "127.0.0.1 " + NAME + "\n");
      long start = System.nanoTime();
      while (!isFound()) {
        LockSupport.parkNanos(10_000_000);
      }
      System.out.println((System.nanoTime() - start) / 1_000_000);
    }

    private static boolean isFound() {
      try {
        return InetAddress.getAllByName(NAME).length > 0;
      } catch (UnknownHostException _) {
        return false;
      }
    }
  }
}
