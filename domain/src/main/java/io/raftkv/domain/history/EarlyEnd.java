package io.raftkv.domain.history;

/** The reason why history has ended before its age or its size required that. */
public enum EarlyEnd {
  /** An admin has asked for it, here or at the primary. */
  REQUEST,

  /** The periodic erasure has dropped what clients had compacted. */
  PERIODIC_ERASURE,
  /** The disk was short of room. */
  DISK,
  /** The revisions go on at a much higher number, which no earlier one leads to. */
  REVISION_JUMP,
  /** The state was loaded from a snapshot that lacks the history since the last compaction. */
  SNAPSHOT
}
