package io.raftkv.bootstrap.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.LogLines;
import java.io.IOException;
import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LibraryLogFilterTest {
  private static final String LOGGER = "org.apache.ratis.server.leader.LogAppenderDaemon";

  private static Filter.Result filter(@Nullable Throwable thrown) {
    return filter(LOGGER, "the appender failed", thrown);
  }

  private static Filter.Result filter(String logger, String text, @Nullable Throwable thrown) {
    return new LibraryLogFilter()
        .filter(
            Log4jLogEvent.newBuilder()
                .setLoggerName(logger)
                .setLevel(Level.WARN)
                .setMessage(new SimpleMessage(text))
                .setThrown(thrown)
                .build());
  }

  @Test
  void messageToANodeThatIsNotReadyIsNoError() throws ReflectiveOperationException {
    Throwable notReady =
        Class.forName(LibraryLogFilter.NOT_READY)
            .asSubclass(Throwable.class)
            .getConstructor(String.class)
            .newInstance("current state is CLOSING");
    try (LogLines log = new LogLines(Level.INFO, LOGGER)) {
      assertEquals(Filter.Result.DENY, filter(notReady));
      assertEquals(Filter.Result.DENY, filter(new IOException(notReady)));
      assertEquals(List.of(), log.lines());
    }
  }

  @Test
  void aClientThatLeavesBeforeItsResponseCausesNoWarning() {
    String grpc = "io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler";
    try (LogLines log = new LogLines(Level.INFO, grpc)) {
      assertEquals(Filter.Result.DENY, filter(grpc, "Stream Error", new IOException("reset")));
      assertEquals(List.of(), log.lines());
    }
  }

  @Test
  void aTextOfSeveralLinesBecomesOne() {
    try (LogLines log = new LogLines(Level.INFO, LOGGER)) {
      assertEquals(Filter.Result.DENY, filter(LOGGER, "it is\r\n  slow", null));
      assertEquals(List.of("WARN it is slow"), log.lines());
    }
  }

  @Test
  void anExceptionIsOneLine() {
    try (LogLines log = new LogLines(Level.INFO, LOGGER)) {
      assertEquals(Filter.Result.NEUTRAL, filter(null));
      assertEquals(Filter.Result.DENY, filter(new IOException("the disk is broken")));
      assertEquals(1, log.lines().size());
      String line = log.lines().getFirst();
      assertTrue(
          line.startsWith(
              "WARN the appender failed: java.io.IOException: the disk is broken at io.raftkv."),
          line);
    }
  }
}
