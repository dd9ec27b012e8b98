package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.startup.StartupErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The start of a node in a data folder that has etcd's data, or was converted from them. */
final class ConvertedStart {
  private ConvertedStart() {}

  /** Returns why the node must not start, or null. Changes nothing. */
  static @Nullable String rejectionReason(Configuration configuration) {
    Path data = configuration.value(Settings.DATA_DIR);
    Conversion conversion = new Conversion(data);
    try {
      String reason = conversion.startRejectionReason();
      if (reason != null
          || !configuration.value(Settings.RAFT_ENABLED)
          || Files.exists(MemberSnapshots.memberFile(data))) {
        return reason;
      }
      Map<String, String> members = conversion.initialMembers();
      String name = configuration.value(Settings.NODE_ID);
      String address = configuration.value(Settings.RAFT_ADDR).toString();
      return members.isEmpty() || address.equals(members.get(name))
          ? null
          : data
              + " was converted for the members "
              + members
              + ", but this node is "
              + name
              + "="
              + address
              + "; correct its name or address, or run raftkv convert again with --initial-cluster";
    } catch (IOException e) {
      return StartupErrors.storing(e, data, configuration.logFolder());
    }
  }

  /**
   * Returns how the node gets into its cluster. The members of a conversion replace those in the
   * settings, which etcd ignores after its first start, so that they are often outdated. For the
   * same reason, etcd's data stand for its token.
   */
  static StartMode mode(Path data, StartMode configured) {
    try {
      Conversion conversion = new Conversion(data);
      Map<String, String> members = conversion.initialMembers();
      if (!members.isEmpty()) {
        return new StartMode.CreateTogether(members, false, conversion.origin());
      }
      return configured instanceof StartMode.CreateTogether all
          ? new StartMode.CreateTogether(
              all.members(), all.rejoins(), all.name() + conversion.origin())
          : configured;
    } catch (IOException reportedByTheStart) {
      return new StartMode.ExistingDataOnly();
    }
  }
}
