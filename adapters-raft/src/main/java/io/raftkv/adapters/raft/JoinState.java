package io.raftkv.adapters.raft;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Knows how this node gets into its cluster while it has no data. Safe for any thread. */
final class JoinState {
  private final StartMode configured;
  private volatile StartMode mode;
  private volatile boolean createdEmpty;
  private volatile @Nullable UUID clusterToCreate;
  private volatile @Nullable String expectedBy;

  JoinState(StartMode configured) {
    this.configured = configured;
    mode = configured;
  }

  /** Returns the way that the settings name. */
  StartMode configured() {
    return configured;
  }

  StartMode mode() {
    return mode;
  }

  /** Makes the node join an existing cluster as a new member, whatever its settings say. */
  void joinAsNewMember() {
    mode = new StartMode.Join();
  }

  /** Sets the cluster that is to be created from this node's data, for the node's reports. */
  void setClusterToCreate(UUID clusterId) {
    clusterToCreate = clusterId;
  }

  @Nullable UUID clusterToCreate() {
    return clusterToCreate;
  }

  /** Notes that this process created the cluster without data. */
  void markCreatedEmpty() {
    createdEmpty = true;
  }

  boolean wasCreatedEmpty() {
    return createdEmpty;
  }

  /** Notes that a member that our settings do not list expects this node to have data. */
  void setExpectedBy(String member) {
    expectedBy = member;
  }

  /** Returns the last member that expects this node to have data; null if there is none. */
  @Nullable String expectedBy() {
    return expectedBy;
  }
}
