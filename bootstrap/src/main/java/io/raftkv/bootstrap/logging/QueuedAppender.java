package io.raftkv.bootstrap.logging;

import io.raftkv.bootstrap.audit.AuditTrail;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;

/**
 * A queue in front of one output of the log, so that no caller waits for that output. A full queue
 * drops lines and counts them. Log4j's own queue is bounded by the number of lines, not by their
 * size, and counts none. Thread-safe.
 */
final class QueuedAppender extends AbstractAppender {
  /** The size of the queue for ordinary lines. */
  static final long BYTES_MAX = 1 << 20;

  /** The size up to which lines of the audit log are still queued. */
  static final long AUDIT_BYTES_MAX = 4 << 20;

  private static final int LINE_BYTES = 256;
  private static final int EXCEPTION_BYTES = 4 << 10;

  private final Consumer<LogEvent> output;
  private final LongSupplier nanoTime;
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong droppedOfAudit = new AtomicLong();
  private final Deque<Line> lines = new ArrayDeque<>(); // with the one being written; its own lock
  private long bytes; // guarded by lines
  private long movedNanos; // guarded by lines
  private long missing; // since the last queued line; guarded by lines

  private record Line(LogEvent event, long bytes) {}

  QueuedAppender(String name, Consumer<LogEvent> output, LongSupplier nanoTime) {
    super(name, null, null, true, Property.EMPTY_ARRAY);
    this.output = output;
    this.nanoTime = nanoTime;
  }

  @Override
  public void start() {
    super.start();
    var _ = Thread.ofPlatform().name("raftkv-log").daemon().start(this::writeAll);
  }

  @Override
  public void append(LogEvent event) {
    // The arguments may change, and the name of the thread is looked up late.
    String text = event.getMessage().getFormattedMessage();
    LogEvent copy =
        new Log4jLogEvent.Builder(event)
            .setMessage(new SimpleMessage(text))
            .setThreadName(event.getThreadName())
            .build();
    long size = LINE_BYTES + 2L * text.length() + (event.getThrown() == null ? 0 : EXCEPTION_BYTES);
    boolean isAudit = AuditTrail.LOGGER.equals(event.getLoggerName());
    synchronized (lines) {
      if (!lines.isEmpty() && bytes + size > (isAudit ? AUDIT_BYTES_MAX : BYTES_MAX)) {
        missing++;
        (isAudit ? droppedOfAudit : dropped).incrementAndGet();
        return;
      }
      noteGap();
      add(new Line(copy, size));
    }
  }

  /** Queues a line in the place of the dropped ones, if there are any. The caller has the lock. */
  private void noteGap() {
    if (missing > 0) {
      String text = missing + " lines are missing here, because " + getName() + " took none";
      missing = 0;
      add(
          new Line(
              Log4jLogEvent.newBuilder()
                  .setLoggerName(QueuedAppender.class.getName())
                  .setLevel(Level.WARN)
                  .setMessage(new SimpleMessage(text))
                  .build(),
              LINE_BYTES));
    }
  }

  private void add(Line line) {
    if (lines.isEmpty()) {
      movedNanos = nanoTime.getAsLong();
      lines.notifyAll();
    }
    lines.add(line);
    bytes += line.bytes();
  }

  private void writeAll() {
    try {
      while (true) {
        Line line;
        synchronized (lines) {
          while (lines.isEmpty()) {
            lines.wait();
          }
          line = lines.element();
        }
        write(line.event());
        synchronized (lines) {
          bytes -= lines.remove().bytes();
          movedNanos = nanoTime.getAsLong();
          if (lines.isEmpty()) {
            noteGap();
            lines.notifyAll();
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // nobody in this program interrupts the thread
    }
  }

  private void write(LogEvent event) {
    try {
      output.accept(event);
    } catch (RuntimeException _) { // such as a full disk, which no other log could be told of
      (AuditTrail.LOGGER.equals(event.getLoggerName()) ? droppedOfAudit : dropped)
          .incrementAndGet();
    }
  }

  /** Returns the number of lines that were dropped: those of the audit log, or the others. */
  long dropped(boolean ofAudit) {
    return (ofAudit ? droppedOfAudit : dropped).get();
  }

  /** Returns for how long the output has taken nothing although lines wait. */
  Duration blockedFor() {
    synchronized (lines) {
      return lines.isEmpty() ? Duration.ZERO : Duration.ofNanos(nanoTime.getAsLong() - movedNanos);
    }
  }

  /**
   * Waits until all lines are written, but no longer than the timeout. Returns whether they are.
   */
  boolean drain(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    synchronized (lines) {
      while (!lines.isEmpty() && end - System.nanoTime() > 0) {
        lines.wait(Duration.ofNanos(end - System.nanoTime()).toMillis() + 1);
      }
      return lines.isEmpty();
    }
  }
}
