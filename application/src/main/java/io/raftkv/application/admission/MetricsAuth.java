package io.raftkv.application.admission;

/** Says when the metrics need credentials, on a node that checks any. */
public enum MetricsAuth {
  ALWAYS,

  /** While some user has a root, because the totals show one tenant what the others do. */
  WITH_TENANTS,

  NEVER
}
