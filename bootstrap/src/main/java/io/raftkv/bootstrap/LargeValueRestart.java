package io.raftkv.bootstrap;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs bin/kvstore again, in the same process, if the settings allow values of half a G1 region.
 * Such values would waste up to half of the heap, and a store that another collector has filled
 * would not start. The script then chooses larger regions, which cost other servers too much
 * memory.
 */
final class LargeValueRestart {
  private static final String VARIABLE = "KVSTORE_LARGE_VALUES";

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
    List<byte[]> words =
        Stream.concat(Stream.of(launcher), Stream.of(arguments))
            .map(word -> word.getBytes(StandardCharsets.UTF_8))
            .toList();
    Libc.exec(launcher, words, VARIABLE, "yes");
  }

  /** Returns false if the configuration file is a pipe, which is empty by now. */
  private static boolean canReadSettingsAgain(String[] arguments) {
    Matcher flag =
        Pattern.compile("--?config(?:-file)?[=\n](.*)").matcher(String.join("\n", arguments));
    String name = flag.find() ? flag.group(1) : System.getenv("ETCD_CONFIG_FILE");
    return name == null || !new File(name).exists() || new File(name).isFile();
  }
}
