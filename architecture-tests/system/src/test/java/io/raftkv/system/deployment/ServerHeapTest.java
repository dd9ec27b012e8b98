package io.raftkv.system.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.mvcc.MemoryEstimate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The initial heap and the garbage collector that bin/kvstore chooses. */
final class ServerHeapTest {
  @TempDir Path folder;
  private FakeJvm jvm;

  @BeforeEach
  void install() throws IOException {
    jvm = new FakeJvm(folder.resolve("java"));
    FakeJvm.install(folder.resolve("dist"));
  }

  private FakeJvm.Ended start(String variable, String flags) throws Exception {
    return jvm.run(folder, Map.of(variable, flags), "dist/bin/kvstore");
  }

  @ParameterizedTest
  @CsvSource({
    "KVSTORE_OPTS, '', -Xms96m",
    "KVSTORE_OPTS, -Xmx96m, -Xms96m",
    "KVSTORE_OPTS, -Xmx2g, -Xms96m",
    "KVSTORE_OPTS, -Xmx64m, -Xms65536k",
    "KVSTORE_OPTS, -Da=b -Xmx65536K, -Xms65536k",
    "KVSTORE_OPTS, -Xmx67108864, -Xms65536k",
    "KVSTORE_OPTS, -XX:MaxHeapSize=64M, -Xms65536k",
    "KVSTORE_OPTS, -Xmx64m -Xmx1T, -Xms96m",
    "KVSTORE_OPTS, -Xmxmuch, -Xms96m",
    "KVSTORE_OPTS, -XX:MaxRAM=128m, -Xms65536k",
    "JAVA_TOOL_OPTIONS, -Xmx64m, -Xms65536k",
    "JDK_JAVA_OPTIONS, -Xmx64m, -Xms65536k"
  })
  void theInitialHeapIsNeverAboveTheLargest(String variable, String flags, String expected)
      throws Exception {
    FakeJvm.Ended ended = start(variable, flags);
    assertEquals(0, ended.code(), ended::toString);
    assertTrue(ended.lines().contains(expected), ended::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "KVSTORE_OPTS, '', -XX:+UseG1GC",
    "KVSTORE_OPTS, -XX:MaxRAMPercentage=60, -XX:+UseG1GC",
    "KVSTORE_OPTS, -Xmx256m, -XX:+UseG1GC",
    "KVSTORE_OPTS, -Xmx128m -Xmx1g, -XX:+UseG1GC",
    "KVSTORE_OPTS, -Xmx255m, -XX:+UseSerialGC",
    "KVSTORE_OPTS, -XX:MaxRAM=512m, -XX:+UseSerialGC",
    "KVSTORE_OPTS, -XX:MaxRAM=1g, -XX:+UseG1GC",
    "KVSTORE_OPTS, -XX:MaxRAM=512m -XX:MaxRAMPercentage=50.0, -XX:+UseG1GC",
    "KVSTORE_OPTS, -XX:MaxRAM=512m -Xmx300m, -XX:+UseG1GC",
    "KVSTORE_OPTS, -XX:+UseSerialGC -Xmx2g, -XX:+UseSerialGC",
    "JAVA_TOOL_OPTIONS, -XX:+UseZGC, -XX:+UseZGC",
    "KVSTORE_GC, -XX:+UseParallelGC, -XX:+UseParallelGC",
    "KVSTORE_GC, -XX:+UseG1GC, -XX:+UseG1GC"
  })
  void oneCollectorIsChosenAndG1GetsTheRegionsThatTheQuotaCounts(
      String variable, String flags, String expected) throws Exception {
    List<String> arguments = start(variable, flags).lines();
    assertEquals(
        List.of(expected),
        arguments.stream().filter(flag -> flag.matches("-XX:\\+Use\\w+GC")).distinct().toList());
    assertEquals(
        expected.equals("-XX:+UseG1GC"),
        arguments.contains("-XX:G1HeapRegionSize=" + (MemoryEstimate.REGION_BYTES >> 20) + "m"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', -XX:G1HeapRegionSize=8m",
    "'', yes, -XX:G1HeapRegionSize=32m",
    "-Xmx1g, yes, -XX:G1HeapRegionSize=32m",
    "-Xmx512m, yes, -XX:+UseSerialGC"
  })
  void aServerForValuesOfHalfARegionGetsLargerRegions(String heap, String large, String expected)
      throws Exception {
    FakeJvm.Ended ended =
        jvm.run(
            folder,
            Map.of("KVSTORE_OPTS", heap, "KVSTORE_LARGE_VALUES", large),
            "dist/bin/kvstore");
    assertTrue(ended.lines().contains(expected), ended::toString);
  }

  @Test
  void aHeapInWhichNoServerStartsIsRefused() throws Exception {
    assertEquals(
        new FakeJvm.Ended(
            2,
            List.of(
                "kvstore: a heap of 16 MB is too small for the server; set a larger -Xmx in"
                    + " KVSTORE_OPTS, such as -Xmx128m")),
        start("KVSTORE_OPTS", "-Xmx16m"));
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:ActiveProcessorCount=4, true",
    "-XX:ActiveProcessorCount=1 -Xmx128m, true",
    "-XX:ActiveProcessorCount=5, false",
    "-XX:ActiveProcessorCount=16, false"
  })
  void onlyFewCoresGetLessInlining(String flags, boolean inlinesLess) throws Exception {
    List<String> arguments = start("KVSTORE_OPTS", flags).lines();

    assertEquals(inlinesLess, arguments.contains("-XX:MaxInlineLevel=5"));
  }

  @Test
  void aYoungGenerationBesideTheCollectorIsKept() throws Exception {
    Map<String, String> flags =
        Map.of("KVSTORE_GC", "-XX:+UseG1GC -Xmn200m", "KVSTORE_OPTS", "-XX:ActiveProcessorCount=2");
    assertEquals(
        List.of("-Xmn200m"),
        jvm.run(folder, flags, "dist/bin/kvstore").lines().stream()
            .filter(flag -> flag.matches("-Xmn.*|.*NewSize.*"))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "KVSTORE_OPTS, '', true",
    "KVSTORE_OPTS, -XX:+UseG1GC -Xmx64m, false",
    "KVSTORE_OPTS, -XX:MaxNewSize=32m, false",
    "JAVA_TOOL_OPTIONS, -Xmn32m, false"
  })
  void theLeastYoungGenerationYieldsToOtherSizes(String variable, String flags, boolean isSet)
      throws Exception {
    assertEquals(isSet, start(variable, flags).lines().contains("-XX:NewSize=48m"));
  }
}
