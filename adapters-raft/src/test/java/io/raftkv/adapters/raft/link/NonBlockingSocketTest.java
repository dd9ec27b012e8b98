package io.raftkv.adapters.raft.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.budget.SharedLimit;
import io.raftkv.testkit.fuzz.Allocations;
import java.io.InterruptedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NonBlockingSocketTest {
  private static final int FRAMES = 50_000;
  private static final long TIMEOUT_MILLIS = 60_000;

  /** The limit of unsent bytes limits the memory only if small frames need little beside them. */
  @Test
  void smallFramesThatWaitTakeLittleMemoryAndArriveInOrder(@TempDir Path folder) throws Exception {
    var address = UnixDomainSocketAddress.of(folder.resolve("s"));
    try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        var sender = new NonBlockingSocket(SocketChannel.open(address), null);
        var receiver = new NonBlockingSocket(listener.accept(), null)) {
      long id = 0;
      while (sender.isFlowing()) {
        sender.send(Frame.PING, id++, Payload.NONE);
      }
      Allocations allocations = new Allocations();
      for (int i = 0; i < FRAMES; i++) {
        sender.send(Frame.PING, id++, Payload.NONE);
      }
      long bytes = allocations.bytes();
      assertTrue(bytes < 3L * FRAMES * Frame.HEAD_BYTES, bytes + " bytes");

      FutureTask<Boolean> flushed =
          new FutureTask<>(
              () -> {
                sender.flush(TIMEOUT_MILLIS);
                return sender.isFlowing();
              });
      Thread.ofPlatform().start(flushed);
      for (long next = 0; next < id; next++) {
        assertEquals(next, Objects.requireNonNull(receiver.read(TIMEOUT_MILLIS)).id());
      }
      assertTrue(flushed.get());
    }
  }

  @Test
  void theSenderOfAFrameThatArrivesSlowlyIsToldSo(@TempDir Path folder) throws Exception {
    var address = UnixDomainSocketAddress.of(folder.resolve("s"));
    int length = 10_000;
    try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        var sender = new NonBlockingSocket(SocketChannel.open(address), null);
        var receiver = new NonBlockingSocket(listener.accept(), null)) {
      receiver.reportProgress();
      var whole = new FutureTask<>(() -> Objects.requireNonNull(receiver.read(TIMEOUT_MILLIS)));
      Thread.ofPlatform().start(whole);
      ByteBuffer head = ByteBuffer.allocate(Frame.HEAD_BYTES);
      head.putInt(Frame.HEAD_BYTES - Integer.BYTES + length).put(Frame.FIRST_FREE).putLong(7);
      sender.transmit(head.flip());

      int sent = 0;
      Frame progress = null;
      for (; progress == null && sent < 500; sent++) {
        sender.transmit(ByteBuffer.allocate(1));
        progress = sender.read(50);
      }
      sender.transmit(ByteBuffer.allocate(length - sent));

      assertEquals(Frame.STILL_RECEIVING, Objects.requireNonNull(progress).id());
      assertEquals(length, whole.get().payload().length);
    }
  }

  @Test
  void anInterruptEndsAWait(@TempDir Path folder) throws Exception {
    var address = UnixDomainSocketAddress.of(folder.resolve("s"));
    try (var _ = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        var socket = new NonBlockingSocket(SocketChannel.open(address), null)) {
      Thread.currentThread().interrupt();
      try {
        assertThrows(InterruptedIOException.class, () -> socket.read(5_000));
      } finally {
        assertTrue(Thread.interrupted());
      }
    }
  }

  @Test
  void unsentBytesCountUntilTheSocketIsClosed(@TempDir Path folder) throws Exception {
    var address = UnixDomainSocketAddress.of(folder.resolve("s"));
    SharedLimit.Share share = new SharedLimit(0).newShare();
    try (var _ = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        var socket = new NonBlockingSocket(SocketChannel.open(address), null)) {
      socket.countIn(share);
      while (socket.isFlowing()) {
        assertFalse(share.isExceeded());
        socket.send(Frame.PING, 0, Payload.of(new byte[10_000]));
      }
      assertTrue(share.isExceeded());
    }
    assertFalse(share.isExceeded());
  }
}
