package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.protocol.v1.KVGrpc;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StreamResetsTest {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  private static final String PUT =
      literal(":method", "POST")
          + literal(":scheme", "http")
          + literal(":path", "/" + KVGrpc.getPutMethod().getFullMethodName())
          + literal("content-type", "application/grpc")
          + literal("te", "trailers");

  private static void send(DataOutputStream out, int type, int flags, int stream, String payload)
      throws IOException {
    out.writeInt((payload.length() << 8) | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.writeBytes(payload);
  }

  private static String literal(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  /** Checks that the next frame of any stream is this one, and returns its payload. */
  private static byte[] expect(DataInputStream in, int type, int stream) throws IOException {
    while (true) {
      int head = in.readInt();
      in.skipNBytes(1);
      int id = in.readInt();
      byte[] payload = in.readNBytes(head >>> 8);
      if (id != 0) {
        assertEquals(List.of(type, stream), List.of(head & 0xff, id));
        return payload;
      }
    }
  }

  @Test
  void aRefusedCallWhoseBodyNeverComesIsResetAfterItsResponse() throws IOException {
    try (ServedCalls served = new ServedCalls(true, RateLimiter.NONE, null);
        Socket socket =
            new Socket(
                served.endpoint.address().getAddress(), served.endpoint.address().getPort())) {
      socket.setSoTimeout(10_000);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
      send(out, SETTINGS, 0, 0, "");
      for (int stream : List.of(1, 3)) {
        send(out, HEADERS, END_HEADERS, stream, PUT);
        var _ = expect(in, HEADERS, stream);
        assertArrayEquals(new byte[4], expect(in, RST_STREAM, stream), "NO_ERROR");
      }
    }
  }

  @Test
  void aCompressedCallThatEndsWithinThePrefixOfItsMessageIsEnded() throws IOException {
    try (ServedCalls served = new ServedCalls();
        Socket socket =
            new Socket(
                served.endpoint.address().getAddress(), served.endpoint.address().getPort())) {
      socket.setSoTimeout(10_000);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
      send(out, SETTINGS, 0, 0, "");
      send(out, HEADERS, END_HEADERS, 1, PUT + literal("grpc-encoding", "gzip"));
      send(out, DATA, END_STREAM, 1, "\1\0\0");
      assertTrue(expect(new DataInputStream(socket.getInputStream()), HEADERS, 1).length > 0);
    }
  }
}
