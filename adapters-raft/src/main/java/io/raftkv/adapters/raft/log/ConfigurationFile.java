package io.raftkv.adapters.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** The file in which Ratis stores the last change of members that the node has applied. */
public final class ConfigurationFile {
  private ConfigurationFile() {}

  /** Returns whether the group of this log is known to have other members. */
  public static boolean hasPeers(Path log) {
    try {
      var members =
          LogEntryProto.parseFrom(Files.readAllBytes(log.resolve("raft-meta.conf")))
              .getConfigurationEntry();
      return members.getPeersCount() + members.getListenersCount() > 1;
    } catch (IOException missingOrDamaged) {
      return false;
    }
  }
}
