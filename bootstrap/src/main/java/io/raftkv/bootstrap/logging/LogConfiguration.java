package io.raftkv.bootstrap.logging;

import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Layout;
import org.apache.logging.log4j.core.appender.ConsoleAppender;
import org.apache.logging.log4j.core.appender.FileAppender;
import org.apache.logging.log4j.core.appender.RollingFileAppender;
import org.apache.logging.log4j.core.appender.rolling.DefaultRolloverStrategy;
import org.apache.logging.log4j.core.appender.rolling.SizeBasedTriggeringPolicy;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.layout.PatternLayout;
import org.apache.logging.log4j.layout.template.json.JsonTemplateLayout;
import org.jspecify.annotations.Nullable;

/**
 * The loggers and outputs of the server. It calls the builders of Log4j's plugins itself. Log4j's
 * {@code ConfigurationBuilder} would find them by their annotations, which slows the start.
 */
final class LogConfiguration extends AbstractConfiguration {
  // Lines about requests have the request's id in their text; trace and span are there if the
  // client sent them.
  private static final String TEXT =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{1}: %msg"
          + "%notEmpty{ trace_id=%X{trace_id} span_id=%X{span_id}}%n%xEx";

  private static final Map<String, ConsoleAppender.Target> CONSOLES =
      Map.of(
          "stdout", ConsoleAppender.Target.SYSTEM_OUT, "stderr", ConsoleAppender.Target.SYSTEM_ERR);

  /** The libraries that log at info about themselves only. */
  static final List<String> LIBRARIES =
      List.of(
          "org.xnio", "org.jboss", "io.undertow", "io.grpc", "org.apache.ratis", "software.amazon");

  private final Level level;
  private final @Nullable String jsonTemplate;
  private final Outputs outputs;

  /**
   * The consoles and files that get the lines.
   *
   * @param fileBytes the size at which a file is replaced; 0 for none
   * @param filesKept the number of replaced files that stay; 0 for all
   */
  record Outputs(List<String> names, long fileBytes, long filesKept) {}

  /** Creates a configuration for JSON lines, or for text if there is no template. */
  LogConfiguration(Level level, @Nullable String jsonTemplate, Outputs outputs) {
    super(null, ConfigurationSource.NULL_SOURCE);
    this.level = level;
    this.jsonTemplate = jsonTemplate;
    this.outputs = outputs;
    isShutdownHookEnabled = false; // the server shuts the log down, after its own last lines
  }

  static boolean isConsole(String output) {
    return CONSOLES.containsKey(output);
  }

  @Override
  protected void doConfigure() {
    LoggerConfig root = getRootLogger();
    root.setLevel(level);
    for (String output : outputs.names()) {
      Appender appender = appender(output);
      addAppender(appender);
      root.addAppender(appender, null, null);
    }
    LIBRARIES.forEach(name -> addLogger(name, new LoggerConfig(name, Level.WARN, true)));
    if (!level.isLessSpecificThan(Level.DEBUG)) {
      getLoggerConfig("org.apache.ratis").addFilter(new LibraryLogFilter());
      getLoggerConfig("io.grpc").addFilter(new LibraryLogFilter());
    }
  }

  private Appender appender(String output) {
    if (isConsole(output)) {
      return ConsoleAppender.newBuilder()
          .setTarget(CONSOLES.get(output))
          .setName(output)
          .setLayout(layout())
          .setConfiguration(this)
          .build();
    }
    if (outputs.fileBytes() == 0) {
      return FileAppender.newBuilder()
          .setFileName(output)
          .setName(output)
          .setLayout(layout())
          .setConfiguration(this)
          .build();
    }
    var rollover = DefaultRolloverStrategy.newBuilder().setConfig(this);
    rollover =
        outputs.filesKept() == 0
            ? rollover.setFileIndex("nomax")
            : rollover.setMax(Long.toString(outputs.filesKept()));
    return RollingFileAppender.newBuilder()
        .setFileName(output)
        .setFilePattern(output + ".%i")
        .setPolicy(SizeBasedTriggeringPolicy.createPolicy(Long.toString(outputs.fileBytes())))
        .setStrategy(rollover.build())
        .setName(output)
        .setLayout(layout())
        .setConfiguration(this)
        .build();
  }

  private Layout<?> layout() {
    return jsonTemplate == null
        ? PatternLayout.newBuilder().setConfiguration(this).setPattern(TEXT).build()
        : JsonTemplateLayout.newBuilder()
            .setConfiguration(this)
            .setEventTemplate(jsonTemplate)
            .build();
  }
}
