package io.raftkv.application.problem;

import io.raftkv.application.api.watch.WatchSignal;
import java.util.Map;

/** The problems of watches over several shards. */
public final class WatchProblems {
  private static final Map<String, String> NO_REVISIONS =
      Map.of("resume_revision", "0", "oldest_revision", "0");

  private WatchProblems() {}

  static Problem compactedOverShards() {
    return new Problem(
        Problem.Kind.COMPACTED,
        "compacted",
        "the keys are or were in several shards, so a watch can continue only with a resume token,"
            + " and only while the shards have the changes after it; begin a watch that sends"
            + " the current keys first",
        NO_REVISIONS);
  }

  /** Returns the problem of a client that counts on one order of the revisions of all shards. */
  public static Problem revisionsGoBack() {
    return new Problem(
        Problem.Kind.COMPACTED,
        "compacted",
        "the keys are in several shards, whose revisions have no common order; upgrade the client,"
            + " or set across_shards and resume with resume_token",
        NO_REVISIONS);
  }

  /** Returns what a watch within one shard has lost. */
  static String lossText(WatchSignal.Compacted ended) {
    if (ended.resumeRevision() == 0) {
      return "the keys as they were at the start can no longer be read; begin the watch again";
    }
    String loss =
        ended.resumeRevision() > ended.oldestRevision()
            ? "the store has not reached revision "
                + (ended.resumeRevision() - 1)
                + ", so it may have been set up anew"
            : "the changes of revisions "
                + ended.resumeRevision()
                + " to "
                + (ended.oldestRevision() - 1)
                + " are gone";
    return loss + "; read the keys again, and watch from there";
  }
}
