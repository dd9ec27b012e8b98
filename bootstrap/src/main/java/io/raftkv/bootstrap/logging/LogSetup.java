package io.raftkv.bootstrap.logging;

import io.raftkv.bootstrap.audit.AuditTrail;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.ConsoleAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.builder.api.ConfigurationBuilder;
import org.apache.logging.log4j.core.config.builder.api.ConfigurationBuilderFactory;
import org.apache.logging.log4j.core.config.builder.api.LayoutComponentBuilder;
import org.apache.logging.log4j.core.config.builder.impl.BuiltConfiguration;

/** The configuration of Log4j: one console appender, with JSON lines or text. */
public final class LogSetup {
  // Lines about requests have the request's id in their text; trace and span are there if the
  // client sent them.
  private static final String TEXT =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{1}: %msg"
          + "%notEmpty{ trace_id=%X{trace_id} span_id=%X{span_id}}%n%xEx";

  // The field names are those that log collectors expect; a stack trace is one field.
  private static final String JSON =
      """
      {"time":{"$resolver":"timestamp","pattern":{"format":"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'","timeZone":"UTC"}},\
      "level":{"$resolver":"level","field":"name"},\
      "logger":{"$resolver":"logger","field":"name"},\
      "thread":{"$resolver":"thread","field":"name"},\
      "message":{"$resolver":"message","stringified":true},\
      "request_id":{"$resolver":"mdc","key":"request_id"},\
      "trace_id":{"$resolver":"mdc","key":"trace_id"},\
      "span_id":{"$resolver":"mdc","key":"span_id"},\
      "exception":{"$resolver":"exception","field":"stackTrace","stackTrace":{"stringified":true}}}\
      """;

  private LogSetup() {}

  /** Applies the level and the format. Call this before anything is logged. */
  public static void apply(String level, String format) {
    boolean detailed = Level.toLevel(level).isLessSpecificThan(Level.DEBUG);
    ConfigurationBuilder<BuiltConfiguration> builder =
        ConfigurationBuilderFactory.newConfigurationBuilder();
    LayoutComponentBuilder layout =
        format.equals("json")
            ? builder.newLayout("JsonTemplateLayout").addAttribute("eventTemplate", JSON)
            : builder.newLayout("PatternLayout").addAttribute("pattern", TEXT);
    builder
        .setStatusLevel(Level.ERROR)
        .setShutdownHook("disable") // the server shuts the log down, after its own last lines
        .add(
            builder
                .newAppender("console", "Console")
                .addAttribute("target", ConsoleAppender.Target.SYSTEM_OUT)
                .add(layout))
        // Libraries log at info about themselves only.
        .add(builder.newLogger("org.xnio", Level.WARN))
        .add(builder.newLogger("org.jboss", Level.WARN))
        .add(builder.newLogger("io.undertow", Level.WARN))
        .add(builder.newLogger("org.apache.ratis", Level.WARN))
        // It repeats every five seconds that a node does not answer. StatusGossip says it once.
        .add(builder.newLogger("org.apache.ratis.grpc", detailed ? Level.WARN : Level.ERROR))
        .add(builder.newLogger("software.amazon", Level.WARN))
        .add(builder.newRootLogger(Level.toLevel(level)).add(builder.newAppenderRef("console")));
    // Not reconfigure(), which begins with Log4j's defaults and would keep their shutdown hook.
    LoggerContext context = Configurator.initialize(builder.build());
    if (!detailed) {
      context
          .getConfiguration()
          .getLoggerConfig("org.apache.ratis")
          .addFilter(new RatisLogFilter());
    }
    AuditTrail.logAtEveryLevel();
    JulBridge.install(); // both copies of gRPC, ours and that of Ratis, use the JDK's logging
  }

  /** Writes all buffered lines. Nothing can be logged afterwards. */
  public static void close() {
    LogManager.shutdown();
  }
}
