package io.raftkv.adapters.raft.swap;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The description of one conversion of etcd's files, whose snapshot all initial members store. Its
 * {@link #text} is stored as the conversion's origin, and so is a part of the new cluster's id.
 *
 * @param id drawn for each conversion, since two may hash a password differently
 * @param etcdCluster etcd's id of its cluster
 * @param position the end of the log that was converted
 */
public record Seed(
    UUID id,
    long etcdCluster,
    EtcdPosition position,
    List<FormerMember> voters,
    List<FormerMember> learners) {

  private static final String FORMAT = "swap-1";

  public Seed {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
  }

  /** Returns the addresses of the initial members, by name. */
  public Map<String, String> initialMembers() {
    Map<String, String> members = new TreeMap<>();
    voters.forEach(one -> members.put(one.name(), one.address()));
    return members;
  }

  /** Returns the voter or learner with this id of etcd, or null. */
  public @Nullable FormerMember member(long memberId) {
    return Stream.concat(voters.stream(), learners.stream())
        .filter(one -> one.id() == memberId)
        .findAny()
        .orElse(null);
  }

  /** Returns the voter or learner with this name, or null. */
  public @Nullable FormerMember member(String name) {
    return Stream.concat(voters.stream(), learners.stream())
        .filter(one -> one.name().equals(name))
        .findAny()
        .orElse(null);
  }

  /** Returns the stored form. */
  public String text() {
    return String.join(
        ";",
        FORMAT,
        id.toString(),
        Long.toHexString(etcdCluster),
        position.text(),
        FormerMember.textOf(voters),
        FormerMember.textOf(learners));
  }

  /**
   * Reverses {@link #text}. Returns null for the origin of any other conversion.
   *
   * @throws IllegalArgumentException if the text is damaged
   */
  public static @Nullable Seed parse(String origin) {
    String[] parts = origin.split(";", -1);
    if (parts.length != 6 || !parts[0].equals(FORMAT)) {
      return null;
    }
    return new Seed(
        UUID.fromString(parts[1]),
        Long.parseUnsignedLong(parts[2], 16),
        EtcdPosition.parse(parts[3]),
        FormerMember.parseAll(parts[4]),
        FormerMember.parseAll(parts[5]));
  }
}
