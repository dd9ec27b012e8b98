package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.message.RegistrationText;
import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The file in which Ratis stores the last change of members that the node has applied. The file has
 * no checksum, so it is compared with the entries of a scan. For one thread.
 */
public final class ConfigurationFile {
  private static final String NAME = Configurations.FILE;

  private final Path path;
  private @Nullable LogEntryProto stored;
  private boolean logNamesMembers;
  private boolean differsFromLog;

  /** Reads the file in the folder that holds the log. */
  public ConfigurationFile(Path log) throws IOException {
    path = log.resolve(NAME);
    try {
      stored = LogEntryProto.parseFrom(Files.readAllBytes(path));
    } catch (NoSuchFileException e) {
      stored = null;
    } catch (InvalidProtocolBufferException e) {
      stored = LogEntryProto.getDefaultInstance();
    }
  }

  void compare(LogEntryProto entry) {
    if (stored != null && entry.hasConfigurationEntry()) {
      logNamesMembers = true;
      differsFromLog |=
          entry.getIndex() == stored.getIndex()
              && entry.getTerm() == stored.getTerm()
              && !addresses(entry).equals(addresses(stored));
    }
  }

  /**
   * Returns the addresses of all members by name, once all entries were compared.
   *
   * @param peers the other nodes that the node's identity names
   */
  Stored<Map<String, String>> members(Set<String> peers) {
    if (stored == null) {
      return new Stored.Absent<>();
    }
    Map<String, String> members = addresses(stored);
    if (members.isEmpty() || differsFromLog) {
      return new Stored.Damaged<>(
          path
              + " is damaged: it "
              + (members.isEmpty() ? "names no members" : "differs from the log"));
    }
    // One peer may be joining. With two more voters, a majority of this list could be a minority.
    return !logNamesMembers && peers.stream().filter(peer -> !members.containsKey(peer)).count() > 1
        ? new Stored.Damaged<>(path + " is outdated: it lacks members that this node has known")
        : new Stored.Valid<>(members);
  }

  private static Map<String, String> addresses(LogEntryProto entry) {
    Map<String, String> addresses = new TreeMap<>();
    var members = entry.getConfigurationEntry();
    Stream.concat(members.getPeersList().stream(), members.getListenersList().stream())
        .forEach(member -> addresses.put(member.getId().toStringUtf8(), member.getAddress()));
    return addresses;
  }

  /** Returns whether the file names other members. */
  public boolean hasPeers() {
    return stored != null && addresses(stored).size() > 1;
  }

  /** Returns whether the node is the only member, also among those that are only registered. */
  public boolean namesOnly(String nodeId) {
    return stored != null
        && addresses(stored).keySet().equals(Set.of(nodeId))
        && stored.getConfigurationEntry().getOldPeersCount() == 0
        && stored.getConfigurationEntry().getPeersList().stream()
            .flatMap(peer -> RegistrationText.parse(peer.getAdminAddress()).stream())
            .allMatch(registration -> registration.nodeId().equals(nodeId));
  }

  /** Hides a damaged file from Ratis, which then takes the members from the log or the leader. */
  public static void setAside(Path log) throws IOException {
    DurableFiles.rename(log.resolve(NAME), log.resolve(NAME + ".bad"));
  }
}
