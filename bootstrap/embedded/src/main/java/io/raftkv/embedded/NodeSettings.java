package io.raftkv.embedded;

import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The settings of embedded nodes: defaults that suit tests, overridden by the user's. */
final class NodeSettings {
  private static final String ID = "raft.node_id";
  private static final String RAFT = "raft.enabled";
  private static final String ADDRESS = "raft.raft_addr";

  private static final String DISK_QUOTA = "storage.disk_quota_bytes";

  private NodeSettings() {}

  /**
   * Returns the flags of each node.
   *
   * @param given the user's settings of each node, by name
   */
  static List<List<String>> flags(
      List<Map<String, String>> given, NodeAdapters adapters, DataFolder folder)
      throws IOException {
    List<Map<String, String>> nodes = new ArrayList<>();
    for (Map<String, String> own : given) {
      String name = "n" + (nodes.size() + 1);
      Map<String, String> settings = defaults(name, given.size(), folder);
      if (!own.containsKey("raft.heartbeat_timeout")) { // each timeout follows the other
        settings.put("raft.election_timeout", "1s");
      }
      if (adapters.has(name, BackupStore.class)) {
        settings.put(
            "backup.to", Files.createDirectories(folder.path().resolve("backups")).toString());
      }
      if (adapters.has(name, SnapshotStore.class)) {
        if (!own.getOrDefault(RAFT, "true").equals("true")) {
          throw new IllegalArgumentException(
              "snapshots(...) needs raft.enabled; without it, the log takes the snapshots");
        }
        settings.put(RAFT, "true");
      }
      if (adapters.has(name, ReplicatedLog.class)
          && !"true".equals(own.getOrDefault(RAFT, settings.get(RAFT)))) {
        settings.put(DISK_QUOTA, "0"); // the test's log may replace the one that opens value files
      }
      settings.putAll(own);
      nodes.add(settings);
    }
    String members =
        nodes.stream()
            .map(node -> node.get(ID) + "=" + node.get(ADDRESS))
            .collect(Collectors.joining(","));
    for (Map<String, String> node : nodes) {
      if (Objects.equals(node.get(RAFT), "true") && !node.containsKey("raft.bootstrap")) {
        node.putIfAbsent("raft.initial_cluster", members);
      }
    }
    return nodes.stream().map(NodeSettings::flags).toList();
  }

  /** Returns whether the node is in a cluster, or keeps values on disk. */
  static boolean needsOwnLog(List<String> flags) {
    return flags.contains("--" + RAFT + "=true") || !flags.contains("--" + DISK_QUOTA + "=0");
  }

  private static List<String> flags(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
        .toList();
  }

  private static Map<String, String> defaults(String name, int nodes, DataFolder folder)
      throws IOException {
    Map<String, String> settings = new HashMap<>();
    settings.put(ID, name);
    settings.put(RAFT, Boolean.toString(nodes > 1));
    settings.put(ADDRESS, folder.raftAddress(name));
    settings.put("server.http_addr", FreePorts.next());
    settings.put("server.grpc_addr", FreePorts.next());
    settings.put("etcd.addr", FreePorts.next());
    settings.put("storage.data_dir", folder.path().resolve(name).toString());
    settings.put("storage.sync_on_write", Boolean.toString(!folder.temporary()));
    settings.put("wal.segment_size", Integer.toString(1 << 20)); // segments are allocated ahead
    // A server alone takes half of the heap for keys. These nodes share the heap with the test.
    long share = Runtime.getRuntime().maxMemory() / 4 / nodes;
    settings.put("storage.quota_bytes", Long.toString(share));
    settings.put("storage.history_bytes", Long.toString(Math.min(64L << 20, share / 4)));
    return settings;
  }
}
