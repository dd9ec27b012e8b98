package io.raftkv.adapters.keys;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The rules for calls to a key service: their deadline, their URLs and their error messages. */
final class ServiceCall {
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  static final Duration DEADLINE = Duration.ofSeconds(10);

  private static final int MESSAGE_LENGTH_MAX = 600;

  private ServiceCall() {}

  /**
   * Runs a call, and returns at the deadline at the latest. The call has its own thread, because
   * the timeouts of the libraries leave out DNS, the search for credentials, and slow bodies.
   *
   * @param source the address with which each error message begins
   */
  static <T> T run(SourceAddress source, Duration deadline, Callable<T> call) throws IOException {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofVirtual().name("key-service-call").start(task);
    try {
      return task.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw TransientException.of(
          true, source + ": no answer within " + deadline.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(source + ": the call was interrupted");
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      String reason = cause instanceof IOException ? cause.getMessage() : cause.toString();
      throw TransientException.of(
          cause instanceof TransientException,
          source + ": " + oneLine(String.valueOf(reason)),
          cause);
    } finally {
      task.cancel(true);
    }
  }

  private static String oneLine(String text) {
    String line = text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
    return line.length() > MESSAGE_LENGTH_MAX
        ? line.substring(0, MESSAGE_LENGTH_MAX) + "..."
        : line;
  }

  /** Returns whether a status of HTTP says that the same request may succeed later. */
  static boolean isTransient(int status) {
    return status == 429 || (status >= 500 && status != 501);
  }

  /** Returns whether a connection may succeed later. A refused certificate stays refused. */
  static boolean isTransient(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a URL may get data keys: it has https, or http and a loopback address. */
  static boolean isPrivate(URI url) {
    String host = url.getHost();
    return host != null
        && ("https".equals(url.getScheme())
            || ("http".equals(url.getScheme()) && isLoopback(host)));
  }

  /** Returns whether a URL lacks TLS. No proxy may get its requests, since they hold data keys. */
  static boolean isPlain(URI url) {
    return !"https".equals(url.getScheme());
  }

  private static boolean isLoopback(String host) {
    try {
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException isAName) {
      return false;
    }
  }
}
