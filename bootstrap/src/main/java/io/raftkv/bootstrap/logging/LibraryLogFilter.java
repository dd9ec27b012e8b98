package io.raftkv.bootstrap.logging;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/**
 * A filter that makes one line of each exception that Ratis logs, without its stack trace.
 *
 * <p>It drops the errors which Ratis logs whenever a node starts or stops under load. They say that
 * another node's message came too early or too late. The sender repeats the message, so nothing is
 * wrong.
 */
final class RatisLogFilter extends AbstractFilter {
  /** The exception with which Ratis refuses such a message. */
  static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

  @Override
  public Result filter(LogEvent event) {
    Throwable thrown = event.getThrown();
    if (thrown == null) {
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
        .log(
            event.getLevel(),
            "{}: {}",
            event.getMessage().getFormattedMessage(),
            JulBridge.summary(thrown));
    return Result.DENY;
  }
}
