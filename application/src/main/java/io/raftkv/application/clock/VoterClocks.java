package io.raftkv.application.clock;

import io.raftkv.application.clock.PeerClocks.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clocks of a cluster's voters at one moment.
 *
 * @param voters the number of all voters
 * @param ownWall this node's wall clock; null if the node does not vote
 * @param others the recent readings of the other voters, by name
 */
record VoterClocks(int voters, @Nullable Offset ownWall, Map<String, Reading> others) {
  private int majority() {
    return voters / 2 + 1;
  }

  /** Returns these clocks without the readings that were asked for up to this monotonic time. */
  VoterClocks askedAfter(long micros) {
    Map<String, Reading> later = new TreeMap<>(others);
    later.values().removeIf(reading -> reading.askedMicros() <= micros);
    return new VoterClocks(voters, ownWall, later);
  }

  private List<Offset> walls() {
    return Stream.concat(Stream.ofNullable(ownWall), others.values().stream().map(Reading::wall))
        .toList();
  }

  /**
   * Returns the offsets that no majority of the wall clocks contradicts. A majority has reached the
   * lower bound, and a majority has not passed the upper one. Returns null if too few are known.
   */
  @Nullable Offset ofMajority() {
    List<Offset> walls = walls();
    return walls.size() < majority() ? null : bounds(walls, majority());
  }

  /** Returns the same for a majority of the known clocks, of which there must be one. */
  Offset ofKnown() {
    List<Offset> walls = walls();
    return bounds(walls, walls.size() / 2 + 1);
  }

  private static Offset bounds(List<Offset> clocks, int majority) {
    long[] least = clocks.stream().mapToLong(Offset::least).sorted().toArray();
    long[] most = clocks.stream().mapToLong(Offset::most).sorted().toArray();
    return new Offset(least[clocks.size() - majority], most[majority - 1]);
  }

  /** Returns whether a majority of the wall clocks agrees with the offset. */
  boolean confirm(long offset) {
    return walls().stream().filter(wall -> wall.isNear(offset)).count() >= majority();
  }

  /** Returns the store's times of the other voters. */
  List<Offset> storeTimes() {
    return others.values().stream().map(Reading::store).filter(Objects::nonNull).toList();
  }

  /** Returns whether another voter has this time, and a majority has once confirmed it there. */
  boolean isConfirmedElsewhere(long offset) {
    return others.values().stream()
        .anyMatch(one -> one.isConfirmed() && one.store() != null && one.store().isNear(offset));
  }

  /** Returns whether a majority has responded, this node included if it votes. */
  boolean hasMajority() {
    return walls().size() >= majority();
  }

  /** Returns whether other nodes vote, but none of them has responded. */
  boolean isAlone() {
    return others.isEmpty() && (voters > 1 || ownWall == null);
  }

  /**
   * Returns the range of the store's times, without those that a majority contradicts. It includes
   * this node's own, and is no wider than the readings prove.
   */
  Offset storeRange(long own) {
    List<Offset> times = new ArrayList<>(storeTimes());
    if (ownWall != null || times.isEmpty()) {
      times.add(new Offset(own, own));
    }
    int needed = Math.min(majority(), times.size());
    long[] least = times.stream().mapToLong(Offset::least).sorted().toArray();
    long[] most = times.stream().mapToLong(Offset::most).sorted().toArray();
    long earliest = most[times.size() - needed];
    long latest = least[needed - 1];
    return new Offset(
        own - earliest > Offset.TOLERANCE ? earliest : own,
        latest - own > Offset.TOLERANCE ? latest : own);
  }

  /** Returns the other voters whose wall clock or store's time is not near the given one. */
  List<String> differingFrom(Offset wall, long store) {
    return others.entrySet().stream()
        .filter(
            entry -> {
              Offset theirs = entry.getValue().store();
              return !entry.getValue().wall().isNear(wall.least())
                  || (theirs != null && !theirs.isNear(store));
            })
        .map(Map.Entry::getKey)
        .toList();
  }
}
