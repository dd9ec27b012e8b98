package io.raftkv.bootstrap.inprocess;

import io.raftkv.bootstrap.logging.LogSetup;
import java.util.function.Function;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.NullConfiguration;
import org.apache.logging.log4j.core.config.Property;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.apache.logging.log4j.core.impl.Log4jContextFactory;
import org.apache.logging.log4j.core.selector.BasicContextSelector;
import org.apache.logging.log4j.message.Message;

/** The log of servers that have a Log4j of their own in another program's JVM. */
public final class ForwardedLog {
  private ForwardedLog() {}

  /**
   * Sends all lines to the program's loggers, which also decide about the levels. Call this before
   * anything is logged.
   *
   * @param loggers returns the logger of a name
   */
  public static void to(Function<String, System.Logger> loggers) {
    // The program's system properties may name a selector whose libraries only the program has.
    LogManager.setFactory(new Log4jContextFactory(new BasicContextSelector()));
    NullConfiguration configuration =
        new NullConfiguration() {
          @Override
          protected void doConfigure() {
            // Log4j would add its default appender, and print each line once more.
          }
        };
    Lines lines = new Lines(loggers);
    configuration.addAppender(lines);
    configuration.getRootLogger().addAppender(lines, Level.ALL, null);
    configuration.addFilter(new Levels(loggers));
    LogSetup.filterRatis(configuration);
    LogSetup.omitHostName(configuration);
    Configurator.initialize(configuration);
  }

  private static System.Logger.Level levelOf(String logger, Level level) {
    return switch (level.getStandardLevel()) {
      case OFF, FATAL, ERROR -> System.Logger.Level.ERROR;
      case WARN -> System.Logger.Level.WARNING;
      case INFO ->
          LogSetup.isOfLibrary(logger) ? System.Logger.Level.DEBUG : System.Logger.Level.INFO;
      case DEBUG -> System.Logger.Level.DEBUG;
      case TRACE, ALL -> System.Logger.Level.TRACE;
    };
  }

  private static final class Lines extends AbstractAppender {
    private final Function<String, System.Logger> loggers;

    Lines(Function<String, System.Logger> loggers) {
      super("program", null, null, true, Property.EMPTY_ARRAY);
      this.loggers = loggers;
    }

    @Override
    public void append(LogEvent event) {
      loggers
          .apply(event.getLoggerName())
          .log(
              levelOf(event.getLoggerName(), event.getLevel()),
              event.getMessage().getFormattedMessage(),
              event.getThrown());
    }
  }

  private static final class Levels extends AbstractFilter {
    private final Function<String, System.Logger> loggers;

    Levels(Function<String, System.Logger> loggers) {
      this.loggers = loggers;
    }

    private Result decide(Logger logger, Level level) {
      return loggers.apply(logger.getName()).isLoggable(levelOf(logger.getName(), level))
          ? Result.ACCEPT
          : Result.DENY;
    }

    @Override
    public Result filter(Logger logger, Level level, Marker marker, String text, Object... values) {
      return decide(logger, level);
    }

    @Override
    public Result filter(Logger logger, Level level, Marker marker, Object text, Throwable error) {
      return decide(logger, level);
    }

    @Override
    public Result filter(Logger logger, Level level, Marker marker, Message text, Throwable error) {
      return decide(logger, level);
    }
  }
}
