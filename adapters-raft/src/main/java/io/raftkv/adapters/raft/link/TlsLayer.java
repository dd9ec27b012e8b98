package io.raftkv.adapters.raft.link;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * The encryption of one {@link NonBlockingSocket}. One thread reads, and any thread writes while it
 * holds the socket's lock. The engine allows both at once.
 */
final class TlsLayer {
  private final SSLEngine engine;
  private final ByteBuffer sealedIn; // ready to be read; confined to the reading thread
  private final ByteBuffer plainIn; // ready to be read; confined to the reading thread
  private final ByteBuffer sealedOut; // guarded by the socket's lock

  /** Creates the layer of an engine that knows its role, and has sent its hello at most. */
  TlsLayer(SSLEngine engine) {
    this.engine = engine;
    int packet = engine.getSession().getPacketBufferSize();
    sealedIn = ByteBuffer.allocateDirect(packet).flip();
    plainIn = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()).flip();
    sealedOut = ByteBuffer.allocateDirect(packet);
  }

  /** Does the handshake. Blocks until it is done, or the timeout. */
  void handshake(NonBlockingSocket socket, long timeoutMillis) throws IOException {
    try {
      handshakeUntil(socket, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    } catch (SSLException refusal) {
      try {
        socket.sendHandshake(); // the alert, which tells the other side why
      } catch (IOException _) {
        // The engine is closed after its alert.
      }
      throw refusal;
    }
  }

  private void handshakeUntil(NonBlockingSocket socket, long deadline) throws IOException {
    if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
      engine.beginHandshake();
    }
    HandshakeStatus next = engine.getHandshakeStatus();
    while (next != HandshakeStatus.FINISHED && next != HandshakeStatus.NOT_HANDSHAKING) {
      if (next == HandshakeStatus.NEED_WRAP || next == HandshakeStatus.NEED_TASK) {
        next = goOn(socket, next);
      } else if (!open(socket, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()))) {
        throw new SocketTimeoutException("the other node did not finish the TLS handshake");
      } else {
        next = engine.getHandshakeStatus();
      }
    }
  }

  /** Does what the engine needs before it can read on, such as new keys. */
  private HandshakeStatus goOn(NonBlockingSocket socket, HandshakeStatus needed)
      throws IOException {
    if (needed == HandshakeStatus.NEED_TASK) {
      for (Runnable task = engine.getDelegatedTask();
          task != null;
          task = engine.getDelegatedTask()) {
        task.run();
      }
    } else if (needed == HandshakeStatus.NEED_WRAP) {
      socket.sendHandshake();
    }
    return engine.getHandshakeStatus();
  }

  /** Opens the next record, and waits for it. Returns false if it did not come in time. */
  private boolean open(NonBlockingSocket socket, long timeoutMillis) throws IOException {
    while (true) {
      plainIn.compact();
      SSLEngineResult result;
      try {
        result = engine.unwrap(sealedIn, plainIn);
      } finally {
        plainIn.flip();
      }
      if (result.getStatus() == Status.CLOSED) {
        throw new EOFException("the other node has closed the connection");
      }
      if (result.getStatus() != Status.BUFFER_UNDERFLOW) {
        return true;
      }
      sealedIn.compact();
      int count;
      try {
        count = socket.receive(sealedIn, timeoutMillis);
      } finally {
        sealedIn.flip();
      }
      if (count < 0) {
        throw new EOFException("the other node has closed the connection");
      }
      if (count == 0) {
        return false;
      }
    }
  }

  /** Reads decrypted bytes, and waits for them. Returns their number; 0 after the timeout. */
  int read(NonBlockingSocket socket, ByteBuffer into, long timeoutMillis) throws IOException {
    while (!plainIn.hasRemaining()) {
      if (!open(socket, timeoutMillis)) {
        return 0;
      }
      HandshakeStatus status = engine.getHandshakeStatus();
      while (status == HandshakeStatus.NEED_TASK || status == HandshakeStatus.NEED_WRAP) {
        status = goOn(socket, status);
      }
    }
    int count = Math.min(plainIn.remaining(), into.remaining());
    into.put(plainIn.slice(plainIn.position(), count));
    plainIn.position(plainIn.position() + count);
    return count;
  }

  /** Encrypts and sends the bytes. The caller holds the socket's lock. */
  void write(NonBlockingSocket socket, ByteBuffer bytes) throws IOException {
    do {
      SSLEngineResult result = engine.wrap(bytes, sealedOut.clear());
      socket.transmit(sealedOut.flip());
      if (result.getStatus() == Status.CLOSED) {
        throw new EOFException("the connection is closed");
      }
    } while (bytes.hasRemaining());
  }
}
