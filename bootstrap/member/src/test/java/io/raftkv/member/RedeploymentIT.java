package io.raftkv.member;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the list, the addresses and the disks of real processes from a seed, and kills and pauses
 * them. All the while they use the four recipes. {@code -Draftkv.seed} repeats a run's steps, and
 * {@code -Draftkv.rounds} takes all steps that many times.
 */
final class RedeploymentIT {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

  private final long seed = Long.getLong("raftkv.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final Map<String, String> list = new TreeMap<>();
  private final Map<String, Integer> disks = new HashMap<>();
  private final Instances instances;

  private enum Step {
    RESIZE,
    NEW_ADDRESSES,
    EXCHANGED_ADDRESSES,
    NEW_DISK,
    NEW_MACHINE,
    FORMER_LONER,
    KILLED_LEADER,
    PAUSED_LEADER
  }

  RedeploymentIT(@TempDir Path folder) {
    instances = new Instances(folder);
  }

  @AfterEach
  void close() {
    instances.close();
  }

  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS) // each wait has a deadline
  void theClusterFollowsItsListAndTheRecipesHold() throws Exception {
    IO.println("-Draftkv.seed=" + seed);
    NAMES.subList(0, 3).forEach(name -> list.put(name, Members.address()));
    deploy(false);
    awaitList();
    for (int round = Integer.getInteger("raftkv.rounds", 1); round > 0; round--) {
      List<Step> steps = new ArrayList<>(List.of(Step.values()));
      Collections.shuffle(steps, random);
      for (Step step : steps) {
        IO.println(Instant.now() + " " + step + " from " + text());
        take(step);
        awaitList();
      }
    }
  }

  private String text() {
    return list.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
  }

  private String any(boolean isListed) {
    List<String> names = NAMES.stream().filter(name -> list.containsKey(name) == isListed).toList();
    return names.get(random.nextInt(names.size()));
  }

  private void take(Step step) throws Exception {
    String one = any(true);
    switch (step) {
      case RESIZE -> {
        var _ = list.size() > 3 ? list.remove(one) : list.put(any(false), Members.address());
      }
      case NEW_ADDRESSES -> list.replaceAll((_, _) -> Members.address());
      case EXCHANGED_ADDRESSES -> {
        List<String> addresses = new ArrayList<>(list.values());
        Collections.rotate(addresses, 1);
        list.replaceAll((_, _) -> addresses.removeFirst());
      }
      case NEW_DISK -> {
        disks.merge(one, 1, Integer::sum);
        list.computeIfPresent(
            one, (_, address) -> random.nextBoolean() ? address : Members.address());
      }
      case NEW_MACHINE -> {
        String successor = any(false);
        String address = list.remove(one);
        list.put(successor, random.nextBoolean() ? address : Members.address());
      }
      case FORMER_LONER -> replaceByLoner(one);
      case KILLED_LEADER, PAUSED_LEADER -> {
        interruptLeader(step == Step.KILLED_LEADER);
        return;
      }
    }
    deploy(step != Step.EXCHANGED_ADDRESSES && random.nextBoolean());
  }

  /**
   * Gives an instance the data of a cluster of its own, sees that it stays out, and empties its
   * disk.
   */
  private void replaceByLoner(String name) throws Exception {
    instances.stop(name, false);
    disks.merge(name, 1, Integer::sum);
    try (RaftKvMember alone =
        RaftKvMember.builder(name, instances.directory(directory(name)))
            .members(name + "=127.0.0.1:0")
            .start()) {
      Members.ready(alone);
    }
    Set<String> others = instances.names();
    for (String other : others) { // so that its start finds nobody who objects
      instances.stop(other, false);
    }
    start(name);
    instances.await(name, "health", why -> why.contains("this node lists"));
    for (String other : others) {
      start(other);
    }
    instances.await(name, "health", why -> why.contains("belong to another cluster"));
    disks.merge(name, 1, Integer::sum);
  }

  /** The others go on and compact the history, so the copy of the absent one must begin anew. */
  private void interruptLeader(boolean kills) throws Exception {
    String leader =
        list.keySet().stream()
            .filter(name -> instances.ask(name, "leads").equals("true"))
            .findAny()
            .orElse(any(true));
    String other =
        list.keySet().stream().filter(name -> !name.equals(leader)).findAny().orElseThrow();
    if (kills) {
      instances.stop(leader, true);
    } else {
      instances.signal(leader, "STOP");
    }
    instances.await(other, "instances", names -> !names.isEmpty() && !names.contains(leader));
    instances.await(other, "compact", revision -> revision.matches("[1-9][0-9]*"));
    if (kills) {
      start(leader);
    } else {
      instances.signal(leader, "CONT");
    }
  }

  private String directory(String name) {
    return name + disks.getOrDefault(name, 0);
  }

  private void start(String name) throws IOException {
    instances.start(name, directory(name), text());
  }

  private void deploy(boolean isRolling) throws Exception {
    for (String name : instances.names()) {
      if (!isRolling || !list.containsKey(name)) {
        instances.stop(name, random.nextBoolean());
      }
    }
    List<String> order = new ArrayList<>(list.keySet());
    Collections.shuffle(order, random);
    for (String name : order) {
      instances.stop(name, random.nextBoolean());
      start(name);
      if (isRolling) {
        var _ = instances.ask(name, "health"); // it has read its data
      }
    }
  }

  private void awaitList() {
    list.keySet().forEach(name -> instances.await(name, "voters", text()::equals));
    instances.awaitCalm();
  }
}
