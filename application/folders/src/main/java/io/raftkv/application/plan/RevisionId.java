package io.raftkv.application.plan;

/** The name of one revision among those of all groups: {@code 4712}, or {@code 3:4712}. */
public record RevisionId(long group, long revision) {
  /** Returns the text, which names the first group only in a store with shards. */
  public String text(boolean hasShards) {
    return (hasShards || group != 0 ? group + ":" : "") + revision;
  }
}
