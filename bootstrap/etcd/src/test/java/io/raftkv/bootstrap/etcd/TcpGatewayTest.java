package io.raftkv.bootstrap.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.etcd.flags.GatewayFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TcpGatewayTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private static GatewayFlags flags(String line) throws ConfigException {
    return GatewayFlags.of(List.of(line.split(" ", -1)));
  }

  private static void assertReaches(TcpGateway gateway, ServerSocket member) throws IOException {
    member.setSoTimeout(30_000);
    try (Socket client = new Socket(LOOPBACK, gateway.port());
        Socket served = member.accept()) {
      client.getOutputStream().write(7);
      client.shutdownOutput();
      served.getOutputStream().write(served.getInputStream().readAllBytes());
      served.shutdownOutput();
      assertEquals(7, client.getInputStream().read());
      assertEquals(-1, client.getInputStream().read());
    }
  }

  @Test
  void membersTakeTurnsAndADeadOneIsSkipped() throws Exception {
    ServerSocket first = new ServerSocket(0, 1, LOOPBACK);

    try (ServerSocket second = new ServerSocket(0, 1, LOOPBACK);
        TcpGateway gateway =
            new TcpGateway(
                flags(
                    "--listen-addr=127.0.0.1:0 --endpoints=127.0.0.1:%d start --endpoints http://127.0.0.1:%d"
                        .formatted(first.getLocalPort(), second.getLocalPort())))) {
      Thread.ofPlatform().daemon().start(gateway::serve);
      try (first) {
        assertReaches(gateway, first);
        assertReaches(gateway, second);
      }
      assertReaches(gateway, second);
      assertReaches(gateway, second);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--endpoints=a:1, usage",
    "start --endpoints, lacks its value",
    "start --endpoints=a:70000, HOST:PORT",
    "start --endpoints=127.0.0.1:23790, itself",
    "start --retry-delay=soon, a duration"
  })
  void aWrongFlagIsNamed(String line, String reason) {
    String refusal = assertThrows(ConfigException.class, () -> flags(line)).line();
    assertTrue(refusal.contains(reason), refusal);
  }
}
