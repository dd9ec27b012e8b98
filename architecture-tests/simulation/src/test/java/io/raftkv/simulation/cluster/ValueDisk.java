package io.raftkv.simulation.cluster;

import io.raftkv.application.group.Group;
import io.raftkv.application.node.ErasureState;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.NodeDisk;
import io.raftkv.simulation.log.SimulatedGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The values that one server has on its disk, with its file about erasures. It checks that a
 * requested erasure leaves nothing from before the request, once that file calls it complete.
 */
final class ValueDisk implements ErasureState.Storage {
  private final SimulatedCluster cluster;
  private final Server server;
  private final NodeDisk disk;
  private final Simulator simulator;
  private final int thresholdBytes;
  private final SortedMap<Long, SimulatedValues> values = new TreeMap<>();

  /** The values and files that the pending erasure must remove. */
  private final List<Leftover> toErase = new ArrayList<>();

  /** The garbage that keeps the disk low. */
  private final List<Leftover> toReclaim = new ArrayList<>();

  private boolean wasFilled;

  private record Leftover(long id, @Nullable Group group, String what, BooleanSupplier isKept) {}

  ValueDisk(SimulatedCluster cluster, Server server, NodeDisk disk) {
    this.cluster = cluster;
    this.server = server;
    this.disk = disk;
    this.simulator = cluster.simulator();
    // Nodes and their runs differ.
    this.thresholdBytes =
        cluster.hasOnlyDisks ? 100 : simulator.random().oneOf(Integer.MAX_VALUE, 100, 1024);
  }

  /** Returns the value log for a replica that is opened. */
  SimulatedValues open(long group) {
    SimulatedValues opened = new SimulatedValues(simulator, thresholdBytes, this::isLow);
    values.put(group, opened);
    return opened;
  }

  void collect() {

    values.values().forEach(SimulatedValues::collect);
  }

  /**
   * Leaves only the reserve free, until the present garbage is gone. That happens once in a run of
   * the server, since the reclaimer tries again only after a compaction.
   */
  void fill() {
    if (!wasFilled) {
      values.forEach(
          (id, own) ->
              toReclaim.add(
                  new Leftover(id, server.group(id), "garbage", own.keepsPresentGarbage())));
      toReclaim.removeIf(garbage -> !remains(garbage));
      wasFilled = !toReclaim.isEmpty();
    }
  }

  private boolean isLow() {
    if (!toReclaim.isEmpty()) {
      toReclaim.removeIf(garbage -> !remains(garbage));
      simulator.countIf(toReclaim.isEmpty(), RareEvent.LOW_DISK_RECLAIMED);
    }
    return !toReclaim.isEmpty();
  }

  /** A replica that was closed since has lost its files, or is about to. */
  private boolean remains(Leftover leftover) {
    Group now = server.group(leftover.id);
    return now != null
        && (leftover.group == null || now.equals(leftover.group))
        && leftover.isKept.getAsBoolean();
  }

  @Override
  public @Nullable String read() {
    if (isErasurePending()) {
      noteRequest();
    }
    return disk.erasures();
  }

  @Override
  public void write(String text) {
    boolean wasPending = isErasurePending();
    boolean isNew = disk.erasures() == null;
    disk.writeErasures(text);
    List<String> lines = text.lines().toList();
    simulator.trace().cluster(() -> server.name() + " notes the erasures " + lines);
    if (isErasurePending()) {
      if (!wasPending) {
        noteRequest();
      }
    } else if (!isNew && lines.get(0).equals(lines.get(1))) {
      simulator.count(wasPending ? RareEvent.ERASED_ON_REQUEST : RareEvent.ERASED_PERIODICALLY);
      for (Leftover leftover : wasPending ? toErase : List.<Leftover>of()) {
        simulator.check(
            !remains(leftover),
            () ->
                "a complete erasure at "
                    + server.name()
                    + " has left "
                    + leftover.what
                    + " of group "
                    + leftover.id);
      }
    }
  }

  private boolean isErasurePending() {
    String text = disk.erasures();
    return text != null && text.contains("pending");
  }

  private void noteRequest() {
    toErase.clear();
    for (long id : cluster.groupIds()) {
      SimulatedGroup log = cluster.group(id);
      Group group = server.group(id);
      toErase.add(new Leftover(id, group, "entries or snapshots", disk.keepsPresentLog(log)));
      SimulatedValues own = values.get(id);
      if (group != null && own != null) {
        toErase.add(
            new Leftover(
                id,
                group,
                "values",
                own.keepsCompactedValues(log.reference(), log.uncompactedCopies())));
      }
    }
  }

  /** Returns the work on the disk that has not ended. */
  Optional<String> unfinished() {
    if (isLow()) {
      return Optional.of("the disk of " + server.name() + " stays low");
    }
    return isErasurePending()
        ? Optional.of("the erasure at " + server.name() + " does not end")
        : Optional.empty();
  }
}
