package io.raftkv.bootstrap.logging;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/**
 * A filter that makes one line of each message of Ratis or gRPC, without a stack trace.
 *
 * <p>It drops two kinds that are no fault. Ratis logs an error whenever another node's message
 * comes while this node starts or stops, although the sender repeats it. gRPC warns of each call
 * whose client has gone before the response.
 */
final class LibraryLogFilter extends AbstractFilter {
  /** The exception with which Ratis refuses such a message. */
  static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

  @Override
  public Result filter(LogEvent event) {
    Throwable thrown = event.getThrown();
    String text = event.getMessage().getFormattedMessage();
    if (text.equals("Stream Error") && event.getLoggerName().endsWith(".NettyServerHandler")) {
      return Result.DENY;
    }
    if (thrown == null && text.equals(oneLine(text))) {
      return Result.NEUTRAL;
    }
    Throwable error = thrown;
    for (int depth = 0; error != null && depth < 20; depth++) {
      if (error.getClass().getName().equals(NOT_READY)) {
        return Result.DENY;
      }
      error = error.getCause();
    }
    LogManager.getLogger(event.getLoggerName())
        .log(event.getLevel(), oneLine(thrown == null ? text : text + ": " + summary(thrown)));
    return Result.DENY;
  }

  /** Returns the exception, its root cause, and the line where the root cause was thrown. */
  private static String summary(Throwable thrown) {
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
    return text.replaceAll("\\s*\\R\\s*", " ");
  }
}
