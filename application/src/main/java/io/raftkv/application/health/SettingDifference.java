package io.raftkv.application.health;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A setting on which the members of a cluster do not agree.
 *
 * @param nodes the names of the nodes by their values, in words for people
 */
public record SettingDifference(String setting, Map<String, List<String>> nodes) {
  /** Returns a text such as {@code backup.keep is 7 at n1 and n2, but 3 at n3}. */
  public String text() {
    return nodes.entrySet().stream()
        .map(value -> value.getKey() + " at " + Quorum.names(value.getValue()))
        .collect(Collectors.joining(", but ", setting + " is ", ""));
  }
}
