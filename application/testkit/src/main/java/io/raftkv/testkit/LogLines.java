package io.raftkv.testkit;

import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;

/**
 * The lines that some loggers write to the server's log, each preceded by its level. Other loggers
 * are ignored, because threads of earlier tests may still log in this JVM.
 */
public final class LogLines implements AutoCloseable {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final String name;
  private final LoggerContext context = (LoggerContext) LogManager.getContext(false);
  private final Configuration configuration = context.getConfiguration();
  private final AbstractAppender appender;

  /** Records one class at the levels info and above. */
  public LogLines(Class<?> of) {
    this(Level.INFO, of.getName());
  }

  /**
   * Records loggers by their names.
   *
   * @param least the lowest level of the first logger until this is closed
   * @param of the first logger
   * @param others further loggers, which keep their levels
   */
  public LogLines(Level least, String of, String... others) {
    Set<String> recorded = Stream.concat(Stream.of(of), Stream.of(others)).collect(toSet());
    name = of;
    appender =
        new AbstractAppender("lines", null, null, true, Property.EMPTY_ARRAY) {
          @Override
          public void append(LogEvent event) {
            if (recorded.contains(event.getLoggerName())) {
              lines.add(
                  event.getLevel()
                      + " "
                      + event.getMessage().getFormattedMessage()
                      + (event.getThrown() == null ? "" : " with its trace"));
            }
          }
        };
    appender.start();
    configuration.getRootLogger().addAppender(appender, Level.ALL, null);
    configuration.addLogger(name, new LoggerConfig(name, least, true));
    context.updateLoggers();
  }

  /** Returns the lines recorded so far. */
  public List<String> lines() {
    return List.copyOf(lines);
  }

  @Override
  public void close() {
    configuration.getRootLogger().removeAppender(appender.getName());
    configuration.removeLogger(name);
    context.updateLoggers();
    appender.stop();
  }
}
