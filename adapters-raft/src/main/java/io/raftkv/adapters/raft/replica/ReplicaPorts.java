package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore;

/** The objects that a replica uses and that outlive it, since Ratis may be restarted. */
public record ReplicaPorts(
    ReplicatedState state,
    SnapshotStore snapshots,
    BatchCodec codec,
    BatchCipher cipher,
    AppliedIndex applied,
    VoteLimit limit,
    ReplicaEvents events) {}
