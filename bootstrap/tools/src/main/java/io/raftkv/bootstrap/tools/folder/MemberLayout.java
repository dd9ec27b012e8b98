package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;

/**
 * The settings of a node whose files lie below {@code member/}, as those of {@code bin/etcd} do.
 */
public final class MemberLayout {
  private MemberLayout() {}

  /** Returns the settings with the folders that {@code bin/etcd} has created, if it has. */
  public static Configuration located(Configuration given) {
    MemberFolder folder = new MemberFolder(given.value(Settings.DATA_DIR), null);
    return folder.exists() ? within(folder, given) : given;
  }

  /** Returns the settings with the data and the Raft log in this folder. */
  public static Configuration within(MemberFolder folder, Configuration given) {
    Configuration moved = given.with(Settings.DATA_DIR, folder.data().toString());
    // --print-config names the default of the Raft log's folder as if it were set.
    return given.raftFolder().equals(folder.root().resolve(DataDirectory.RAFT))
            || !given.isSet(Settings.RAFT_DIR)
        ? moved.with(Settings.RAFT_DIR, folder.raft().toString())
        : moved;
  }
}
