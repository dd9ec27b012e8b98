package io.raftkv.bootstrap;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Sends the datagrams of sd_notify(3). The JDK has Unix sockets only for streams, so it calls libc.
 */
final class SystemdSocket {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;

  private SystemdSocket() {}

  /**
   * Returns whether the message was sent.
   *
   * @param name the socket's path, or {@code @} and its abstract name
   */
  static boolean send(String name, String message) {
    byte[] path = name.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate((long) Short.BYTES + path.length);
      address.asByteBuffer().order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(path);
      MemorySegment text = arena.allocateFrom(message);
      int socket =
          (int)
              Libc.call(
                  "socket",
                  FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                  AF_UNIX,
                  SOCK_DGRAM,
                  0);
      long sent =
          (long)
              Libc.call(
                  "sendto",
                  FunctionDescriptor.of(
                      JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
                  socket,
                  text,
                  text.byteSize() - 1,
                  0,
                  address,
                  (int) address.byteSize());
      var _ = Libc.call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), socket);
      return sent > 0;
    }
  }
}
