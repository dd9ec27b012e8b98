package io.raftkv.adapters.raft.swap;

import io.raftkv.adapters.raft.message.PeerMessage;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member's report on its swap. Each member sends its own, and gets the other's in return.
 *
 * @param etcdCluster etcd's id of the member's cluster; 0 if the member does not come from a swap
 * @param voters the voters at the end of the member's log, or those of its seed once it runs
 * @param seed the seed that the member has stored, or from which its cluster began
 * @param snapshotKey the cluster id with which the seed's snapshot is fetched from this member
 */
record SwapStatus(
    Stage stage,
    long etcdCluster,
    FormerMember member,
    EtcdPosition position,
    List<FormerMember> voters,
    @Nullable Seed seed,
    UUID snapshotKey) {

  static final UUID NO_KEY = new UUID(0, 0);

  /** The stages of a member. */
  enum Stage {
    /** The member has had no leader, and may still take another seed. */
    UNDECIDED,
    CONVERTING,
    /** The member came too late for the seed, and asks to be admitted. */
    JOINING,
    /** The member's cluster has had a leader, and expects the caller. */
    ADMITTING,
    /** The member's cluster has had a leader, and has no place for the caller's files of etcd. */
    ESTABLISHED
  }

  SwapStatus {
    voters = List.copyOf(voters);
  }

  boolean hasHadLeader() {
    return stage == Stage.ADMITTING || stage == Stage.ESTABLISHED;
  }

  boolean holds(@Nullable Seed other) {
    return seed != null && seed.equals(other) && stage != Stage.JOINING;
  }

  SwapStatus with(Stage next, @Nullable Seed stored) {
    return new SwapStatus(
        next, etcdCluster, member, position, voters, stored, stored == null ? NO_KEY : stored.id());
  }

  PeerMessage.Swap message() {
    return new PeerMessage.Swap(
        List.of(
            stage.name(),
            Long.toHexString(etcdCluster),
            member.text(),
            position.text(),
            FormerMember.textOf(voters),
            seed == null ? "" : seed.text(),
            snapshotKey.toString()));
  }

  /** Returns the report in a message; null if it has none that this version can read. */
  static @Nullable SwapStatus in(@Nullable PeerMessage message) {
    if (!(message instanceof PeerMessage.Swap(List<String> fields)) || fields.size() < 7) {
      return null;
    }
    try {
      return new SwapStatus(
          Stage.valueOf(fields.get(0)),
          Long.parseUnsignedLong(fields.get(1), 16),
          FormerMember.parse(fields.get(2)),
          EtcdPosition.parse(fields.get(3)),
          FormerMember.parseAll(fields.get(4)),
          Seed.parse(fields.get(5)),
          UUID.fromString(fields.get(6)));
    } catch (IllegalArgumentException unknown) {
      return null;
    }
  }
}
