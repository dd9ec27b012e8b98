package io.raftkv.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The sum of a counter that Linux keeps for each thread of other processes. Not thread-safe. */
final class ThreadCounter {
  private static final Pattern WAKE_UPS = Pattern.compile("\nvoluntary_ctxt_switches:\\s+(\\d+)");
  private static final Pattern COMPILER = Pattern.compile("\\(C[12] CompilerThre\\) (.*)");
  private static final int MILLIS_PER_TICK = 10;
  private static final int USER = 11; // the field's index after the thread's name
  private static final int SYSTEM = 12;

  /** The last reading of each thread. On many cores, a JVM ends its spare compiler threads. */
  private final Map<Path, Long> readings = new HashMap<>();

  private final String file;
  private final Pattern pattern;
  private final ToLongFunction<String> parser;

  private ThreadCounter(String file, Pattern pattern, ToLongFunction<String> parser) {
    this.file = file;
    this.pattern = pattern;
    this.parser = parser;
  }

  /** Creates a counter of the processor time of the JIT compilers. */
  static ThreadCounter compilerMillis() {
    return new ThreadCounter(
        "stat",
        COMPILER,
        stat -> {
          String[] fields = stat.split(" ", -1);
          return MILLIS_PER_TICK * (Long.parseLong(fields[USER]) + Long.parseLong(fields[SYSTEM]));
        });
  }

  /** Creates a counter of voluntary context switches. */
  static ThreadCounter wakeUps() {
    return new ThreadCounter("status", WAKE_UPS, Long::parseLong);
  }

  /** Returns the sum so far. A thread that has ended counts up to its last reading. */
  long read(List<Process> processes) throws IOException {
    for (Process process : processes) {
      Path tasks = Path.of("/proc/" + process.pid() + "/task");
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
        threads.forEach(this::readThread);
      }
    }
    return readings.values().stream().mapToLong(Long::longValue).sum();
  }

  private void readThread(Path thread) {
    try {
      Matcher found = pattern.matcher(Files.readString(thread.resolve(file)));
      if (found.find()) {
        readings.put(thread, parser.applyAsLong(found.group(1)));
      }
    } catch (IOException ended) {
      // The thread has ended since the folder was listed.
    }
  }
}
