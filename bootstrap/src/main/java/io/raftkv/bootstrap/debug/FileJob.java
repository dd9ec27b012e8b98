package io.raftkv.bootstrap.debug;

import io.raftkv.adapters.raft.options.DebugFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The job that makes one file of a bug report. It has a thread of its own, since the node's other
 * threads may hang. Callers share a run that is under way, so a job never runs twice at once.
 * Thread-safe.
 */
final class FileJob {
  private static final Logger LOG = LogManager.getLogger(FileJob.class);

  private final String name;
  private final int bytesMax;
  private @Nullable CompletableFuture<DebugFile> running; // guarded by this

  /** Creates a job whose file is left out if it has more than this many compressed bytes. */
  FileJob(String name, int bytesMax) {
    this.name = name;
    this.bytesMax = bytesMax;
  }

  /** The source of a file's content. May block. */
  @FunctionalInterface
  interface Content {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  /**
   * A reason to leave a file out. Unlike that of other exceptions, its message is in the archive.
   */
  static final class LeftOutException extends IOException {
    private static final long serialVersionUID = 1;

    LeftOutException(String reason) {
      super(reason);
    }
  }

  static void startThread(Runnable task) {
    Thread.ofPlatform().name("raftkv-debug").daemon().start(task);
  }

  /** Returns the file, or why it is missing, after the timeout at the latest. */
  synchronized CompletableFuture<DebugFile> run(Content content, Duration timeout) {
    if (running == null) {
      running = CompletableFuture.supplyAsync(() -> make(content), FileJob::startThread);
    }
    return running
        .copy()
        .completeOnTimeout(
            DebugFile.missing(name, "it was not ready in time"),
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private DebugFile make(Content content) {
    try {
      LimitedBytes limited = new LimitedBytes();
      try (OutputStream gzip = new GZIPOutputStream(limited)) {
        content.writeTo(gzip);
      }
      return new DebugFile(name, ByteBuffer.wrap(limited.bytes.toByteArray()), "");
    } catch (LeftOutException e) {
      return DebugFile.missing(name, String.valueOf(e.getMessage()));
    } catch (IOException
        | InterruptedException
        | RuntimeException
        | LinkageError
        | InternalError e) {
      LOG.warn("{} is left out of a bug report", name, e);
      return DebugFile.missing(name, e.getClass().getSimpleName() + "; see the node's log");
    } finally {
      synchronized (this) {
        running = null;
      }
    }
  }

  private final class LimitedBytes extends OutputStream {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] part, int offset, int length) throws IOException {
      if (bytes.size() + length > bytesMax) {
        throw new LeftOutException("it has more than " + (bytesMax >> 10) + " KiB when compressed");
      }
      bytes.write(part, offset, length);
    }
  }
}
