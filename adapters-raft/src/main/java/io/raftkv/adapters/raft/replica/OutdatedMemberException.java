package io.raftkv.adapters.raft.replica;

import java.io.IOException;

/** Thrown in place of a channel to a member whose release is too old. */
final class OutdatedMemberException extends IOException {
  private static final long serialVersionUID = 1;

  OutdatedMemberException(String reason) {
    super(reason);
  }
}
