package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/** Reads the log of a member n1. */
final class StoredLogs {
  static final Member PENDING =
      Member.create("n1", new UUID(1, 2), Incarnation.initial(new UUID(3, 4)));

  private StoredLogs() {}

  static StoredLog read(Path log, String... peers) throws IOException {
    Member member = PENDING.withLogCreated();
    for (String peer : peers) {
      member = member.withPeer(peer, new Member.Peer(member.incarnation(), 1, Map.of()));
    }
    return StoredLog.read(log, member, true, -1);
  }
}
