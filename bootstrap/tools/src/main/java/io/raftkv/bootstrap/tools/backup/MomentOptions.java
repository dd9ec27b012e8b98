package io.raftkv.bootstrap.tools.backup;

import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.application.archive.Replay;
import io.raftkv.application.archive.RestorePoints;
import io.raftkv.application.syntax.Revisions;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.time.LocalZone;
import io.raftkv.time.TimeText;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose a moment of a continuous backup. */
final class MomentOptions {
  private static final String LATEST = "latest";

  private final Instant started = Instant.now();

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description =
          "use the state of this moment, from the continuous backup: latest, " + TimeText.FORMS)
  private @Nullable String time;

  @Option(
      names = "--to-revision",
      paramLabel = "N",
      description =
          "use the state at this revision, from the continuous backup of a store without shards."
              + " Write etcd:N for a revision of etcd's API")
  private @Nullable String revision;

  /** Checks the options, and returns whether they choose a moment. */
  boolean isGiven() {
    if (time != null && revision != null) {
      throw new ToolException(ToolException.USAGE, "give either --to or --to-revision");
    }
    if (revision != null && Revisions.parse(revision) < 0) {
      throw new ToolException(
          ToolException.USAGE, "--to-revision must not be negative, and is a number or etcd:N");
    }
    if (time != null && !time.equals(LATEST)) {
      var _ = parse(time);
    }
    return time != null || revision != null;
  }

  /** Returns the way to the chosen moment. */
  Replay find(RestorePoints points, ToolContext tools) {
    try {
      if (revision != null) {
        long own = Revisions.parse(revision);
        tools.say("Note", bothCounts(revision, own));
        return points.toRevision(own);
      }
      if (time == null || time.equals(LATEST)) {
        return points.toLatest();
      }
      Instant moment = parse(time);
      if (TimeText.parseAbsolute(time).isEmpty()) {
        tools.say(
            "Note",
            "--to " + time + " is " + moment + "; give that time to get the same state again");
      }
      return points.toTime(moment.toEpochMilli());
    } catch (IOException e) {
      throw new ToolException(
          ToolException.FAILED,
          IoErrors.describe(e) + "; restore --dry-run lists the times that can be reached");
    }
  }

  private static String bothCounts(String given, long own) {
    return "RaftKV's revision %s is revision %s in etcd's API".formatted(own, own + 1)
        + (given.startsWith(Revisions.ETCD)
            ? ""
            : ". If your number is from etcd's API, give --to-revision etcd:" + own);
  }

  private Instant parse(String text) {
    try {
      return TimeText.parse(text, started, LocalZone.current())
          .orElseThrow(
              () ->
                  new ToolException(
                      ToolException.USAGE,
                      "--to must be latest, " + TimeText.FORMS + "; not " + text));
    } catch (LocalZone.ClockChangeException e) {
      throw new ToolException(ToolException.USAGE, String.valueOf(e.getMessage()));
    }
  }
}
