package io.raftkv.member.server;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A logger of the program, behind an interface that the server's class loader knows. */
interface ProgramLogger extends System.Logger {
  /** Returns a logger of Log4j, or else of SLF4J, or else of the JDK. */
  static System.Logger named(String name) {
    if (hasLog4j()) {
      return OfLog4j.named(name);
    }
    return hasSlf4j() ? OfSlf4j.named(name) : System.getLogger(name);
  }

  /** Returns whether the program has the Log4j API, and something behind it. */
  static boolean hasLog4j() {
    return has("org.apache.logging.log4j.LogManager")
        && ServerLoader.PROGRAM.getResource(
                "META-INF/services/org.apache.logging.log4j.spi.Provider")
            != null;
  }

  static boolean hasSlf4j() {
    return has("org.slf4j.Logger");
  }

  private static boolean has(String className) {
    return ServerLoader.PROGRAM.getResource(className.replace('.', '/') + ".class") != null;
  }

  @Override
  default void log(
      Level level, @Nullable ResourceBundle bundle, String text, Object @Nullable ... values) {
    log(
        level,
        bundle,
        values == null ? text : MessageFormat.format(text, values),
        (Throwable) null);
  }

  /** A logger of Log4j. */
  record OfLog4j(org.apache.logging.log4j.Logger logger) implements ProgramLogger {
    static System.Logger named(String name) {
      return new OfLog4j(LogManager.getLogger(name));
    }

    @Override
    public String getName() {
      return logger.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
      return logger.isEnabled(levelOf(level));
    }

    @Override
    public void log(
        Level level, @Nullable ResourceBundle bundle, String text, @Nullable Throwable error) {
      logger.log(levelOf(level), text, error);
    }

    private static org.apache.logging.log4j.Level levelOf(Level level) {
      return org.apache.logging.log4j.Level.valueOf(level == Level.WARNING ? "WARN" : level.name());
    }
  }

  /** A logger of SLF4J, by the methods that all its versions have. */
  record OfSlf4j(org.slf4j.Logger logger) implements ProgramLogger {
    static System.Logger named(String name) {
      return new OfSlf4j(LoggerFactory.getLogger(name));
    }

    @Override
    public String getName() {
      return logger.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
      return switch (level) {
        case ERROR, OFF -> logger.isErrorEnabled();
        case WARNING -> logger.isWarnEnabled();
        case INFO -> logger.isInfoEnabled();
        case DEBUG -> logger.isDebugEnabled();
        case TRACE, ALL -> logger.isTraceEnabled();
      };
    }

    @Override
    public void log(
        Level level, @Nullable ResourceBundle bundle, String text, @Nullable Throwable error) {
      switch (level) {
        case ERROR, OFF -> logger.error(text, error);
        case WARNING -> logger.warn(text, error);
        case INFO -> logger.info(text, error);
        case DEBUG -> logger.debug(text, error);
        case TRACE, ALL -> logger.trace(text, error);
      }
    }
  }
}
