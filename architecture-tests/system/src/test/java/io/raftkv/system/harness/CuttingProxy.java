package io.raftkv.system.harness;

import io.raftkv.system.network.NodeNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy that cuts connections at random bytes, in requests and in responses. */
public final class CuttingProxy implements AutoCloseable {
  private static final int BYTES_BEFORE_CUT_MAX = 40_000;

  private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger cuts = new AtomicInteger();
  private final Random random;

  /** Starts a proxy before a node's gRPC port. */
  public CuttingProxy(NodeNetwork.NodeAddresses node, long seed) throws IOException {
    random = new Random(seed);
    var _ =
        threads.submit(
            () -> {
              while (true) {
                Socket client = port.accept();
                var _ = threads.submit(() -> serve(client, node));
              }
            });
  }

  private boolean serve(Socket client, NodeNetwork.NodeAddresses node) throws IOException {
    try (client;
        Socket server = new Socket(node.host(), node.grpcPort())) {
      var _ = threads.submit(() -> pass(server, client));
      return pass(client, server);
    }
  }

  /** Passes bytes on, and closes both sockets at the cut or at the end. Returns whether it cut. */
  private boolean pass(Socket from, Socket to) throws IOException {
    try (InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream()) {
      to.setTcpNoDelay(true);
      byte[] bytes = new byte[4096];
      int left = random.nextInt(BYTES_BEFORE_CUT_MAX);
      for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
        out.write(bytes, 0, Math.min(count, left));
        left -= count;
        if (left < 0) {
          cuts.incrementAndGet();
          return true;
        }
      }
      return false;
    }
  }

  public String address() {
    return "127.0.0.1:" + port.getLocalPort();
  }

  public int cuts() {
    return cuts.get();
  }

  @Override
  public void close() throws IOException {
    port.close();
    var _ = threads.shutdownNow();
  }
}
