package io.raftkv.application.fairness;

/** A class of requests with a queue of its own. Renewals, probes and diagnosis wait in none. */
public enum WorkClass {
  /** Reads of a few keys. They go on while the disk is slow. */
  READ,

  /** Writes of named keys, of any size. They all share the log. */
  WRITE,

  /** Requests that scan or delete many keys. */
  BULK
}
