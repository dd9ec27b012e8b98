package io.raftkv.application.port;

import org.jspecify.annotations.Nullable;

/** The text log that operators read. Each line names the class that wrote it. Thread-safe. */
@FunctionalInterface
public interface ServerLog {
  /** The severity of a line. */
  enum Level {
    INFO,
    WARN,
    ERROR
  }

  /** Writes a line, and the stack trace of the cause if there is one. */
  void write(Level level, Class<?> source, String message, @Nullable Throwable cause);

  /** Reports a normal event. */
  default void info(Class<?> source, String message) {
    write(Level.INFO, source, message, null);
  }

  /** Reports a problem that may pass. */
  default void warn(Class<?> source, String message) {
    write(Level.WARN, source, message, null);
  }

  /** Reports a failure. */
  default void error(Class<?> source, String message, @Nullable Throwable cause) {
    write(Level.ERROR, source, message, cause);
  }
}
