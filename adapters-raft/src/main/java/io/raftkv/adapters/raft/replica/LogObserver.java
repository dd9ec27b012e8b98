package io.raftkv.adapters.raft.replica;

import io.raftkv.application.port.log.SyncObserver;

/** Receives the disk operations of Ratis's log, on the log's thread. */
interface LogObserver extends SyncObserver {
  /** Called before the log cuts off entries of a former leader, which others replace. */
  void truncating();
}
