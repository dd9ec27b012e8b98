package io.raftkv.adapters.http.call;

import io.raftkv.domain.access.Action;
import org.jspecify.annotations.Nullable;

/** The rule that says who may call a method of a route. No method exists without a rule. */
public enum Rule {
  /** Open to everybody, without credentials. */
  PUBLIC(null),
  /** Open to nodes with the cluster's token, and to callers who may manage the cluster. */
  JOIN(Action.MANAGE_CLUSTER),
  READ_KEYS(Action.READ_KEYS),
  WRITE_KEYS(Action.WRITE_KEYS),
  READ_STATUS(Action.READ_STATUS),
  READ_METRICS(Action.READ_METRICS),
  OWN_ACCOUNT(Action.OWN_ACCOUNT),
  READ_LOAD(Action.READ_LOAD),
  MANAGE_ACCESS(Action.MANAGE_ACCESS),
  MANAGE_CLUSTER(Action.MANAGE_CLUSTER),
  COPY_STATE(Action.COPY_STATE),
  /** The rule {@link #COPY_STATE}, whose check needs no quorum with {@code consistency=stale}. */
  BACKUP(Action.COPY_STATE),
  READ_CHANGES(Action.READ_CHANGES),
  DEBUG(Action.DEBUG),
  COMPACT(Action.COMPACT),
  READ_SHARDS(Action.READ_SHARDS);

  private final @Nullable Action action;

  Rule(@Nullable Action action) {
    this.action = action;
  }

  /** Returns the action that the caller must be allowed to do, or null if all may call. */
  public @Nullable Action action() {
    return action;
  }
}
