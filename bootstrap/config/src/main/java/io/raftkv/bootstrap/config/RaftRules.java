package io.raftkv.bootstrap.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The consistency checks across the {@code raft.*} settings. */
final class RaftRules {
  private RaftRules() {}

  /**
   * Lets a node whose list counts join through the other listed nodes, unless it has other
   * addresses for that. Without any, new nodes would create an empty cluster beside the one that
   * they are to grow.
   */
  static void implyJoinAddresses(Map<String, Configuration.Assigned> values) {
    Configuration given = new Configuration(values);
    if (given.value(MemberSettings.FOLLOW_LIST) && given.value(Settings.JOIN_ADDR).isEmpty()) {
      List<String> others =
          given.value(Settings.INITIAL_CLUSTER).entrySet().stream()
              .filter(listed -> !listed.getKey().equals(given.value(Settings.NODE_ID)))
              .map(listed -> "raft://" + listed.getValue())
              .toList();
      values.put(
          Settings.JOIN_ADDR.name(),
          new Configuration.Assigned(
              String.join(",", others), others, given.origin(Settings.INITIAL_CLUSTER)));
    }
  }

  static void check(Configuration configuration) throws ConfigException {
    List<Setting<?>> given = new ArrayList<>();
    if (configuration.value(Settings.BOOTSTRAP)) {
      given.add(Settings.BOOTSTRAP);
    }
    if (!configuration.value(Settings.INITIAL_CLUSTER).isEmpty()) {
      given.add(Settings.INITIAL_CLUSTER);
    } else if (!configuration.value(Settings.JOIN_ADDR).isEmpty()) {
      given.add(Settings.JOIN_ADDR); // beside initial_cluster it is for a node that lost its data
    }
    if (configuration.value(MemberSettings.AWAIT_ADMISSION)) {
      given.add(MemberSettings.AWAIT_ADMISSION);
    }
    if (configuration.value(MemberSettings.LEARNER)
        && (configuration.value(Settings.JOIN_ADDR).isEmpty()
            || configuration
                .value(Settings.INITIAL_CLUSTER)
                .containsKey(configuration.value(Settings.NODE_ID)))) {
      throw configuration.error(
          MemberSettings.LEARNER,
          "a learner needs raft.join_addr, and is no member of raft.initial_cluster");
    }
    if (given.size() > 1) {
      throw configuration.error(
          given.get(1),
          "a node can start or join its cluster in one way only, and "
              + given.getFirst().name()
              + " is set too; keep one of them");
    }
    if (!given.isEmpty() && !configuration.value(Settings.RAFT_ENABLED)) {
      throw configuration.error(
          given.getFirst(), "a node alone has no cluster; set raft.enabled as well");
    }
    HostPort address = configuration.value(Settings.RAFT_ADDR);
    if (address.isEveryInterface() || address.port() == 0) {
      throw configuration.error(
          Settings.RAFT_ADDR, "it must name a host and a port that peers can call");
    }
    if (configuration.electionTimeout().compareTo(configuration.heartbeatTimeout()) <= 0) {
      throw configuration.error(
          Settings.ELECTION_TIMEOUT,
          "it must be longer than raft.heartbeat_timeout, "
              + configuration.text(Settings.HEARTBEAT_TIMEOUT));
    }
  }
}
