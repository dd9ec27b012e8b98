package io.raftkv.embedded;

import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A real server, or a cluster of them, in the process of a test. Each node serves HTTP, gRPC and
 * the API of etcd on free loopback ports. Any number of stores can run at once. Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().nodes(3).start()) {
 *   store.awaitLeader().kill();
 *   store.client().put("greeting", "hello");
 * }
 * }</pre>
 */
public final class EmbeddedRaftKv implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final DataFolder folder;
  private final List<EmbeddedNode> nodes = new CopyOnWriteArrayList<>();
  private @Nullable RaftKvClient client; // guarded by this
  private boolean closed; // guarded by this

  private EmbeddedRaftKv(DataFolder folder) {
    this.folder = folder;
  }

  /** Starts one server with its data in memory, as {@link Builder#start} does. */
  public static EmbeddedRaftKv start() {
    return builder().start();
  }

  /** Returns a builder for one server with its data in memory. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns all nodes, whether they run or not. */
  public List<EmbeddedNode> nodes() {
    return List.copyOf(nodes);
  }

  /** Returns the URL of the first node's HTTP API. Any node takes any request. */
  public URI httpUri() {
    return nodes.getFirst().httpUri();
  }

  /** Returns the gRPC addresses of all nodes, each as {@code host:port}. */
  public List<String> grpcAddresses() {
    return nodes.stream().map(EmbeddedNode::grpcAddress).toList();
  }

  /** Returns the URLs of all nodes for clients of etcd. */
  public List<URI> etcdUris() {
    return nodes.stream().map(EmbeddedNode::etcdUri).toList();
  }

  /** Returns the folder with the data of all nodes. Each has a folder there, such as {@code n1}. */
  public Path folder() {
    return folder.path();
  }

  /**
   * Returns a client of all nodes without credentials. All callers share it; the store closes it.
   */
  public synchronized RaftKvClient client() {
    if (closed) {
      throw new IllegalStateException("the store is closed");
    }
    if (client == null) {
      client = clientBuilder().build();
    }
    return client;
  }

  /** Returns a builder that knows all nodes, for a client that the caller closes. */
  public RaftKvClientBuilder clientBuilder() {
    return RaftKvClient.builder().endpoints(grpcAddresses());
  }

  /** Works as {@link #awaitLeader(Duration)}, for a minute at most. */
  public EmbeddedNode awaitLeader() {
    return awaitLeader(TIMEOUT);
  }

  /**
   * Waits until all running nodes are ready and agree on a leader, and returns the leader. A single
   * server leads itself.
   *
   * @throws IllegalStateException if the time passes first, or the thread is interrupted
   */
  public EmbeddedNode awaitLeader(Duration timeout) {
    long began = System.nanoTime();
    while (true) {
      EmbeddedNode leader = leader();
      if (leader != null && leader.run().measureLeases()) { // before the caller lets the clock jump
        return leader;
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for a leader: " + describe());
      }
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(timeout) >= 0) {
        throw new IllegalStateException(
            "no leader within " + timeout.toMillis() + " ms: " + describe());
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private @Nullable EmbeddedNode leader() {
    List<EmbeddedNode> running = nodes.stream().filter(EmbeddedNode::isRunning).toList();
    // A leader that has just lost its majority does not know that yet.
    if (2 * running.size() <= nodes.size()
        || running.stream().anyMatch(node -> node.run().notReady() != null)) {
      return null;
    }
    return running.stream()
        .filter(leader -> running.stream().allMatch(node -> follows(node, leader)))
        .findFirst()
        .orElse(null);
  }

  private static boolean follows(EmbeddedNode node, EmbeddedNode leader) {
    return leader.id().equals(node.run().leaderId());
  }

  private String describe() {
    return nodes.stream()
        .map(node -> node + ": " + (node.isRunning() ? state(node) : "stopped"))
        .collect(Collectors.joining("; "));
  }

  private static String state(EmbeddedNode node) {
    return Objects.requireNonNullElse(
        node.run().notReady(), "ready, with the leader " + node.run().leaderId());
  }

  /** Ends all nodes and the shared client, and deletes data that are in memory. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    if (client != null) {
      client.close();
      client = null;
    }
    RuntimeException failure = null;
    for (EmbeddedNode node : nodes) {
      try {
        node.close();
      } catch (RuntimeException e) { // of a test's adapter; the other nodes must end, too
        failure = e;
      }
    }
    try {
      folder.release();
    } catch (IOException e) {
      throw new UncheckedIOException(folder.path() + " cannot be deleted: " + e, e);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** The description of a store, which can be started any number of times. Not thread-safe. */
  public static final class Builder {
    private final Map<String, String> shared = new HashMap<>();
    private final Map<String, Map<String, String>> byNode = new HashMap<>();
    private final NodeAdapters adapters = new NodeAdapters();
    private int count = 1;
    private @Nullable Path disk;

    private Builder() {}

    /** Sets the number of nodes. One node is a standalone server; more form a cluster. */
    public Builder nodes(int number) {
      if (number < 1) {
        throw new IllegalArgumentException("a store needs at least one node, not " + number);
      }
      count = number;
      return this;
    }

    /**
     * Keeps the data in this folder, and syncs each write. The data stay after the end, and a later
     * store with as many nodes continues with them.
     */
    public Builder onDisk(Path folder) {
      disk = Objects.requireNonNull(folder, "folder");
      return this;
    }

    /** Gives all nodes a setting of the server, such as {@code auth.enabled}. */
    public Builder setting(String name, String value) {
      put(shared, name, value);
      return this;
    }

    /** Gives one node, such as {@code n2}, a setting. It overrides the setting of all nodes. */
    public Builder setting(String node, String name, String value) {
      put(byNode.computeIfAbsent(node, _ -> new HashMap<>()), name, value);
      return this;
    }

    /**
     * Wraps or replaces the log. At each start, the function gets a node's own log, once for each
     * shard, and returns the log to use. A cluster's log is Raft as that node's clients reach it,
     * and can only be wrapped.
     *
     * @see ForwardingLog
     */
    public Builder log(UnaryOperator<ReplicatedLog> change) {
      adapters.add(null, ReplicatedLog.class, change);
      return this;
    }

    /** Works as {@link #log(UnaryOperator)}, for one node, such as {@code n2}. */
    public Builder log(String node, UnaryOperator<ReplicatedLog> change) {
      adapters.add(node, ReplicatedLog.class, change);
      return this;
    }

    /**
     * Wraps or replaces the store of snapshots, as {@link #log(UnaryOperator)} does with the log. A
     * standalone server's snapshots are a part of its log, so a single node becomes a cluster with
     * one member.
     *
     * @see ForwardingSnapshotStore
     */
    public Builder snapshots(UnaryOperator<SnapshotStore> change) {
      adapters.add(null, SnapshotStore.class, change);
      return this;
    }

    /** Works as {@link #snapshots(UnaryOperator)}, for one node, such as {@code n2}. */
    public Builder snapshots(String node, UnaryOperator<SnapshotStore> change) {
      adapters.add(node, SnapshotStore.class, change);
      return this;
    }

    /**
     * Switches scheduled backups on, and wraps or replaces their target. The function gets the
     * target of {@code backup.to}, by default the directory {@code backups} in {@link
     * EmbeddedRaftKv#folder()}.
     *
     * @see ForwardingBackupStore
     */
    public Builder backups(UnaryOperator<BackupStore> change) {
      adapters.add(null, BackupStore.class, change);
      return this;
    }

    /** Works as {@link #backups(UnaryOperator)}, for one node, such as {@code n2}. */
    public Builder backups(String node, UnaryOperator<BackupStore> change) {
      adapters.add(node, BackupStore.class, change);
      return this;
    }

    /**
     * Replaces the clock by which leases, keys and tokens expire. It may stand still or jump.
     * Timeouts and elections keep the real time.
     */
    public Builder clock(InstantSource clock) {
      adapters.add(null, InstantSource.class, _ -> clock);
      return this;
    }

    /** Works as {@link #clock(InstantSource)}, for one node, such as {@code n2}. */
    public Builder clock(String node, InstantSource clock) {
      adapters.add(node, InstantSource.class, _ -> clock);
      return this;
    }

    private static void put(Map<String, String> settings, String name, String value) {
      if (!name.matches("\\w[\\w.-]*")) {
        throw new IllegalArgumentException(
            "the name of a setting looks like storage.quota_bytes, without dashes in front and"
                + " without its value");
      }
      settings.put(name.replace('-', '_'), Objects.requireNonNull(value, name));
    }

    /**
     * Starts the nodes, and blocks until all are ready. A failed start leaves nothing running.
     *
     * @throws IllegalArgumentException if a setting is unknown or invalid
     * @throws IllegalStateException if a node cannot start, or is not ready within a minute
     * @throws UncheckedIOException if the folder cannot be used
     */
    public EmbeddedRaftKv start() {
      List<Map<String, String>> given = settingsOfNodes();
      try {
        EmbeddedRaftKv store =
            new EmbeddedRaftKv(disk == null ? DataFolder.inMemory() : DataFolder.at(disk));
        boolean ready = false;
        try {
          for (List<String> flags : NodeSettings.flags(given, adapters, store.folder)) {
            var changes =
                adapters.of("n" + (store.nodes.size() + 1), NodeSettings.needsOwnLog(flags));
            boolean sharesClock = adapters.shareClock();
            store.nodes.add(new EmbeddedNode(() -> TestServer.start(flags, changes, sharesClock)));
          }
          var _ = store.awaitLeader();
          ready = true;
          return store;
        } finally {
          if (!ready) {
            store.close();
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException("the nodes get no folder or no ports: " + e, e);
      }
    }

    private List<Map<String, String>> settingsOfNodes() {
      Map<String, Map<String, String>> left = new HashMap<>(byNode);
      adapters.nodes().forEach(node -> left.putIfAbsent(node, Map.of()));
      List<Map<String, String>> given = new ArrayList<>();
      for (int i = 1; i <= count; i++) {
        Map<String, String> settings = new HashMap<>(shared);
        settings.putAll(Objects.requireNonNullElse(left.remove("n" + i), Map.of()));
        given.add(settings);
      }
      if (!left.isEmpty()) {
        throw new IllegalArgumentException(
            "there are settings or adapters for "
                + left.keySet()
                + ", but the nodes are n1 to n"
                + count);
      }
      return given;
    }
  }
}
