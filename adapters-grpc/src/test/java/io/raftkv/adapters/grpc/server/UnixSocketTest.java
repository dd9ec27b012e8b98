package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnixSocketTest {
  private static final String GREETING = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
  private static final String PING = "\0\0\10\6\0\0\0\0\0answered";

  @Test
  void disconnectingOneClientLeavesTheOthers(@TempDir Path folder) throws Exception {
    String path = folder.resolve("s").toString();
    BlockingQueue<Attributes> connected = new LinkedBlockingQueue<>();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(ServerSockets.unixAddress(path))
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes connection) {
                    connected.add(connection);
                    return connection;
                  }
                });
    ServerSockets sockets = new ServerSockets("test", 10);
    sockets.addTo(builder, new GrpcServer.Port("", 0, path, false, (_, _) -> {}));
    Server server = builder.build().start();
    try (SocketChannel kept = SocketChannel.open(UnixDomainSocketAddress.of(path));
        SocketChannel dropped = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      kept.write(StandardCharsets.UTF_8.encode(GREETING));
      var _ = connected.take();
      dropped.write(StandardCharsets.UTF_8.encode(GREETING));
      sockets.disconnect(connected.take());
      assertFalse(isAnswered(dropped));
      kept.write(StandardCharsets.UTF_8.encode(PING));
      assertTrue(isAnswered(kept));
    } finally {
      server.shutdownNow();
      sockets.close();
    }
  }

  /** Reads up to the response to the ping, or to the end of the connection. */
  private static boolean isAnswered(SocketChannel channel) {
    return new Scanner(channel, StandardCharsets.ISO_8859_1).findWithinHorizon("answered", 0)
        != null;
  }
}
