package io.raftkv.application.group;

import io.raftkv.application.log.CommitOptions;
import io.raftkv.domain.mvcc.Retention;

/**
 * The limits of a group on this node.
 *
 * @param quotaBytes the memory that the keys may use
 */
public record GroupOptions(Retention retention, CommitOptions commit, long quotaBytes) {}
