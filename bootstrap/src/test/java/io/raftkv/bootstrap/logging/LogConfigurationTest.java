package io.raftkv.bootstrap.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.bootstrap.logging.LogConfiguration.Outputs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogConfigurationTest {
  private static final String MESSAGE = "{\"$resolver\":\"message\",\"stringified\":true}";

  @TempDir Path folder;

  private Path file() {
    return folder.resolve("server.log");
  }

  private Outputs outputs(long fileBytes, long filesKept) {
    return new Outputs(List.of(file().toString()), fileBytes, filesKept);
  }

  private static void log(LogConfiguration configuration, Consumer<LoggerContext> lines) {
    LogSetup.omitHostName(configuration);
    try (LoggerContext context = new LoggerContext("test")) {
      context.start(configuration);
      assertFalse(configuration.isShutdownHookEnabled());
      lines.accept(context);
    }
  }

  @Test
  void textIsAddedToTheFile() throws IOException {
    Files.writeString(file(), "earlier\n");
    log(
        new LogConfiguration(Level.INFO, null, outputs(0, 0)),
        context -> context.getLogger("io.raftkv.Node").info("${env:PATH} %n"));
    assertEquals(
        List.of("earlier", "INFO  Node: ${env:PATH} %n"),
        Files.readAllLines(file()).stream().map(line -> line.replaceFirst("^\\S+ ", "")).toList());
  }

  @ParameterizedTest
  @CsvSource({"warn, b", "info, b d", "debug, b d e"})
  void librariesLogOnlyWarnings(String level, String expected) throws IOException {
    log(
        new LogConfiguration(Level.toLevel(level), "{\"m\":" + MESSAGE + "}", outputs(0, 0)),
        context -> {
          context.getLogger("org.apache.ratis.server").info("a");
          context.getLogger("org.apache.ratis.server").warn("b");
          context.getLogger("io.grpc.Context").info("c");
          context.getLogger("io.raftkv").info("d");
          context.getLogger("io.raftkv").debug("e");
        });
    assertEquals(
        Stream.of(expected.split(" ")).map(text -> "{\"m\":\"" + text + "\"}").toList(),
        Files.readAllLines(file()));
  }

  @ParameterizedTest
  @CsvSource({"2, 3", "0, 10"})
  void fullFilesAreReplaced(long kept, long expected) throws IOException {
    log(
        new LogConfiguration(Level.INFO, null, outputs(100, kept)),
        context -> {
          for (int line = 0; line < 10; line++) {
            context.getLogger("io.raftkv").info("x".repeat(100));
          }
        });
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(expected, files.count());
    }
  }
}
