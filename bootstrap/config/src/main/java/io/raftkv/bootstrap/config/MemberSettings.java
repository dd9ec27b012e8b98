package io.raftkv.bootstrap.config;

import java.util.List;

/**
 * The settings of how a node enters, leads and leaves its cluster, and where it listens to peers.
 */
public final class MemberSettings {
  static final SettingTable TABLE = new SettingTable();

  public static final Setting<List<HostPort>> LISTEN_ADDRS =
      TABLE.own(
          "raft.listen_addrs",
          SettingType.ADDRESS.list(),
          "",
          "where the node listens to other nodes; if empty, at raft.raft_addr, or on all "
              + "interfaces if that has a name");
  public static final Setting<String> CLUSTER_NAME =
      TABLE.own(
          "raft.cluster_name",
          SettingType.TEXT,
          "",
          "keeps new clusters with the same raft.initial_cluster apart; the same on all "
              + "first members");
  public static final Setting<Boolean> FOLLOW_LIST =
      TABLE.own(
          "raft.follow_list",
          SettingType.BOOL,
          "false",
          "at every start, raft.initial_cluster names the voters, as for a member inside a service");
  public static final Setting<Boolean> AWAIT_ADMISSION =
      TABLE.own(
          "raft.await_admission",
          SettingType.BOOL,
          "false",
          "without data, wait until an admin adds this node to a cluster");
  public static final Setting<Boolean> LEARNER =
      TABLE.own(
          "raft.learner",
          SettingType.BOOL,
          "false",
          "join through raft.join_addr as a learner, which serves clients but does not " + "vote");
  public static final Setting<Boolean> STOP_WHEN_REMOVED =
      TABLE.own(
          "raft.stop_when_removed",
          SettingType.BOOL,
          "false",
          "end the process once the node is removed from its cluster");

  public static final Setting<String> LEADER_PREFERENCE =
      TABLE.own(
          "raft.leader_preference",
          SettingType.oneOf("prefer", "neutral", "avoid"),
          "neutral",
          "how much this node wants to lead; a leader hands over to a node that wants it more");

  private MemberSettings() {}

  /** Returns the addresses on which the node listens to its peers. */
  public static List<HostPort> listenAddresses(Configuration configuration) {
    HostPort own = configuration.value(Settings.RAFT_ADDR);
    List<HostPort> given = configuration.value(LISTEN_ADDRS);
    return given.isEmpty() ? List.of(own.isLiteral() ? own : new HostPort("", own.port())) : given;
  }
}
