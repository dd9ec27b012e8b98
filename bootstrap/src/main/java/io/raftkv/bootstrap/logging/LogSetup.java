package io.raftkv.bootstrap.logging;

import io.raftkv.bootstrap.audit.AuditTrail;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.LogSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.logging.LogConfiguration.Outputs;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.jul.Log4jBridgeHandler;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of Log4j: JSON lines or text, to the console or to files. Each output has a
 * queue, so that no caller waits for it.
 */
public final class LogSetup {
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

  /** The same with the names under which the pipelines of etcd's operators find a line's parts. */
  private static final String ETCD_JSON =
      """
      {"ts":{"$resolver":"timestamp","pattern":{"format":"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'","timeZone":"UTC"}},\
      "caller":{"$resolver":"logger","field":"name"},\
      "msg":{"$resolver":"message","stringified":true},\
      """
          + JSON.substring(1);

  /** The time that the end of the process waits for the outputs. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private static volatile List<QueuedAppender> queues = List.of();

  private LogSetup() {}

  /** Logs to standard output, without a queue. Call this before anything is logged. */
  public static void apply(String level, String format) {
    var _ = apply(level, format.equals("json") ? JSON : null, new Outputs(List.of("stdout"), 0, 0));
  }

  /**
   * Applies the settings. Call this before anything is logged.
   *
   * @throws IOException if a file cannot be written
   */
  public static void apply(Configuration settings, boolean asEtcd) throws IOException {
    List<String> outputs =
        settings.value(LogSettings.OUTPUTS).stream()
            .flatMap(Optional::stream)
            .map(Path::toString)
            .distinct()
            .toList();
    for (String output : outputs) {
      if (!LogConfiguration.isConsole(output)) {
        new FileOutputStream(output, true).close(); // Log4j would go on without the file
      }
    }
    String json = asEtcd ? ETCD_JSON : JSON;
    LoggerContext context =
        apply(
            settings.value(Settings.LOG_LEVEL),
            settings.value(Settings.LOG_FORMAT).equals("json") ? json : null,
            new Outputs(
                outputs,
                settings.value(LogSettings.FILE_BYTES),
                settings.value(LogSettings.FILES_KEPT)));
    queues = outputs.stream().map(output -> queue(context, output)).toList();
  }

  private static QueuedAppender queue(LoggerContext context, String name) {
    Appender output = context.getConfiguration().getAppender(name);
    QueuedAppender queue = new QueuedAppender(name, output::append, System::nanoTime);
    queue.start();
    LoggerConfig root = context.getConfiguration().getRootLogger();
    root.removeAppender(name);
    root.addAppender(queue, null, null);
    return queue;
  }

  /** Returns the number of lines that outputs have lost: those of the audit log, or the others. */
  public static long dropped(boolean ofAudit) {
    return queues.stream().mapToLong(queue -> queue.dropped(ofAudit)).sum();
  }

  /** Returns the longest time for which an output has taken nothing although lines wait. */
  public static Duration blockedFor() {
    return queues.stream()
        .map(QueuedAppender::blockedFor)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Keeps Log4j from looking up this machine's name, which may be slow or print a stack trace. */
  public static void omitHostName(AbstractConfiguration configuration) {
    Map<String, String> properties =
        configuration.getComponent(AbstractConfiguration.CONTEXT_PROPERTIES);
    properties.put("hostName", "");
  }

  private static LoggerContext apply(String level, @Nullable String jsonTemplate, Outputs outputs) {
    var configuration = new LogConfiguration(Level.toLevel(level), jsonTemplate, outputs);
    omitHostName(configuration);
    // Not reconfigure(), which begins with Log4j's defaults and would keep their shutdown hook.
    LoggerContext context = Configurator.initialize(configuration);
    AuditTrail.logAtEveryLevel();
    // gRPC uses the JDK's logging. What libraries log there below a warning is about themselves.
    Log4jBridgeHandler.install(true, null, false);
    java.util.logging.Logger.getLogger("").setLevel(java.util.logging.Level.WARNING);
    return context;
  }

  /** Waits briefly until all queued lines are written, and returns whether they are. */
  public static boolean drain() {
    boolean isWritten = true;
    try {
      for (QueuedAppender queue : queues) {
        isWritten &= queue.drain(CLOSE_TIMEOUT);
      }
      return isWritten;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Writes all queued lines, unless an output is blocked. Nothing can be logged afterwards. */
  public static void close() {
    if (drain()) { // a blocked output could not be closed either
      LogManager.shutdown();
    }
  }

  /** Returns whether the logger is that of a library whose info lines are only about itself. */
  public static boolean isOfLibrary(String logger) {
    return LogConfiguration.LIBRARIES.stream().anyMatch(logger::startsWith);
  }

  /** Shortens the stack traces of Ratis, and drops its errors that mean nothing. */
  public static void filterRatis(AbstractConfiguration configuration) {
    LoggerConfig ratis = new LoggerConfig("org.apache.ratis", Level.ALL, true);
    ratis.addFilter(new LibraryLogFilter());
    configuration.addLogger(ratis.getName(), ratis);
  }
}
