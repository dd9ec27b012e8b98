package io.raftkv.domain;

/**
 * The oldest release that a node talks to. Nothing is written in a format below its format, and
 * nothing falls back for an older node. The data of every release still open.
 */
public final class OldestRelease {
  public static final String VERSION = "1.3.0";

  /** The newest {@link BatchFormat} of the release. Nodes know each other's release by it. */
  public static final int FORMAT = 12;

  /** The end of each message that refuses an older node. */
  public static final String ADVICE =
      "this version talks only to "
          + VERSION
          + " and later: upgrade all nodes to "
          + VERSION
          + " first, or stop all nodes and upgrade them together";

  private OldestRelease() {}

  /** Returns whether this release came after the one whose newest batch format is given. */
  public static boolean isAfter(int format) {
    return format < FORMAT;
  }
}
