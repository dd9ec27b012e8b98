package io.raftkv.client;

/** The known effect of a failed call. */
public enum Outcome {
  /** Nothing was changed, and nothing will be. Every failed read has this outcome. */
  NOT_DONE,
  /** The write may have been applied, or may be applied later: read before you write again. */
  UNKNOWN
}
