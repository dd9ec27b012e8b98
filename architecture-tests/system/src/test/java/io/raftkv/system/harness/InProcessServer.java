package io.raftkv.system.harness;

import io.raftkv.bootstrap.inprocess.InProcessNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.FileAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.layout.PatternLayout;

/**
 * A server in the JVM of the tests. It replaces a {@link ServerProcess} where a test needs no
 * signal, exit code or output of the server.
 */
public final class InProcessServer implements AutoCloseable {
  /** The log of all servers in this JVM. */
  public static final Path LOG = Path.of("target", "in-process-servers.log").toAbsolutePath();

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  static {
    FileAppender file =
        FileAppender.newBuilder()
            .setName("in-process-servers")
            .setFileName(LOG.toString())
            .setAppend(false)
            .setLayout(PatternLayout.newBuilder().setPattern("%d %-5p [%t] %c{1}: %m%n").build())
            .build();
    file.start();
    LoggerConfig logger = new LoggerConfig("io.raftkv", Level.INFO, false);
    logger.addAppender(file, null, null);
    LoggerContext context = (LoggerContext) LogManager.getContext(false);
    context.getConfiguration().addLogger(logger.getName(), logger);
    context.updateLoggers();
  }

  private final InProcessNode node;

  private InProcessServer(InProcessNode node) {
    this.node = node;
  }

  /** Starts a node with only these flags, which writes to {@link #LOG}. */
  public static InProcessNode node(List<String> flags) {
    return InProcessNode.start(flags);
  }

  /**
   * Starts a server on free loopback ports, unless the flags name others. A node of a cluster may
   * still lack a leader.
   */
  public static InProcessServer start(Path folder, String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    for (String address : List.of("--server.http-addr=", "--server.grpc-addr=")) {
      if (all.stream().noneMatch(flag -> flag.startsWith(address))) {
        all.add(address + "127.0.0.1:0");
      }
    }
    all.add("--storage.data-dir=" + folder);
    return new InProcessServer(node(all));
  }

  /** Waits until the server is ready, and returns its HTTP address. */
  public URI awaitReady() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (String why = node.notReady(); why != null; why = node.notReady()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(node.id() + " is not ready: " + why + "; see " + LOG);
      }
      LockSupport.parkNanos(10_000_000);
    }
    return node.httpUri();
  }

  public boolean leads() {
    return node.id().equals(node.leaderId());
  }

  public URI etcdUri() {
    return node.etcdUri().orElseThrow();
  }

  public String grpcAddress() {
    return node.grpcAddress().orElseThrow();
  }

  /** Stops the server as SIGTERM does. */
  public void stop() {
    node.stop();
  }

  /** Ends the server at once, but closes its files. */
  @Override
  public void close() {
    node.close();
  }

  /** Returns a wait for the text in the lines that {@link #LOG} gets from now on. */
  public static Runnable expectLog(String text) throws IOException {
    int known = Files.readString(LOG).length();
    return () ->
        Await.until(
            Duration.ofSeconds(30), text, () -> Files.readString(LOG).indexOf(text, known) >= 0);
  }
}
