package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StaleSocketTest {
  @TempDir private Path folder;

  @Test
  void aSocketIsRemovedOnlyAfterItsServerHasEnded() throws IOException {
    Path path = folder.resolve("s");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(path));
      assertThrows(IOException.class, () -> StaleSocket.remove(path));
    }
    assertTrue(Files.exists(path));
    StaleSocket.remove(path);
    assertFalse(Files.exists(path));
  }

  @Test
  void anotherFileStays() throws IOException {
    Path path = Files.writeString(folder.resolve("s"), "data");
    assertThrows(IOException.class, () -> StaleSocket.remove(path));
    assertEquals("data", Files.readString(path));
  }
}
