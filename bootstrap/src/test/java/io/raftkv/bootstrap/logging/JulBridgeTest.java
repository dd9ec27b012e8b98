package io.raftkv.bootstrap.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.LogLines;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Logger;
import org.apache.logging.log4j.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it changes the logging of the whole JVM")
final class JulBridgeTest {
  private static final Logger ROOT = Logger.getLogger("");
  private static final Logger LIBRARY = Logger.getLogger("io.library.Part");

  private final List<Handler> before = List.of(ROOT.getHandlers());
  private final java.util.logging.Level level = ROOT.getLevel();

  @BeforeEach
  void install() {
    JulBridge.install();
  }

  @AfterEach
  void restore() {
    Arrays.stream(ROOT.getHandlers()).forEach(ROOT::removeHandler);
    before.forEach(ROOT::addHandler);
    ROOT.setLevel(level);
  }

  @Test
  void aRecordBecomesOneLineOfTheServersLog() {
    try (LogLines serverLog = new LogLines(Level.INFO, LIBRARY.getName())) {
      LIBRARY.log(java.util.logging.Level.WARNING, "{0} is\nslow", "it");
      LIBRARY.info("about itself");
      LIBRARY.log(
          java.util.logging.Level.SEVERE,
          "a task failed",
          new IllegalStateException("outside", new IllegalArgumentException("inside")));
      List<String> lines = serverLog.lines();
      assertEquals(2, lines.size(), lines.toString());
      assertEquals("WARN it is slow", lines.getFirst());
      String error = lines.getLast();
      assertTrue(
          error.startsWith(
              "ERROR a task failed: java.lang.IllegalStateException: outside,"
                  + " caused by java.lang.IllegalArgumentException: inside at "),
          error);
      assertEquals(1, error.lines().count(), error);
      assertTrue(error.contains("JulBridgeTest.java:"), error);
    }
  }

  @Test
  void aClientThatLeavesBeforeItsResponseCausesNoWarning() {
    Logger grpc = Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");
    try (LogLines serverLog = new LogLines(Level.INFO, grpc.getName())) {
      grpc.warning("Stream Error");
      assertEquals(List.of(), serverLog.lines());
    }
  }

  @Test
  void anExceptionHasItsStackTraceAtLevelDebug() {
    try (LogLines serverLog = new LogLines(Level.DEBUG, LIBRARY.getName())) {
      LIBRARY.log(java.util.logging.Level.SEVERE, "it failed", new IllegalStateException("x"));
      assertEquals(List.of("ERROR it failed with its trace"), serverLog.lines());
    }
  }
}
