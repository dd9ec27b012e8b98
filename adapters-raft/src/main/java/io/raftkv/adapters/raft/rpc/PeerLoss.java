package io.raftkv.adapters.raft.rpc;

/** The sign by which another node seems to be lost. */
public enum PeerLoss {
  /** Its port is closed, or it says that its replica is. */
  ENDED,

  /** Its machine does not answer this one. That may be the fault of one direction only. */
  SILENT
}
