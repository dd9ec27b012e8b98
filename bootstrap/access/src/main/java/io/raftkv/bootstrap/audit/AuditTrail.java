package io.raftkv.bootstrap.audit;

import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.port.auth.AuditLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.logging.log4j.core.config.Configurator;
import org.jspecify.annotations.Nullable;

/**
 * The audit log. Each event is a line of JSON: in a file, or if no file is set, in the server's log
 * from the logger {@value #LOGGER}. A line is written to the file before the caller continues, but
 * not synced.
 */
public final class AuditTrail implements AuditLog {
  /** The name of the logger whose lines are events. */
  public static final String LOGGER = "raftkv.audit";

  private static final Logger LOG = LogManager.getLogger(AuditTrail.class);

  private final Logger lines = LogManager.getLogger(LOGGER);
  private final Optional<Path> file;
  private final InstantSource clock;
  private final AtomicLong lost = new AtomicLong();
  private final AnonymousAuditLimit anonymousLimit;
  private volatile @Nullable AuditFile opened;

  /** Creates an audit log in the file, which {@link #open} opens, or in the server's log. */
  public AuditTrail(Optional<Path> file, InstantSource clock) {
    this.file = file;
    this.clock = clock;
    this.anonymousLimit = new AnonymousAuditLimit(clock);
  }

  /** Makes the server's log take events whatever its level. Call this once that log is set up. */
  public static void logAtEveryLevel() {
    Configurator.setLevel(LOGGER, Level.INFO);
  }

  /**
   * Opens the file, if one is set. Call this once.
   *
   * @throws IOException if the file cannot be written
   */
  public void open() throws IOException {
    open(AuditFile.BYTES_MAX);
  }

  void open(long bytesMax) throws IOException {
    if (file.isPresent()) {
      opened = new AuditFile(file.get(), bytesMax);
    }
  }

  /** Closes the file. Later events go to the server's log. */
  public void close() {
    AuditFile target = opened;
    opened = null;
    if (target != null) {
      target.close();
    }
  }

  /** Returns the file; empty if events go to the server's log. */
  public Optional<Path> file() {
    return file;
  }

  @Override
  public void record(AuditEvent event) {
    if (!anonymousLimit.admits(event)) {
      return;
    }
    long suppressed = anonymousLimit.takeSuppressed();
    if (suppressed > 0) {
      write(
          new AuditEvent(
              "",
              "",
              "",
              "",
              "authenticate",
              "",
              AuditEvent.Verdict.DENIED,
              suppressed + " more events of unknown callers before this one were not written"));
    }
    write(event);
  }

  private void write(AuditEvent event) {
    String line = AuditLine.of(clock.instant(), event);
    AuditFile target = opened;
    try {
      if (target == null) {
        lines.info(line);
      } else {
        // A full disk may have kept part of a line; this event needs a line of its own.
        target.write(lost.get() > 0 ? "\n" + line : line);
      }
    } catch (RuntimeException e) {
      lost(e);
      return;
    }
    long before = lost.getAndSet(0);
    if (before > 0) {
      LOG.warn("the audit log is written again; {} events are missing in it", before);
    }
  }

  /** Counts a lost event. Only the first in a row is logged, lest a full disk fill that log too. */
  private void lost(RuntimeException error) {
    if (lost.getAndIncrement() == 0) {
      LOG.error(
          "the audit log {} cannot be written, and events are missing in it until it can be; make"
              + " room on the disk, or repair it",
          file.map(Path::toString).orElse(LOGGER),
          error);
    }
  }
}
