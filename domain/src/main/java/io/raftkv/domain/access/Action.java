package io.raftkv.domain.access;

/** A kind of action that callers of the APIs perform, and the least role that may perform it. */
public enum Action {
  /** Read keys: their values, versions and times to live, and lists of keys. */
  READ_KEYS(Role.READ),
  /** Change keys. */
  WRITE_KEYS(Role.WRITE),
  /** Read counts and sizes, and the state of the cluster's members. */
  READ_STATUS(Role.READ),
  /** Read metrics, unless the metrics are public. */
  READ_METRICS(Role.READ),
  /** Use the caller's own account: its user, password and API keys. */
  OWN_ACCOUNT(Role.READ),
  /** See which clients and keys cause the load, as the console does every two seconds. */
  READ_LOAD(Role.ADMIN),
  /** Manage other users and their API keys. */
  MANAGE_ACCESS(Role.ADMIN),
  /** Change the members and the leader of the cluster. */
  MANAGE_CLUSTER(Role.ADMIN),
  /** Copy the whole state, as a snapshot or a backup. */
  COPY_STATE(Role.ADMIN),
  /** Read the change log, as a standby cluster does many times a second. */
  READ_CHANGES(Role.ADMIN),
  /** Download the archive for a bug report. */
  DEBUG(Role.ADMIN),
  /** Drop the history before a revision. */
  COMPACT(Role.ADMIN),
  /** List the shards, whose bounds may be keys. */
  READ_SHARDS(Role.READ);

  private final Role least;

  Action(Role least) {
    this.least = least;
  }

  public Role least() {
    return least;
  }

  /** Returns whether a quorum must confirm that the caller still has the right. */
  public boolean needsQuorum() {
    return least == Role.ADMIN && !isDiagnosis();
  }

  /** Returns whether the action shows the condition of the whole cluster, also without a quorum. */
  public boolean isDiagnosis() {
    return this == READ_LOAD || this == DEBUG;
  }

  /** Returns whether the action shows more than status, although it waits for no quorum. */
  public boolean disclosesLocalState() {
    return isDiagnosis() || this == READ_SHARDS;
  }

  /** Returns whether the audit log records each such action that is allowed. */
  public boolean isAudited() {
    return least == Role.ADMIN && this != READ_CHANGES && this != READ_LOAD;
  }
}
