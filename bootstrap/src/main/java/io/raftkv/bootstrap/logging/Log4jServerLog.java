package io.raftkv.bootstrap.logging;

import io.raftkv.application.port.ServerLog;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The adapter that passes the application's log lines to Log4j, with a logger for each class. */
public record Log4jServerLog() implements ServerLog {
  @Override
  public void write(Level level, Class<?> source, String message, @Nullable Throwable cause) {
    Logger logger = LogManager.getLogger(source);
    switch (level) {
      case INFO -> logger.info(message, cause);
      case WARN -> logger.warn(message, cause);
      case ERROR -> logger.error(message, cause);
    }
  }
}
