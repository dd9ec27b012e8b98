package io.raftkv.embedded;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;

/** A logger of the program's Log4j, behind an interface that the server's class loader knows. */
record ProgramLogger(org.apache.logging.log4j.Logger logger) implements System.Logger {
  static System.Logger named(String name) {
    return new ProgramLogger(LogManager.getLogger(name));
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

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String text, Object @Nullable ... values) {
    logger.log(levelOf(level), values == null ? text : MessageFormat.format(text, values));
  }

  private static org.apache.logging.log4j.Level levelOf(Level level) {
    return org.apache.logging.log4j.Level.valueOf(level == Level.WARNING ? "WARN" : level.name());
  }
}
