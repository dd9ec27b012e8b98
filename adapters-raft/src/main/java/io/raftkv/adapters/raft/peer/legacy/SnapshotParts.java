package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.stub.BlockingClientCall;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a node of an earlier version, read from a gRPC stream as it arrives. Closing the
 * stream early ends the call, so that the other node closes its file. For one thread.
 */
final class SnapshotParts extends InputStream {
  private final String address;
  private final BlockingClientCall<byte[], byte[]> call;
  private byte[] part = new byte[0];
  private final Duration silence;
  private int position;

  /**
   * Creates a stream that reads from the call.
   *
   * @param silence the longest wait for a part
   */
  SnapshotParts(String address, BlockingClientCall<byte[], byte[]> call, Duration silence) {
    this.address = address;
    this.call = call;
    this.silence = silence;
  }

  @Override
  public int read() throws IOException {
    return fillPart() ? part[position++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fillPart()) {
      return -1;
    }
    int count = Math.min(length, part.length - position);
    System.arraycopy(part, position, into, offset, count);
    position += count;
    return count;
  }

  private boolean fillPart() throws IOException {
    while (position == part.length) {
      byte[] next = next();
      if (next == null) {
        return false;
      }
      part = next;
      position = 0;
    }
    return true;
  }

  private byte @Nullable [] next() throws IOException {
    try {
      return call.read(silence.toMillis(), TimeUnit.MILLISECONDS);
    } catch (StatusException e) {
      throw PeerUnreachableException.of(address, e);
    } catch (TimeoutException e) {
      throw new IOException(address + " has sent nothing for " + silence.toMillis() + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a snapshot came from " + address);
    }
  }

  @Override
  public void close() {
    call.cancel("no more is wanted", null);
  }
}
