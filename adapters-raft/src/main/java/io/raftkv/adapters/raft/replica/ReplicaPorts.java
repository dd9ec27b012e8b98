package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore;
import java.io.IOException;

/** The objects that a replica uses and that outlive it, since Ratis may be restarted. */
public record ReplicaPorts(
    ReplicatedState state,
    SnapshotStore snapshots,
    BatchCodec codec,
    BatchCipher cipher,
    AppliedIndex applied,
    VoteLimit limit,
    Losses losses,
    ReplicaEvents events) {

  /** The place for committed entries that the cluster has lost. */
  public interface Losses {
    /** Copies the entries out of the log durably, and raises the alarm. Blocks. */
    void keep(long first, LogPosition last) throws IOException;
  }
}
