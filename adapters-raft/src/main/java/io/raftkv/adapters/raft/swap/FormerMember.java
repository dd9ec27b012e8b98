package io.raftkv.adapters.raft.swap;

import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member of the etcd cluster that is being swapped.
 *
 * @param id etcd's id of the member
 * @param name its node id
 * @param address the {@code host:port} at which peers reach it
 */
public record FormerMember(long id, String name, String address) {

  /** Returns whether the condition holds for the ids of more than half of the voters. */
  static boolean isMajority(List<FormerMember> voters, LongPredicate holds) {
    return 2 * voters.stream().mapToLong(FormerMember::id).filter(holds).count() > voters.size();
  }

  boolean isIn(List<FormerMember> members) {
    return members.stream().anyMatch(one -> one.id == id);
  }

  static String textOf(List<FormerMember> members) {
    return members.stream().map(FormerMember::text).collect(Collectors.joining(","));
  }

  static List<FormerMember> parseAll(String text) {
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(",", -1)).map(FormerMember::parse).toList();
  }

  String text() {
    return Long.toHexString(id) + "=" + name + "=" + address;
  }

  static FormerMember parse(String text) {
    String[] parts = text.split("=", 3);
    if (parts.length != 3) {
      throw new IllegalArgumentException("no member: " + text);
    }
    return new FormerMember(Long.parseUnsignedLong(parts[0], 16), parts[1], parts[2]);
  }
}
