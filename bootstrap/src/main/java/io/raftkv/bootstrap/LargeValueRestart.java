package io.raftkv.bootstrap;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs bin/kvstore again, in the same process, if the settings allow values of half a G1 region.
 * Such values would waste up to half of the heap, and a store that another collector has filled
 * would not start. The script then chooses larger regions, which cost other servers too much
 * memory.
 */
final class LargeValueRestart {
  private static final String VARIABLE = "KVSTORE_LARGE_VALUES";
  private static final int STANDARD_ERROR = 2;
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;

  private LargeValueRestart() {}

  /** Returns only if this JVM must run the server. Call this before the server opens any file. */
  static void runIfNeeded(Configuration configuration, String[] arguments) {
    String launcher = System.getProperty("raftkv.launcher");
    if (launcher == null
        || System.getenv(VARIABLE) != null
        || EtcdSettings.plannedRequestBytes(configuration) < MemoryEstimate.REGION_BYTES / 2
        || !HeapBudget.losesRoomToRegions(configuration)
        || !canReadSettingsAgain(arguments)) {
      return;
    }
    releaseSockets();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program = arena.allocateFrom(launcher);
      MemorySegment words = arena.allocate(ADDRESS, arguments.length + 2L); // ends with NULL
      words.setAtIndex(ADDRESS, 0, program);
      for (int i = 0; i < arguments.length; i++) {
        words.setAtIndex(ADDRESS, i + 1L, arena.allocateFrom(arguments[i]));
      }
      var _ =
          SystemdSocket.call(
              "setenv",
              FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT),
              arena.allocateFrom(VARIABLE),
              arena.allocateFrom("yes"),
              1);
      var _ =
          SystemdSocket.call(
              "execv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS), program, words);
    }
  }

  /** Returns false if the configuration file is a pipe, which is empty by now. */
  private static boolean canReadSettingsAgain(String[] arguments) {
    Matcher flag =
        Pattern.compile("--?config(?:-file)?[=\n](.*)").matcher(String.join("\n", arguments));
    String name = flag.find() ? flag.group(1) : System.getenv("ETCD_CONFIG_FILE");
    return name == null || !new File(name).exists() || new File(name).isFile();
  }

  /** Lets the ports of agents, such as JMX, close with this JVM, since the next one needs them. */
  private static void releaseSockets() {
    for (File open :
        Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
      int descriptor = Integer.parseInt(open.getName());
      if (descriptor > STANDARD_ERROR && isSocket(open)) {
        var _ =
            SystemdSocket.call(
                "fcntl",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                descriptor,
                F_SETFD,
                FD_CLOEXEC);
      }
    }
  }

  private static boolean isSocket(File open) {
    try {
      return Files.readSymbolicLink(open.toPath()).toString().startsWith("socket:");
    } catch (IOException closed) {
      return false;
    }
  }
}
