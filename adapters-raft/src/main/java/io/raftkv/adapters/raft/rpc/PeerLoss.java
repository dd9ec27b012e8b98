package io.raftkv.adapters.raft.rpc;

/** The sign by which another node seems to be lost. */
public enum PeerLoss {
  /** The node's port is closed, or it has reported a closed replica. */
  ENDED,

  /** The node's machine does not answer this one. That may be the fault of one direction only. */
  SILENT
}
