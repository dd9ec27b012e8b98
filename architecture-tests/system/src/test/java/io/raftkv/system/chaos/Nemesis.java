package io.raftkv.system.chaos;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.network.NetworkNamespaces.Loss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Causes random faults in a cluster, one after the other, and undoes each. Only one thread may run
 * it, but any thread may read {@link #done}.
 */
final class Nemesis {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final int REMOVALS_MAX = 5;
  private static final int FLAPS = 6;

  /** The JVM's exit code after a SIGTERM that arrives before the server's code runs. */
  private static final int ENDED_BY_SIGTERM = 143;

  private final ClusterProcesses cluster;
  private final List<Fault> faults;
  private final SplittableRandom seeds;
  private final long origin = System.nanoTime();
  private final List<String> done = new CopyOnWriteArrayList<>();
  private SplittableRandom random;
  private @Nullable ClusterNode lastDamaged;

  Nemesis(ClusterProcesses cluster, Set<Fault> faults, SplittableRandom random) {
    this.cluster = cluster;
    this.faults = List.copyOf(faults);
    this.seeds = random;
    this.random = random.split();
  }

  /** Returns the faults so far, one line each, with the seconds since the start. */
  List<String> done() {
    return List.copyOf(done);
  }

  /** Causes faults until {@code goOn} returns false. The last fault is undone, too. */
  void runWhile(BooleanSupplier goOn) throws IOException {
    while (goOn.getAsBoolean()) {
      random = seeds.split(); // the next fault does not depend on this one
      pass(200, 2_500);
      carryOut(faults.get(random.nextInt(faults.size())));
    }
  }

  private void note(String what) {
    done.add("%.2f %s".formatted((System.nanoTime() - origin) / 1e9, what));
  }

  private void pass(int fromMillis, int toMillis) {
    Await.pass(Duration.ofMillis(random.nextInt(fromMillis, toMillis)));
  }

  private ClusterNode any() {
    return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  /** Returns the leader, or a random node if there is no leader. */
  private ClusterNode leader() {
    ClusterNode leader = cluster.leaderNow();
    return leader == null ? any() : leader;
  }

  private void carryOut(Fault fault) throws IOException {
    switch (fault) {
      case KILL_ONE -> kill(List.of(any()), fault);
      case KILL_LEADER -> kill(List.of(leader()), fault);
      case KILL_ALL -> kill(cluster.nodes(), fault);
      case STOP_ONE -> stop(any());
      case PAUSE_ONE -> pause(any(), fault);
      case PAUSE_LEADER -> pause(leader(), fault);
      case SNAPSHOT -> send(any(), "/admin/snapshot", "");
      case TRANSFER ->
          send(
              any(),
              "/cluster/leadership/transfer",
              "{\"target_node_id\":\"" + any().name() + "\"}");
      case STEP_DOWN -> send(any(), "/cluster/leadership/stepdown", "");
      case REPLACE -> replace(any());
      case DAMAGE_END, LOSE_SEGMENT -> damage(any(), fault);
      case PUT_BACK -> putBack(any());
      case ISOLATE_ONE -> isolate(any(), fault, true, true);
      case ISOLATE_LEADER -> isolate(leader(), fault, true, true);
      case MUTE_LEADER -> isolate(leader(), fault, true, false);
      case DEAFEN_LEADER -> isolate(leader(), fault, false, true);
      case CUT_PAIR -> cutPair();
      case FLAP -> flap();
    }
  }

  private void kill(List<ClusterNode> victims, Fault fault) throws IOException {
    note(fault + " " + victims);
    for (ClusterNode victim : victims) {
      victim.kill();
    }
    pass(1, 2_500);
    List<ClusterNode> order = new ArrayList<>(victims);
    while (!order.isEmpty()) {
      ClusterNode next = order.remove(random.nextInt(order.size()));
      next.restart();
      pass(1, 300);
    }
    maybeAwaitReady(victims);
  }

  private void damage(ClusterNode victim, Fault fault) throws IOException {
    awaitRepair();
    note(fault + " " + victim);
    victim.kill();
    Path raft = victim.folder().resolve("raft");
    Optional<Path> segment = RaftFiles.openSegment(raft);
    if (segment.isPresent() && fault == Fault.LOSE_SEGMENT) {
      Files.delete(segment.get());
    } else if (segment.isPresent()) {
      RaftFiles.damageLastEntry(raft);
    }
    lastDamaged = victim;
    pass(1, 1_000);
    victim.restart();
    maybeAwaitReady(List.of(victim));
  }

  private void putBack(ClusterNode victim) throws IOException {
    awaitRepair();
    note("PUT_BACK " + victim);
    Path folder = victim.folder();
    Path copy = folder.resolveSibling(victim.name() + "-copy");
    victim.kill();
    RaftFiles.copy(folder, copy);
    victim.restart();
    pass(500, 4_000);
    victim.kill();
    ClusterNode.delete(folder);
    RaftFiles.copy(copy, folder);
    ClusterNode.delete(copy);
    lastDamaged = victim;
    note("put back " + victim);
    victim.restart();
    maybeAwaitReady(List.of(victim));
  }

  /**
   * Waits until the node that last lost data has caught up. If two of three nodes had lost data,
   * acknowledged writes could be lost, and no store could bring them back.
   */
  private void awaitRepair() {
    ClusterNode last = lastDamaged;
    if (last != null) {
      cluster.awaitReady(cluster.nodes());
      long enough =
          Await.value(
              ClusterProcesses.AGREEMENT,
              "the newest revision of the others",
              () -> {
                long most = 0;
                for (ClusterNode other : cluster.without(last)) {
                  most = Math.max(most, ClusterProcesses.Content.of(other).revision());
                }
                return most;
              });
      Await.until(
          ClusterProcesses.AGREEMENT,
          last + " comes to revision " + enough,
          () -> ClusterProcesses.Content.of(last).revision() >= enough);
      lastDamaged = null;
    }
  }

  private void stop(ClusterNode victim) throws IOException {
    note("STOP_ONE " + victim);
    int exitCode = victim.stop();
    if (exitCode != 0 && !(exitCode == ENDED_BY_SIGTERM && victim.isSilent())) {
      throw new AssertionError(victim + " ended with " + exitCode + " after SIGTERM");
    }
    pass(1, 2_000);
    victim.restart();
    maybeAwaitReady(List.of(victim));
  }

  private void pause(ClusterNode victim, Fault fault) throws IOException {
    note(fault + " " + victim);
    victim.pause();
    try {
      pass(300, 4_000);
    } finally {
      victim.resume();
    }
    note("resumed " + victim);
  }

  private void send(ClusterNode node, String target, String body) {
    String response;
    try {
      response = node.client().within(REQUEST_TIMEOUT).post(target, body).toString();
    } catch (IOException e) {
      response = e.toString();
    }
    note("POST " + target + " " + body + " at " + node + ": " + response);
  }

  private void replace(ClusterNode victim) throws IOException {
    ClusterNode member = cluster.without(victim).get(random.nextInt(cluster.nodes().size() - 1));
    if (!removed(victim, member)) {
      return;
    }
    victim.kill();
    victim.wipe();
    pass(1, 1_000);
    cluster.startJoining(victim, member);
    maybeAwaitReady(List.of(victim));
  }

  /** Removes a node from the cluster, and returns whether the removal is certain. */
  private boolean removed(ClusterNode victim, ClusterNode member) {
    String answered = "";
    for (int attempt = 0; attempt < REMOVALS_MAX; attempt++) {
      try {
        NodeResponse response =
            member
                .client()
                .within(REQUEST_TIMEOUT)
                .post("/cluster/remove", "{\"node_id\":\"" + victim.name() + "\"}");
        answered = response.toString();
        if (response.status() == 200 || response.status() == 404) {
          note("REPLACE " + victim + " through " + member + ": " + answered);
          return true;
        }
        if (response.status() == 409 && attempt == 0) {
          break; // the removal was refused
        }
      } catch (IOException e) {
        answered = e.toString();
      }
      pass(100, 1_000);
    }
    note("REPLACE " + victim + " through " + member + " failed: " + answered);
    return false;
  }

  private Loss loss() {
    return random.nextBoolean() ? Loss.ROUTE : Loss.SILENCE;
  }

  private void isolate(ClusterNode victim, Fault fault, boolean mute, boolean deaf)
      throws IOException {
    Loss loss = loss();
    note(fault + " " + victim + " " + loss);
    cluster.isolate(victim, mute, deaf, loss);
    try {
      pass(500, 6_000);
    } finally {
      cluster.namespaces().heal();
    }
    note("healed");
  }

  private void cutPair() throws IOException {
    ClusterNode one = any();
    ClusterNode other = cluster.without(one).get(random.nextInt(cluster.nodes().size() - 1));
    Loss loss = loss();
    note("CUT_PAIR " + one + " " + other + " " + loss);
    cluster.namespaces().cut(one.addresses().host(), other.addresses().host(), loss);
    try {
      pass(500, 6_000);
    } finally {
      cluster.namespaces().heal();
    }
    note("healed");
  }

  private void flap() throws IOException {
    Loss loss = loss();
    for (int i = 0; i < FLAPS; i++) {
      ClusterNode victim = leader();
      note("FLAP " + victim + " " + loss);
      cluster.isolate(victim, true, true, loss);
      try {
        pass(50, 2_000);
      } finally {
        cluster.namespaces().heal();
      }
      pass(10, 600);
    }
    note("healed");
  }

  /**
   * Waits in half of the cases until these nodes are ready. Otherwise the next fault may come
   * earlier.
   */
  private void maybeAwaitReady(List<ClusterNode> these) {
    if (random.nextBoolean()) {
      cluster.awaitReady(these);
      note("ready again " + these);
    }
  }
}
