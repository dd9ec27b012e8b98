package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StartupLogTest {
  private static List<?> forgotten(String flags) {
    ConfigOutcome outcome = ConfigSource.load(flags.split(" ", -1), Map.of(), false, "1");
    return StartupLog.forgottenAddresses(
        assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration());
  }

  @Test
  void aPortThatIsLeftOnAllInterfacesIsNamed() {
    assertEquals(List.of(), forgotten("--server.http-addr=:1"));
    assertEquals(List.of(Settings.GRPC_ADDR), forgotten("--server.http-addr=127.0.0.1:1"));
    assertEquals(
        List.of(Settings.HTTP_ADDR),
        forgotten("--etcd.addr=localhost:1 --server.enable-grpc=false"));
  }

  @Test
  void theReadmeOfTheDistributionForgetsNoPort() throws IOException {
    String command =
        Files.readAllLines(Path.of("src/dist/README.md")).stream()
            .filter(line -> line.startsWith("bin/kvstore "))
            .findFirst()
            .orElseThrow();
    assertEquals(List.of(), forgotten(command.substring("bin/kvstore ".length())));
  }
}
