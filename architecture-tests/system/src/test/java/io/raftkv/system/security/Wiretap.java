package io.raftkv.system.security;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy on loopback that records the bytes of each connection, in both directions. */
final class Wiretap implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<ByteArrayOutputStream> sent = new CopyOnWriteArrayList<>();
  private final List<ByteArrayOutputStream> answered = new CopyOnWriteArrayList<>();

  Wiretap(int target) throws IOException {
    Thread.startVirtualThread(
        () -> {
          while (!listening.isClosed()) {
            try {
              Socket caller = listening.accept();
              Thread.startVirtualThread(() -> relay(caller, target));
            } catch (IOException _) {
              // The test has ended.
            }
          }
        });
  }

  private void relay(Socket caller, int target) {
    try (caller;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      Thread.startVirtualThread(() -> copy(server, caller, answered));
      copy(caller, server, sent);
    } catch (IOException _) {
      // The target does not listen, and the caller sees a closed connection.
    }
  }

  private static void copy(Socket from, Socket to, List<ByteArrayOutputStream> records) {
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    records.add(record);
    byte[] bytes = new byte[16 << 10];
    try (to) {
      to.setTcpNoDelay(true);
      for (int count = 0; count >= 0; count = from.getInputStream().read(bytes)) {
        record.write(bytes, 0, count);
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException _) {
      // One side has closed the connection.
    }
  }

  String address() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  /** Returns what each caller has sent. */
  List<byte[]> sent() {
    return sent.stream().map(ByteArrayOutputStream::toByteArray).toList();
  }

  /** Returns what each caller has got. */
  List<byte[]> answered() {
    return answered.stream().map(ByteArrayOutputStream::toByteArray).toList();
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
