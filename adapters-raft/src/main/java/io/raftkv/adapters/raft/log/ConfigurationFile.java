package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.message.RegistrationText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** The file in which Ratis stores the last change of members that the node has applied. */
public final class ConfigurationFile {
  private static final String NAME = "raft-meta.conf";

  private ConfigurationFile() {}

  /** Returns why the file cannot be read; null if it can, or if the node has not written it. */
  public static @Nullable String damage(Path log) {
    Path file = log.resolve(NAME);
    return Files.exists(file) && members(log).isEmpty()
        ? file + " is damaged: it names no members"
        : null;
  }

  /** Returns whether the group of this log is known to have other members. */
  public static boolean hasPeers(Path log) {
    return members(log).size() > 1;
  }

  /** Returns the addresses of all members by name; none if the file is missing or damaged. */
  public static Map<String, String> members(Path log) {
    Map<String, String> addresses = new TreeMap<>();
    try {
      var members =
          LogEntryProto.parseFrom(Files.readAllBytes(log.resolve(NAME))).getConfigurationEntry();
      Stream.concat(members.getPeersList().stream(), members.getListenersList().stream())
          .forEach(member -> addresses.put(member.getId().toStringUtf8(), member.getAddress()));
      return addresses;
    } catch (IOException missingOrDamaged) {
      return Map.of();
    }
  }

  /** Returns whether the node is the only member, also among those that are only registered. */
  public static boolean namesOnly(Path log, String nodeId) throws IOException {
    if (!members(log).keySet().equals(Set.of(nodeId))) {
      return false;
    }
    var members =
        LogEntryProto.parseFrom(Files.readAllBytes(log.resolve(NAME))).getConfigurationEntry();
    return members.getOldPeersCount() == 0
        && members.getPeersList().stream()
            .flatMap(peer -> RegistrationText.parse(peer.getAdminAddress()).stream())
            .allMatch(registration -> registration.nodeId().equals(nodeId));
  }
}
