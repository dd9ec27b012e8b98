package io.raftkv.adapters.raft.group;

import io.raftkv.adapters.raft.options.StartMode;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The state of a node without data while it bootstraps or joins a cluster. Thread-safe. */
public final class JoinState {
  private final StartMode configured;
  private volatile StartMode mode;
  private volatile boolean createdEmpty;
  private volatile @Nullable UUID clusterToCreate;
  private volatile @Nullable String expectedBy;
  private volatile @Nullable String obstacle;

  public JoinState(StartMode configured) {
    this.configured = configured;
    mode = configured;
  }

  /** Returns the start mode that the settings name. */
  public StartMode configured() {
    return configured;
  }

  public StartMode mode() {
    return mode;
  }

  /** Makes the node join an existing cluster as a new member, whatever its settings say. */
  public void joinAsNewMember() {
    mode = new StartMode.Join();
  }

  /** Sets the cluster that is to be created from this node's data, for the node's reports. */
  public void setClusterToCreate(UUID clusterId) {
    clusterToCreate = clusterId;
  }

  public @Nullable UUID clusterToCreate() {
    return clusterToCreate;
  }

  /** Notes why the node is not yet in a cluster, in words for people. */
  public void waitsBecause(@Nullable String why) {
    obstacle = why;
  }

  /** Returns why the node is not yet in a cluster; null if it does not know. */
  public @Nullable String obstacle() {
    return obstacle;
  }

  /** Notes that this process created the cluster without data. */
  public void markCreatedEmpty() {
    createdEmpty = true;
  }

  public boolean wasCreatedEmpty() {
    return createdEmpty;
  }

  /** Notes that a member that our settings do not list expects this node to have data. */
  public void setExpectedBy(String member) {
    expectedBy = member;
  }

  /** Returns the last member that expects this node to have data; null if there is none. */
  public @Nullable String expectedBy() {
    return expectedBy;
  }
}
