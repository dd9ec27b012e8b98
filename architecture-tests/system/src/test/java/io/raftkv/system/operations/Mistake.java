package io.raftkv.system.operations;

/** An operator's mistake or mishap during a {@link Step}. */
enum Mistake {
  NONE,
  /** The tool or the node is killed halfway, and the step is run again. */
  KILL,
  /** The step is run again after its success. */
  REPEAT,
  /** The step uses a folder with earlier data. */
  OLD_FOLDER,
  /** A file of the folder or of the backup is missing or short. */
  HALF_COPY,
  /** A node or a tool lacks a setting. */
  MISSING_SETTING,
  /** An empty folder stands in for the backups' target, as if that were not mounted. */
  HIDDEN_TARGET,
  /** A node that the step has left behind starts again. */
  OLD_NODE
}
