package io.raftkv.bootstrap.doctor;

import io.raftkv.domain.mvcc.MemoryEstimate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The heap that a server would have on this machine. It depends on the JVM's flags and on the
 * memory of the machine or container, so a JVM with the flags of bin/kvstore is started and asked.
 *
 * @param heapBytes the largest size of the heap
 * @param regionBytes the size of a G1 region; 0 for other collectors
 */
record ServerJvm(long heapBytes, long regionBytes) {
  /** The regions that bin/kvstore gives G1. They decide the limit for keys and values. */
  private static final String REGIONS = "-XX:G1HeapRegionSize=" + MemoryEstimate.REGION_BYTES;

  /** The flags that set the heap. Others might write to the server's files or use its ports. */
  private static final Pattern HEAP_FLAGS =
      Pattern.compile(
          "-Xm[sx].*|-XX:[+-]?(Unlock\\w*|Use\\w*GC|G1\\w*|\\w*HeapSize|\\w*RAM\\w*)(=.*)?");

  /** The variables from which the server's JVM gets flags. */
  static final List<String> FLAG_VARIABLES =
      List.of(
          "KVSTORE_GC",
          "KVSTORE_SMALL",
          "KVSTORE_OPTS",
          "JAVA_TOOL_OPTIONS",
          "JDK_JAVA_OPTIONS",
          "_JAVA_OPTIONS");

  private static final Pattern COLLECTOR =
      Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

  private static final Pattern USES_G1 = Pattern.compile("\\sUseG1GC\\s+= true");

  /** A source of these values. */
  @FunctionalInterface
  interface Source {
    /**
     * Returns the heap of the server's JVM.
     *
     * @throws IOException if no JVM starts with these flags; the message says why
     */
    ServerJvm query() throws IOException;
  }

  /** Returns the heap that a server gets with the given environment variables. */
  static ServerJvm by(Map<String, String> environment) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // A JVM on a small machine would choose the serial collector, but bin/kvstore does not.
    if (FLAG_VARIABLES.stream()
        .noneMatch(name -> COLLECTOR.matcher(environment.getOrDefault(name, "")).find())) {
      command.add("-XX:+UseG1GC");
    }
    Stream.of(
            REGIONS,
            environment.getOrDefault("KVSTORE_GC", ""),
            environment.getOrDefault("KVSTORE_OPTS", ""))
        .flatMap(flags -> Stream.of(flags.split("\\s+")))
        .filter(flag -> HEAP_FLAGS.matcher(flag).matches())
        .forEach(command::add);
    command.addAll(List.of("-XX:+PrintFlagsFinal", "-version"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    long heap = flag("MaxHeapSize", said);
    if (heap == 0) {
      throw new IOException(said.lines().findFirst().orElse("it prints nothing"));
    }
    boolean isG1 = USES_G1.matcher(said).find();
    return new ServerJvm(heap, isG1 ? flag("G1HeapRegionSize", said) : 0);
  }

  private static long flag(String name, String said) {
    Matcher line = Pattern.compile("\\s" + name + "\\s+= (\\d+)").matcher(said);
    return line.find() ? Long.parseLong(line.group(1)) : 0;
  }
}
