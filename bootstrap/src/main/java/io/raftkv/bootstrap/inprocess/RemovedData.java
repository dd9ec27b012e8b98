package io.raftkv.bootstrap.inprocess;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The data of a member that its cluster has removed. They move into a folder of their own, so that
 * the member can join again as a new one. Nothing is deleted.
 */
final class RemovedData {
  private static final Logger LOG = LogManager.getLogger(RemovedData.class);

  /** The file with the identity goes last. So the next start completes an interrupted move. */
  private static final List<String> ENTRIES =
      List.of(
          DataDirectory.RAFT,
          DataDirectory.SNAPSHOTS,
          DataDirectory.SHARDS,
          DataDirectory.KEYRING,
          DataDirectory.ERASURE,
          DataDirectory.CLOCK_JUMP,
          DataDirectory.MEMBER);

  private final Path data;
  private final boolean mayMove;

  RemovedData(Configuration configuration) {
    data = configuration.value(Settings.DATA_DIR);
    mayMove =
        configuration.value(MemberSettings.FOLLOW_LIST)
            && !configuration.value(Settings.JOIN_ADDR).isEmpty()
            && configuration.raftFolder().equals(data.resolve(DataDirectory.RAFT));
  }

  /**
   * Returns whether the directory has such data. A start reports an identity that cannot be read.
   */
  boolean exist() {
    var member =
        new OfflineRaftMember(
            MemberSnapshots.memberFile(data),
            data.resolve(DataDirectory.RAFT),
            new StorageBatchCodec(),
            DataKeys.none());
    try {
      OfflineMember.Identity identity = mayMove ? member.identity() : null;
      return identity != null && identity.removed();
    } catch (IOException | NewerFormatException _) {
      return false;
    }
  }

  /** Moves such data aside, unless a process uses them. Blocks. */
  void setAside() {
    if (!exist()) {
      return;
    }
    try (Closeable lock =
        NioFolder.at(data.resolve(DataDirectory.LOG)).tryLock(DataDirectory.LOCK)) {
      if (lock != null) {
        Path aside = nextFolder();
        for (String entry : ENTRIES) {
          if (Files.exists(data.resolve(entry))) {
            NioFolder.move(data.resolve(entry), aside.resolve(entry));
          }
        }
        LOG.warn(
            "this member was removed from its cluster, and asks to join as a new one; its former data are in {}",
            aside);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path nextFolder() {
    for (int number = 1; ; number++) {
      Path folder = data.resolve(DataDirectory.REMOVED).resolve(Integer.toString(number));
      if (Files.notExists(folder.resolve(DataDirectory.MEMBER))) {
        return folder;
      }
    }
  }
}
