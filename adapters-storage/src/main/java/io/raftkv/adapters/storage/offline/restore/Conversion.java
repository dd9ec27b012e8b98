package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.ConversionMark;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotAdoption;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.value.ValueFormat;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.snapshot.StateSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of a data folder from etcd. Files of etcd in the same folder are never changed. No
 * server starts with a conversion that was interrupted.
 */
public record Conversion(Path folder) {
  /** Reads the folder, and fails if a part of it is damaged. */
  public DataDirectory found() throws IOException {
    return checked(Purpose.CONTINUE_CONVERSION);
  }

  /** Reads the folder, and fails if it is refused. */
  public DataDirectory checked(Purpose purpose) throws IOException {
    DataDirectory found = DataDirectory.read(folder);
    if (Plan.of(found, purpose) instanceof Plan.Refused no) {
      throw new IOException(no.reason());
    }
    return found;
  }

  /**
   * Writes the state as the folder's only snapshot, and verifies it. No server starts with the
   * folder until {@link #complete}.
   *
   * @param history the changes that have led to the state, the newest first
   * @param masters null for a folder without encryption
   */
  public void write(StateSource state, List<Changes> history, @Nullable MasterKeys masters)
      throws IOException {
    SnapshotHeader header = new SnapshotHeader(state.view(), System.currentTimeMillis());
    SnapshotFolder snapshots = emptied(masters);
    locked(
        Purpose.CONVERT,
        () -> {
          var _ = snapshots.writeSeed(state, header, history, () -> {});
        });
  }

  /**
   * Works as {@link #write}, with the snapshot of another member's conversion. Returns its state.
   */
  public AppliedState adopt(InputStream snapshot, @Nullable MasterKeys masters) throws IOException {
    SnapshotFolder snapshots = emptied(masters);
    OfflineFolder.Work<AppliedState> work =
        _ -> {
          try {
            return new ToolResult.Done<>(
                new SnapshotAdoption(snapshots).ofPeer(snapshot).header().view());
          } catch (MalformedBytesException e) {
            return new ToolResult.Refused<>(String.valueOf(e.getMessage()));
          }
        };
    return OfflineFolder.change(folder, Purpose.CONVERT, DataKeys.none(), work)
        .orElseThrow(IOException::new);
  }

  /** Opens the written snapshot with its history, for another member. Thread-safe. */
  public InputStream openSnapshot(DataKeys keys) throws IOException {
    SnapshotFolder snapshots =
        new SnapshotFolder(NioFolder.existing(folder.resolve(DataDirectory.SNAPSHOTS), keys));
    List<SnapshotFolder.Stored> stored = snapshots.newestFirst();
    if (stored.isEmpty()) {
      throw new IOException(folder + " has no converted state");
    }
    return snapshots.open(stored.getFirst(), true);
  }

  /** Removes the state of an earlier conversion, and notes that the node joins its cluster. */
  public void awaitAdmission(String fingerprint, String origin) throws IOException {
    var _ = emptied(null);
    var mark =
        new ConversionMark(
            ConversionMark.JOINS, fingerprint, Map.of(), origin, false, EtcdPeers.NONE);
    locked(Purpose.CONTINUE_CONVERSION, () -> mark.write(folder));
  }

  /** Begins a conversion, and returns the folder for its snapshot. */
  private SnapshotFolder emptied(@Nullable MasterKeys masters) throws IOException {
    locked(Purpose.CONVERT, () -> ConversionMark.BEGUN.write(folder));
    DataKeys keys = StoredKeys.create(folder, masters); // takes the lock itself
    Folder files = NioFolder.at(folder.resolve(DataDirectory.SNAPSHOTS), keys);
    SnapshotFolder snapshots = new SnapshotFolder(files);
    locked(
        Purpose.CONVERT,
        () -> {
          for (String name : files.list()) {
            if (SnapshotFolder.isSnapshot(name) || ValueFormat.isValueFile(name)) {
              files.delete(name);
            }
          }
          snapshots.removeUnfinished();
        });
    return snapshots;
  }

  /**
   * Lets servers start with the written state.
   *
   * @param fingerprint the folder's {@link EtcdFiles#fingerprint} from before etcd's data were read
   * @param members the addresses of the initial members, by name; empty if the settings name them
   * @param peers where etcd must have stopped first
   */
  public void complete(
      String fingerprint, Map<String, String> members, String origin, EtcdPeers peers)
      throws IOException {
    var mark =
        new ConversionMark(found().newestSnapshot(), fingerprint, members, origin, false, peers);
    locked(Purpose.CONTINUE_CONVERSION, () -> mark.write(folder));
  }

  /**
   * Notes that the node serves, so that later starts do not wait for the peers of etcd. Only for
   * the server, which holds the folder's lock.
   *
   * @param replacesEtcd whether a start must notice a restore of the very snapshot that was
   *     converted
   */
  public void markServed(boolean replacesEtcd) throws IOException {
    ConversionMark mark = found().mark();
    ConversionMark served = mark.withoutPeers(mark.hasServed() || replacesEtcd);
    if (mark.joins()) { // earlier versions would take it for an interrupted conversion
      Files.delete(folder.resolve(DataDirectory.CONVERSION));
      NioFolder.at(folder).sync();
    } else if (mark.isComplete() && !served.equals(mark)) {
      EtcdFiles etcd = new EtcdFiles(folder);
      if (replacesEtcd && etcd.exist()) {
        NioFolder.mark(etcd.superseded());
      }
      served.write(folder);
    }
  }

  /** Returns whether a node has nothing but a conversion, because it has never had a leader. */
  public static boolean isDisposable(DataDirectory found, OfflineMember member)
      throws IOException, UnreadableBytesException {
    if (found.isConversionInterrupted() || found.ownData().isEmpty()) {
      return true;
    }
    return found.seedMark().isComplete()
        && (member.identity() == null
            || member.isNew()
            || (member.read(found.mark().index(), _ -> {}) instanceof OfflineMember.Log.Sound log
                && log.last() < log.first()
                && log.acknowledged() <= found.mark().index()));
  }

  /** Removes the identity and the empty log of a node that {@link #isDisposable}. */
  public void discard(OfflineMember member, Path raftFolder)
      throws IOException, UnreadableBytesException {
    OfflineMember.Identity identity = member.identity();
    locked(
        Purpose.CONTINUE_CONVERSION,
        () -> {
          ConversionMark.BEGUN.write(folder);
          if (identity != null) {
            WorkFolder.remove(raftFolder.resolve(identity.clusterId()));
            NioFolder.at(raftFolder).sync();
          }
          Files.deleteIfExists(folder.resolve(DataDirectory.MEMBER));
          Files.deleteIfExists(folder.resolve(DataDirectory.MEMBER + ".tmp"));
        });
  }

  private void locked(Purpose purpose, SnapshotFolder.Step step) throws IOException {
    OfflineFolder.Work<Path> work =
        _ -> {
          step.run();
          return new ToolResult.Done<>(folder);
        };
    var _ =
        OfflineFolder.change(folder, purpose, DataKeys.none(), work).orElseThrow(IOException::new);
  }
}
