package io.raftkv.client.cli.migrate;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.StopSignals;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes of a store to the target of a {@link Mirror}, in their order, until the user
 * ends it.
 */
public final class MirrorTail {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final LiveSource from;
  private final String prefix;
  private final CopyWriter writer;
  private final StopSignals signals;
  private final StepProgress progress;
  private ChangeStream stream;
  private long next;
  private long end;
  private long changes;

  /**
   * Begins to follow the keys with a prefix.
   *
   * @param copied the last revision that is copied already
   */
  public MirrorTail(
      LiveSource from,
      String prefix,
      CopyWriter writer,
      StopSignals signals,
      StepProgress progress,
      long copied) {
    this.from = from;
    this.prefix = prefix;
    this.writer = writer;
    this.signals = signals;
    this.progress = progress;
    this.next = copied + 1;
    this.stream = from.follow(prefix, next, signals::add);
  }

  /**
   * Applies changes until a signal arrives, and then the changes that were made until then. Returns
   * the last revision that was applied.
   */
  public long run() {
    try {
      while (end == 0 || next <= end) {
        take(signals.poll(writer.isEmpty() ? POLL_TIMEOUT : Duration.ZERO));
      }
      writer.send();
      return next - 1;
    } finally {
      stream.close();
    }
  }

  /** Returns the number of applied changes. */
  public long changes() {
    return changes;
  }

  private void take(@Nullable Object event) {
    switch (event) {
      case null -> {
        writer.send();
        if (end == 0) {
          writer.restoreLost(from, prefix, 0);
        } else {
          stream.requestProgress(); // again, because a busy store does not answer
        }
      }
      case StopSignals.Signal _ -> beginEnd();
      case ChangeStream.Message old when !old.stream().equals(stream) -> {
        // a closed stream still reports its end
      }
      case ChangeStream.Changes read -> {
        read.keys().forEach(writer::add);
        changes += read.keys().size();
        progress.setDone(changes);
        next = Math.max(next, read.next());
        stream.takeNext();
      }
      case ChangeStream.Ended(ChangeStream _, CliException why) -> {
        writer.send(); // the source may never come back
        reconnect(why);
      }
      default -> throw new IllegalStateException("an unknown event: " + event.getClass());
    }
  }

  private void beginEnd() {
    if (end > 0) {
      throw new CliException(CliException.REFUSED, "interrupted before the comparison");
    }
    end = from.revision(prefix);
  }

  /** Follows again after the last change, as soon as the source is back. */
  private void reconnect(CliException lost) {
    if (lost.exitCode() != CliException.UNREACHABLE) {
      throw lost;
    }
    stream.close();
    progress.say("Waiting for " + from.name() + ": " + lost.text());
    while (!signals.await(PAUSE)) {
      try {
        stream = from.follow(prefix, next, signals::add);
        progress.say("Connected to " + from.name() + " again");
        return;
      } catch (CliException still) {
        if (still.exitCode() != CliException.UNREACHABLE) {
          throw still;
        }
      }
    }
    throw new CliException(
        lost.exitCode(),
        from.name()
            + " is not back yet; its changes up to revision "
            + (next - 1)
            + " are copied, but nothing was compared");
  }
}
