package io.raftkv.adapters.storage.directory;

/** The use that a server or tool has for a data folder. */
public enum Purpose {
  SERVE_ALONE,
  SERVE_IN_CLUSTER,
  /** A member opens the snapshots of the first group or of a shard. */
  OPEN_REPLICA,
  /** {@code bin/etcd} keeps its data folder within this one. */
  NEST,
  RESTORE,
  CONVERT,
  /** A conversion is examined, completed or discarded. */
  CONTINUE_CONVERSION,
  MIGRATE,
  RECOVER,
  VERIFY_ALONE,
  VERIFY_MEMBER,
  DUMP
}
