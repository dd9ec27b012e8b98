package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.storage.directory.ConversionMark;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.PeerLinks;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The rules by which the settings and the data directory decide how a node starts. */
final class StartRules {
  private static final Logger LOG = LogManager.getLogger(StartRules.class);

  private StartRules() {}

  /** Returns why the data folder does not fit the settings; null if it does. */
  static @Nullable String rejectionReason(Configuration configuration, DataDirectory directory) {
    boolean inCluster = configuration.value(Settings.RAFT_ENABLED);
    Purpose purpose = inCluster ? Purpose.SERVE_IN_CLUSTER : Purpose.SERVE_ALONE;
    return switch (Plan.of(directory, purpose)) {
      case Plan.Refused no -> no.reason();
      case Plan.Proceed(Map<String, String> members) -> {
        String name = configuration.value(Settings.NODE_ID);
        String address = configuration.value(Settings.RAFT_ADDR).toString();
        yield members.isEmpty() || address.equals(members.get(name))
            ? ClockJumpFile.rejectionReason(directory.path())
            : "%s was converted for the members %s, but this node is %s=%s; correct its name or address, or run raftkv convert again with --initial-cluster"
                .formatted(directory.path(), members, name, address);
      }
    };
  }

  /**
   * Returns how the node gets its data at its first start. With both the initial members and a
   * member to join in the settings, a node joins if it is not an initial member, or has lost its
   * data. The same settings therefore suit all nodes, and never need a change.
   *
   * <p>The members of a conversion replace those in the settings, which etcd ignores after its
   * first start, so that they are often outdated. For the same reason, etcd's data stand for its
   * token.
   */
  static StartMode startMode(Configuration configuration, ConversionMark converted) {
    if (!converted.members().isEmpty()) {
      return new StartMode.CreateTogether(converted.members(), false, converted.origin());
    }
    Map<String, String> members = configuration.value(Settings.INITIAL_CLUSTER);
    boolean joins = !configuration.value(Settings.JOIN_ADDR).isEmpty();
    if (configuration.value(MemberSettings.AWAIT_ADMISSION)
        || (joins && !members.containsKey(configuration.value(Settings.NODE_ID)))) {
      return new StartMode.Join();
    }
    // A lone node whose list counts may be a member that has lost its disk and its real list.
    boolean isListedAlone =
        !joins
            && voterList(configuration).isBinding()
            && members.equals(
                Map.of(
                    configuration.value(Settings.NODE_ID),
                    configuration.value(Settings.RAFT_ADDR).toString()));
    if (!members.isEmpty() && !isListedAlone) {
      return new StartMode.CreateTogether(
          members, joins, configuration.value(MemberSettings.CLUSTER_NAME) + converted.origin());
    }
    // Only nodes on other machines can outlive this node's disk.
    boolean mayHavePeers =
        PeerLinks.exposedAddress(configuration).isPresent() && !configuration.isOfEtcd();
    return isListedAlone || configuration.value(Settings.BOOTSTRAP)
        ? new StartMode.CreateAlone(mayHavePeers)
        : new StartMode.ExistingDataOnly();
  }

  /**
   * Returns whether the node has set its data aside. Its cluster exists, so it must create none.
   */
  static boolean isRejoining(Configuration configuration, DataDirectory directory) {
    return directory.has(DataDirectory.REMOVED)
        && !directory.has(DataDirectory.MEMBER)
        && directory.newestSnapshot() == 0
        && !configuration.value(Settings.JOIN_ADDR).isEmpty();
  }

  /**
   * Returns the voters in the settings. Those of etcd's flags are often outdated, and count for
   * nothing.
   */
  static VoterList voterList(Configuration configuration) {
    Map<String, String> voters = configuration.value(Settings.INITIAL_CLUSTER);
    return configuration.isOfEtcd()
        ? VoterList.NONE
        : new VoterList(
            configuration.value(MemberSettings.CLUSTER_NAME),
            voters,
            configuration.value(MemberSettings.FOLLOW_LIST) && !voters.isEmpty());
  }

  /** Records outside the folder of the log that a standalone server has one. Blocks. */
  static void markLog(DataDirectory directory) {
    Path data = directory.path();
    try {
      if (!directory.has(DataDirectory.HAS_LOG) && DataDirectory.read(data).hasLogFiles()) {
        NioFolder.mark(data.resolve(DataDirectory.HAS_LOG));
      }
    } catch (IOException e) { // a server with a full disk must still start
      LOG.warn("the next start cannot notice a missing log: {}", IoReason.of(e));
    }
  }
}
