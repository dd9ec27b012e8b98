package io.raftkv.adapters.raft.rpc;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Compares a leader's messages with the entries that a replica knows to be committed, before Ratis
 * gets them. Called for one message at a time. A method throws if Ratis must not get its message.
 */
public interface LeaderCheck {
  void check(AppendEntriesRequestProto request) throws IOException;

  void check(InstallSnapshotRequestProto notice) throws IOException;
}
