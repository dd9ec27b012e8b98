package io.raftkv.system.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The regions of a real server that bin/kvstore has started. */
final class ServerHeapIT {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"4194303, \"$FILE\", 8m", "4194304, \"$FILE\", 32m", "4194304, <(cat \"$FILE\"), 8m"})
  void largeValuesGetLargeRegionsUnlessTheSettingsWouldBeLost(
      int bytes, String config, String region) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("the settings.yaml"), "performance:\n  max_request_size: " + bytes);
    List<String> command =
        List.of(
            "bash",
            "-c",
            "exec \"$0\" \"$@\" --config " + config,
            Distribution.FOLDER.resolve("bin/kvstore").toString(),
            "--server.http-addr=127.0.0.1:0",
            "--server.enable-grpc=false",
            "--wal.segment-size=1048576",
            "--storage.data-dir=" + folder.resolve("data"));
    Map<String, String> environment =
        Map.of(
            "FILE",
            file.toString(),
            "JAVA_HOME",
            ServerProcess.javaHome().toString(),
            "KVSTORE_OPTS",
            "-Xmx1g -XX:TieredStopAtLevel=1");

    try (ServerProcess server = ServerProcess.run(command, environment)) {
      var _ = server.awaitReady();
      String flags = Files.readString(Path.of("/proc/" + server.pid() + "/cmdline"));
      assertTrue(flags.contains("-XX:G1HeapRegionSize=" + region), flags);
      assertEquals(0, server.terminate());
    }
  }
}
