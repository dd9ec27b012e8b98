package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.Visits;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.LogStart;
import io.raftkv.application.shard.DistantGroups;
import io.raftkv.application.shard.HostedWatches;
import io.raftkv.application.shard.Reception;
import io.raftkv.application.shard.ShardGroups;
import io.raftkv.application.visit.Neighbours;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.Retention;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The groups of this node: the first one, and one for each shard in its table. One thread calls
 * {@link #look}; any thread may call the other methods.
 */
@Singleton
final class ShardHost implements ShardGroups {
  private static final Logger LOG = LogManager.getLogger(ShardHost.class);

  /** The time after a failure until the next attempt to open a shard. */
  private static final Duration AGAIN = Duration.ofSeconds(10);

  private final Group first;
  private final GroupFactory factory;
  private final DistantGroups distant;
  private final String nodeId;
  private final Map<Long, Group> shards = new ConcurrentHashMap<>();
  private final Map<Long, Long> failedNanos = new HashMap<>(); // the last attempts to open shards
  private final ScheduledExecutorService waiting =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("raftkv-waiting").daemon().unstarted(task));
  private boolean isTidy; // whether the folders of shards that ended meanwhile are gone
  private boolean stopped; // guarded by this

  @Inject
  ShardHost(Group first, GroupFactory factory, Configuration configuration) {
    this.first = first;
    this.factory = factory;
    this.nodeId = configuration.value(Settings.NODE_ID);
    Visits visits = configuration.value(Settings.RAFT_ENABLED) ? factory.network().visits() : null;
    this.distant = new DistantGroups(this, nodeId, visits == null ? Neighbours.NONE : visits);
    if (visits != null) {
      visits.receive(new Reception(this, new HostedWatches(this, factory.watching()))::answer);
    }
  }

  @Override
  public Group first() {
    return first;
  }

  @Override
  public @Nullable Group of(long shardId) {
    return shards.get(shardId);
  }

  @Override
  public DistantGroups distant() {
    return distant;
  }

  @Override
  public ScheduledExecutorService waiting() {
    return waiting;
  }

  /** Returns the groups of all shards that this node has opened. */
  List<Group> shards() {
    return List.copyOf(shards.values());
  }

  /** Returns whether this node is to have the shard. */
  private boolean isWanted(Shard shard) {
    return shard.replicas().containsKey(nodeId);
  }

  /**
   * Returns why this node cannot serve all shards that it has, in words for people; null if it can.
   * A node that has just started opens them one after the other.
   */
  @Nullable String obstacle() {
    for (Shard shard : first.stateMachine().territory().shards()) {
      if (shard.stage() == Shard.Stage.FILLING || !shard.isLive() || !isWanted(shard)) {
        continue; // other groups or other nodes serve the keys
      }
      Group group = shards.get(shard.id());
      if (group == null || !group.store().isOpen()) {
        return "shard " + shard.id() + " is starting; wait";
      }
      Refusal obstacle = group.replication().log().obstacle();
      if (obstacle != null) {
        return "shard "
            + shard.id()
            + (obstacle == Refusal.NO_LEADER
                ? " has no leader"
                : " takes no writes; the server's log says why");
      }
    }
    return null;
  }

  /** Returns whether a shard can only go on after a restart of the process. */
  boolean needsRestart() {
    return shards.values().stream()
        .anyMatch(group -> group.replication().participation().needsRestart());
  }

  /** Opens the groups of new shards, removes those that are gone, and shares the memory. Blocks. */
  void look() {
    List<Shard> table = first.stateMachine().territory().shards();
    if (first.readGate().hasCaughtUp() && !isTidy) {
      factory.foldersOfShards().stream().filter(id -> !has(table, id)).forEach(this::delete);
      isTidy = true;
    }
    if (table.isEmpty() && shards.isEmpty()) {
      return;
    }
    for (Shard shard : table) {
      Long failed = failedNanos.get(shard.id());
      boolean isDue = failed == null || System.nanoTime() - failed > AGAIN.toNanos();
      if (!shards.containsKey(shard.id())
          && isDue
          && first.readGate().hasCaughtUp()
          && (isWanted(shard) || factory.foldersOfShards().contains(shard.id()))) {
        open(shard); // even if it is to leave: until then, the others count on this node
      }
    }
    shards.forEach(
        (id, group) -> {
          if (!has(table, id) || group.replication().log().obstacle() == Refusal.REMOVED) {
            remove(id);
          }
        });
    shareMemory();
  }

  private static boolean has(List<Shard> table, long id) {
    return table.stream().anyMatch(shard -> shard.id() == id);
  }

  private void open(Shard shard) {
    // Nothing can be missing of a group that has never had an entry.
    boolean isNew = shard.stage() == Shard.Stage.FILLING && shard.attempt() == 0;
    Group group = factory.create(shard, isNew);
    String trouble = null;
    try {
      if (group.start() instanceof LogStart.Refused(String reason)) {
        trouble = reason;
      }
    } catch (IOException | RuntimeException e) {
      trouble = e.toString();
    }
    synchronized (this) {
      if (trouble == null && !stopped) {
        group.store().open();
        group.watches().start();
        shards.put(shard.id(), group);
        LOG.info("opened shard {}", shard.id());
        return;
      }
    }
    if (trouble != null) {
      LOG.error("shard {} cannot be opened; trying again later: {}", shard.id(), trouble);
      failedNanos.put(shard.id(), System.nanoTime());
    }
    close(group);
  }

  private void remove(long id) {
    Group group = shards.remove(id);
    if (group != null) {
      group.watches().stop();
      group.commit().close();
      close(group);
      delete(id);
    }
  }

  private void delete(long id) {
    delete(factory.folderOf(id));
    delete(factory.raftFolderOf(id));
    LOG.info("removed the files of shard {}, which has ended or is on other nodes now", id);
  }

  private static void close(Group group) {
    try {
      group.replication().log().close();
    } catch (IOException e) {
      LOG.error("the log was not closed cleanly; the next start recovers it", e);
    }
  }

  private static void delete(Path folder) {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      LOG.warn("{} is no longer needed, but could not be deleted: {}", folder, e.toString());
    }
  }

  /**
   * Gives each group what the others leave of the memory for keys, and a part of the memory for
   * history: half of it in equal parts, and half by the size of the groups.
   */
  private void shareMemory() {
    List<Group> all = new ArrayList<>(List.of(first));
    all.addAll(shards.values());
    long used = 0;
    for (Group group : all) {
      used += used(group);
    }
    Retention whole = factory.retention();
    for (Group group : all) {
      double share = 0.5 / all.size() + (used == 0 ? 0 : 0.5 * used(group) / used);
      group.limit(
          new Retention(
              whole.revisions(),
              (long) (whole.bytes() * share),
              (long) (whole.imageBytes() * share)),
          Math.max(0, factory.quotaBytes() - (used - used(group))));
    }
  }

  private static long used(Group group) {
    return group.stateMachine().bytes() + group.stateMachine().requestBytes();
  }

  /** Runs an action for all groups at the same time, and waits for the end. */
  private void each(Consumer<Group> action) {
    List<Thread> threads = new ArrayList<>();
    for (Group group : shards.values()) {
      threads.add(Thread.ofVirtual().start(() -> action.accept(group)));
    }
    action.accept(first);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Transfers the leadership of all groups before a stop. Blocks for three seconds at most. */
  void handOver() {
    each(group -> group.replication().handOver());
  }

  /** Closes all groups. Blocks. */
  void stop() {
    synchronized (this) {
      stopped = true;
    }
    each(
        group -> {
          group.commit().close();
          close(group);
        });
    waiting.shutdown();
  }
}
