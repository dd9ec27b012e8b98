package io.raftkv.bootstrap.logging;

import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.stream.Collectors;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * A handler that passes the records of the JDK's own logging to the server's log. Each record is
 * one line; an exception's stack trace is added only if the logger is at debug. Thread-safe.
 */
final class JulBridge extends Handler {
  private JulBridge() {
    setFormatter(new SimpleFormatter()); // only fills in parameters
  }

  /**
   * Replaces the handlers that print to standard error. Only warnings and errors are passed on:
   * what libraries log below that is about themselves.
   */
  static void install() {
    java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    root.addHandler(new JulBridge());
    root.setLevel(java.util.logging.Level.WARNING);
  }

  @Override
  public void publish(LogRecord record) {
    Logger log = LogManager.getLogger(String.valueOf(record.getLoggerName()));
    Level level = isOfCancelledCall(record) ? Level.DEBUG : level(record.getLevel());
    Throwable thrown = record.getThrown();
    String text = getFormatter().formatMessage(record);
    if (thrown != null && log.isDebugEnabled()) {
      log.log(level, oneLine(text), thrown);
    } else {
      log.log(level, oneLine(thrown == null ? text : text + ": " + summary(thrown)));
    }
  }

  /** Returns whether gRPC warns of a call whose client has gone before the response. */
  private static boolean isOfCancelledCall(LogRecord record) {
    return "Stream Error".equals(record.getMessage())
        && String.valueOf(record.getLoggerName()).endsWith(".NettyServerHandler");
  }

  private static Level level(java.util.logging.Level level) {
    int value = level.intValue();
    return value >= java.util.logging.Level.SEVERE.intValue()
        ? Level.ERROR
        : value >= java.util.logging.Level.WARNING.intValue()
            ? Level.WARN
            : value >= java.util.logging.Level.INFO.intValue() ? Level.INFO : Level.DEBUG;
  }

  /** Returns the exception, its root cause, and the line where the root cause was thrown. */
  static String summary(Throwable thrown) {
    Throwable root = thrown;
    for (int depth = 0; depth < 20 && root.getCause() != null; depth++) {
      root = root.getCause();
    }
    StackTraceElement[] trace = root.getStackTrace();
    return thrown
        + (thrown.getCause() == null ? "" : ", caused by " + root)
        + (trace.length == 0 ? "" : " at " + trace[0]);
  }

  private static String oneLine(String text) {
    return text.lines().map(String::strip).collect(Collectors.joining(" "));
  }

  @Override
  public void flush() {
    // The server's log flushes itself.
  }

  @Override
  public void close() {
    // The server's log closes itself.
  }
}
