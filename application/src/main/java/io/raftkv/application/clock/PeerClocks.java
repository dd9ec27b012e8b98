package io.raftkv.application.clock;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The last readings of the other nodes' clocks. A clock is taken to run evenly after its reading,
 * so a node that is down still contradicts a wrong clock. Thread-safe.
 */
final class PeerClocks {
  private final String ownName;
  private final Map<String, Reading> readings = new ConcurrentHashMap<>();

  /**
   * The clocks of one node.
   *
   * @param store its store's time; null if the node has none yet, or runs an earlier version
   */
  private record Reading(Offset wall, @Nullable Offset store) {}

  PeerClocks(String ownName) {
    this.ownName = ownName;
  }

  void put(String name, Offset wall, @Nullable Offset store) {
    readings.put(name, new Reading(wall, store));
  }

  boolean contains(String name) {
    return readings.containsKey(name);
  }

  /**
   * Returns the offsets that no majority of the voters' wall clocks contradicts. A majority has
   * reached the lower bound, and a majority has not passed the upper one. Returns null if too few
   * clocks are known.
   */
  @Nullable Offset ofMajority(Collection<String> voters, Offset own) {
    List<Offset> walls = walls(voters, own);
    int majority = voters.size() / 2 + 1;
    return walls.size() < majority ? null : bounds(walls, majority);
  }

  /** Returns the same for a majority of the known clocks, of which there must be one. */
  Offset ofKnown(Collection<String> voters, Offset own) {
    List<Offset> walls = walls(voters, own);
    return bounds(walls, walls.size() / 2 + 1);
  }

  private List<Offset> walls(Collection<String> voters, Offset own) {
    List<Offset> walls = new ArrayList<>();
    for (String voter : voters) {
      Reading reading = readings.get(voter);
      if (voter.equals(ownName)) {
        walls.add(own);
      } else if (reading != null) {
        walls.add(reading.wall());
      }
    }
    return walls;
  }

  private static Offset bounds(List<Offset> walls, int majority) {
    long[] least = walls.stream().mapToLong(Offset::least).sorted().toArray();
    long[] most = walls.stream().mapToLong(Offset::most).sorted().toArray();
    return new Offset(least[walls.size() - majority], most[majority - 1]);
  }

  /** Returns the store's times that the other voters have reported. */
  List<Offset> storeTimes(Collection<String> voters) {
    return voters.stream()
        .filter(voter -> !voter.equals(ownName))
        .map(readings::get)
        .filter(Objects::nonNull)
        .map(Reading::store)
        .filter(Objects::nonNull)
        .toList();
  }
}
