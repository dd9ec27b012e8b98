package io.raftkv.application.admission;

/** Says when the metrics need credentials, on a node that checks any. */
public enum MetricsAuth {
  ALWAYS,

  /** Credentials are needed while some user has a root: the totals show what other tenants do. */
  WITH_TENANTS,

  NEVER
}
