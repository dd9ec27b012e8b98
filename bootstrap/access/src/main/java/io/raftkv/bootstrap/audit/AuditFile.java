package io.raftkv.bootstrap.audit;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.appender.RollingFileAppender;
import org.apache.logging.log4j.core.appender.rolling.DefaultRolloverStrategy;
import org.apache.logging.log4j.core.appender.rolling.SizeBasedTriggeringPolicy;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.NullConfiguration;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.core.layout.PatternLayout;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;

/**
 * The file of the audit log. Its appender is no part of Log4j's configuration, which several nodes
 * and another program may share. Thread-safe.
 */
final class AuditFile {
  /** The largest size of a file, in bytes. */
  static final long BYTES_MAX = 100L << 20;

  private static final int FILES_MAX = 10;
  private static final String PERMISSIONS = "rw-------";

  private final RollingFileAppender appender;

  /**
   * Opens the file.
   *
   * @param bytesMax the size at which the file is rolled over, in bytes
   * @throws IOException if the file cannot be written
   */
  AuditFile(Path file, long bytesMax) throws IOException {
    appender = appender(new NullConfiguration(), file, bytesMax);
  }

  /** Appends a line. Throws an unchecked exception if the disk refuses it. */
  void write(String line) {
    appender.append(
        Log4jLogEvent.newBuilder()
            .setLevel(Level.INFO)
            .setMessage(new SimpleMessage(line))
            .build());
  }

  void close() {
    appender.stop();
  }

  private static RollingFileAppender appender(Configuration configuration, Path file, long bytesMax)
      throws IOException {
    create(file);
    @Nullable RollingFileAppender appender =
        RollingFileAppender.newBuilder()
            .setName(AuditTrail.LOGGER)
            .setConfiguration(configuration)
            .setFileName(file.toString())
            .setFilePattern(file + ".%i")
            .setFilePermissions(isPosix() ? PERMISSIONS : null)
            .setPolicy(SizeBasedTriggeringPolicy.createPolicy(Long.toString(bytesMax)))
            .setStrategy(
                DefaultRolloverStrategy.newBuilder()
                    .setConfig(configuration)
                    .setFileIndex("min") // .1 is the newest
                    .setMax(Integer.toString(FILES_MAX))
                    .build())
            .setLayout(
                PatternLayout.newBuilder()
                    .setConfiguration(configuration)
                    .setPattern("%m%n")
                    .build())
            .setBufferedIo(false) // a recorded event survives the end of the process
            .setIgnoreExceptions(false) // the caller reports them
            .build();
    if (appender == null) {
      throw new IOException("it cannot be opened; the log lines above say why");
    }
    appender.start();
    return appender;
  }

  /**
   * Creates the file, which only its owner can read from the first moment on. If the file exists,
   * checks that it can be written.
   */
  private static void create(Path file) throws IOException {
    Set<PosixFilePermission> owner = PosixFilePermissions.fromString(PERMISSIONS);
    FileAttribute<?>[] attributes =
        isPosix()
            ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(owner)}
            : new FileAttribute<?>[0];
    try {
      Files.createFile(file, attributes);
    } catch (FileAlreadyExistsException _) {
      if (!Files.isRegularFile(file)) {
        throw new IOException("it is not a regular file");
      }
      Files.newOutputStream(file, StandardOpenOption.APPEND).close();
      if (isPosix()) {
        Files.setPosixFilePermissions(file, owner);
      }
    }
  }

  private static boolean isPosix() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  }
}
