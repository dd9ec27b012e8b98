package io.raftkv.operator;

import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.builder.api.ConfigurationBuilderFactory;

/** The operator's Log4j configuration, with the same fields as the server's log. */
final class Logs {
  private static final String TEXT = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %msg%n%xEx";
  private static final String JSON =
      """
      {"time":{"$resolver":"timestamp","pattern":{"format":"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'","timeZone":"UTC"}},\
      "level":{"$resolver":"level","field":"name"},\
      "logger":{"$resolver":"logger","field":"name"},\
      "message":{"$resolver":"message","stringified":true},\
      "exception":{"$resolver":"exception","field":"stackTrace","stackTrace":{"stringified":true}}}\
      """;

  enum Format {
    JSON,
    TEXT
  }

  /** The lowest levels that can be logged. */
  enum Threshold {
    DEBUG,
    INFO,
    WARN,
    ERROR
  }

  private Logs() {}

  static void apply(Threshold threshold, Format format) {
    var builder = ConfigurationBuilderFactory.newConfigurationBuilder();
    var layout =
        format == Format.JSON
            ? builder.newLayout("JsonTemplateLayout").addAttribute("eventTemplate", JSON)
            : builder.newLayout("PatternLayout").addAttribute("pattern", TEXT);
    Level libraries = threshold == Threshold.DEBUG ? Level.INFO : Level.ERROR;
    builder
        .setStatusLevel(Level.ERROR)
        .setShutdownHook("disable")
        .add(builder.newAppender("console", "Console").add(layout))
        .add(builder.newLogger("io.raftkv", Level.toLevel(threshold.name())))
        .add(builder.newRootLogger(libraries).add(builder.newAppenderRef("console")));
    var _ = Configurator.initialize(builder.build());
  }
}
