package io.raftkv.client.cli.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.client.cli.transport.HttpTransport;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConnectionOptionsTest {
  private static long seconds(Map<String, String> environment) {
    try (HttpTransport server =
        new ConnectionOptions(environment, _ -> {})
            .openWithDefaultTimeout(Duration.ofSeconds(30))) {
      return server.timeout().toSeconds();
    }
  }

  @Test
  void aTimeoutThatIsSetHoldsEvenIfItIsTheUsualOne() {
    assertEquals(30, seconds(Map.of()));
    assertEquals(10, seconds(Map.of("RAFTKV_TIMEOUT", "10s")));
  }
}
