package io.raftkv.system.operations;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The features of one seed.
 *
 * @param members the size of the first primary's cluster; 0 for a standalone server
 * @param standbyMembers the same for the first standby
 * @param shards whether a primary has a shard, if it is a cluster
 */
record Features(
    int members,
    boolean shards,
    boolean encryption,
    boolean auth,
    boolean largeValues,
    Standby standby,
    int standbyMembers) {
  /** The source of a standby's changes. */
  enum Standby {
    NONE,
    PEER,
    BUCKET
  }

  static Features draw(RandomGenerator random) {
    return new Features(
        pick(random, List.of(0, 0, 1, 3, 3)),
        random.nextBoolean(),
        random.nextBoolean(),
        random.nextBoolean(),
        random.nextInt(3) > 0,
        pick(
            random,
            List.of(Standby.NONE, Standby.NONE, Standby.PEER, Standby.PEER, Standby.BUCKET)),
        pick(random, List.of(0, 0, 1, 3)));
  }

  static <T> T pick(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
