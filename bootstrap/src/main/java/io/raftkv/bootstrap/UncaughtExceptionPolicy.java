package io.raftkv.bootstrap;

import io.raftkv.bootstrap.logging.LogSetup;
import io.raftkv.bootstrap.startup.StartListener;
import io.raftkv.bootstrap.startup.StartupErrors;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The handler of exceptions that no thread has caught. An Error (out of memory, a class that cannot
 * be loaded) ends the process: a server that has lost a thread must not run on half dead, and a
 * supervisor can restart it. Thread-safe.
 *
 * <p>The constructor loads every class that is needed to end the process, because no class can be
 * loaded once memory has run out.
 */
final class UncaughtExceptionPolicy implements Thread.UncaughtExceptionHandler, StartListener {
  private static final Logger LOG = LogManager.getLogger(UncaughtExceptionPolicy.class);
  private static final int RESERVE_BYTES = 2 << 20;
  private static final byte[] NONE = {};
  private static final byte[] OUT_OF_MEMORY =
      "kvstore: out of memory, even for a log line; give the JVM a larger heap, such as -Xmx2g\n"
          .getBytes(StandardCharsets.UTF_8);

  private final Runtime runtime = Runtime.getRuntime();
  private final FileOutputStream rawStderr = new FileOutputStream(FileDescriptor.err);
  private final int exitCode;
  private final PrintStream stderr;

  /** The data folder while the server starts; null once the server is ready. */
  private volatile @Nullable Path starting;

  /** Memory that is released when the heap is full, so that the error can still be reported. */
  private final AtomicReference<byte[]> reserve = new AtomicReference<>(new byte[RESERVE_BYTES]);

  /**
   * Creates the handler.
   *
   * @param exitCode the exit code after an Error
   * @param stderr the stream for the reason why the server cannot start
   */
  UncaughtExceptionPolicy(int exitCode, PrintStream stderr) {
    this.exitCode = exitCode;
    this.stderr = stderr;
    if (isFatal(new IllegalStateException("loads the classes that isFatal needs"))) {
      throw new IllegalStateException("an exception was taken for an Error");
    }
  }

  private static boolean isFatal(Throwable error) {
    return error instanceof Error;
  }

  /**
   * Notes that the server starts. Until {@link #ready}, an Error in any thread is reported as the
   * reason why the server cannot start.
   */
  void starting(Path dataFolder) {
    starting = dataFolder;
  }

  @Override
  public void ready() {
    starting = null;
  }

  @Override
  public void refused(String reason) {
    cannotStart(reason, exitCode);
  }

  /**
   * Ends the process, even if reporting fails, and prints the reason on standard error. If several
   * threads fail, the first one gives the reason.
   */
  synchronized void cannotStart(String reason, int code) {
    freeReserve();
    try {
      print(reason);
    } catch (Throwable silenced) { // no memory for a line
      reportOutOfMemory();
    } finally {
      runtime.halt(code);
    }
  }

  /** Ends the process in the same way, with a reason derived from the exception. */
  synchronized void cannotStart(Throwable error, Path dataFolder, int code) {
    freeReserve();
    try {
      print(StartupErrors.of(error, dataFolder));
    } catch (Throwable silenced) { // not enough memory even to load the code that reports
      reportOutOfMemory();
    } finally {
      runtime.halt(code);
    }
  }

  /** Prints the reason. The end of the process closes files and sockets. */
  private void print(String reason) {
    LogSetup.close();
    stderr.print("kvstore: cannot start: " + reason + System.lineSeparator());
    stderr.flush();
  }

  private void freeReserve() {
    reserve.set(NONE);
  }

  /** Prints on standard error that memory has run out, without allocating any. */
  private void reportOutOfMemory() {
    try {
      rawStderr.write(OUT_OF_MEMORY);
    } catch (IOException e) {
      return; // nobody reads standard error
    }
  }

  @Override
  public void uncaughtException(Thread thread, Throwable error) {
    freeReserve();
    boolean fatal = isFatal(error);
    Path folder = starting;
    if (fatal && folder != null) {
      cannotStart(error, folder, exitCode);
    }
    try {
      LOG.fatal(
          "thread {} ended by an exception that nothing caught{}",
          thread.getName(),
          fatal ? "; the process ends, start it again" : "",
          error);
      if (fatal) {
        LogSetup.close();
      }
    } catch (OutOfMemoryError silenced) {
      reportOutOfMemory();
    } finally {
      if (fatal) { // not exit(): its hooks may wait for the thread that ended
        runtime.halt(exitCode);
      }
    }
  }
}
