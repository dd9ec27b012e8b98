package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.recovery.DataFolderNames;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.value.ValueFormat;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of a data folder from etcd: its files, and their checks at a start. Files of etcd
 * in the same folder are never changed. No server starts with a conversion that was interrupted.
 */
public final class Conversion {
  /** The name under which a recovery keeps the identity of the node. */
  private static final String RECOVERED = DataFolderNames.MEMBER + ".before-recovery";

  /** An empty file beside etcd's database. The same database without it was restored later. */
  private static final String SUPERSEDED = "superseded-by-raftkv";

  private final Path folder;
  private final EtcdFiles etcd;

  public Conversion(Path dataFolder) {
    this.folder = dataFolder;
    this.etcd = new EtcdFiles(dataFolder);
  }

  /**
   * Returns why no server may start with the folder, and what to do; null if one may. Changes
   * nothing.
   */
  public @Nullable String startRejectionReason() throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    if (mark != null && !mark.isComplete()) {
      return "the conversion of " + folder + " was interrupted; run raftkv convert again";
    }
    if (new MemberFolder(folder, null).exists()) {
      return folder
          + " is a data folder of bin/etcd; name "
          + MemberFolder.dataIn(folder)
          + " as storage.data_dir, and "
          + MemberFolder.raftIn(folder)
          + " as raft.raft_dir";
    }
    if (!etcd.exist()) {
      return null;
    }
    String command = "raftkv convert --from-etcd " + folder + " --data-dir " + folder;
    String problem;
    if (mark == null || newestSnapshot() == 0) {
      problem = folder + " holds data of etcd";
    } else if (!mark.fingerprint().equals(etcd.fingerprint())) {
      problem = "etcd has written to " + folder + " since its conversion";
    } else if (mark.hasServed() && Files.notExists(etcd.database().resolveSibling(SUPERSEDED))) {
      problem = "data of etcd were restored into " + folder + " after its conversion";
    } else {
      return null;
    }
    return ownData().isEmpty()
        ? problem + "; stop etcd, and convert its data with: " + command
        : problem
            + ", and RaftKV has data there, too; to continue with RaftKV's, move "
            + etcd.member()
            + " away; to continue with etcd's, move everything else away, and run: "
            + command;
  }

  /**
   * Returns the addresses of the members with which a converted node creates its cluster, by name.
   * Returns none if the folder was not converted, or has a later snapshot, or was recovered.
   */
  public Map<String, String> initialMembers() throws IOException {
    return seedMark().members();
  }

  /**
   * Returns what tells etcd's cluster from others with the same data; empty in the cases of {@link
   * #initialMembers}.
   */
  public String origin() throws IOException {
    return seedMark().origin();
  }

  /** Returns where etcd must have stopped before the node first serves. */
  public EtcdPeers etcdPeers() throws IOException {
    return seedMark().peers();
  }

  /** Drops the {@link #etcdPeers}. Only for the server, which holds the folder's lock. */
  public void forgetEtcdPeers() throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    if (mark != null) {
      new ConversionMark(
              mark.index(),
              mark.fingerprint(),
              mark.members(),
              mark.origin(),
              mark.hasServed(),
              EtcdPeers.NONE)
          .write(folder);
    }
  }

  private ConversionMark seedMark() throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    return mark != null
            && mark.index() == newestSnapshot()
            && ownData().stream().noneMatch(name -> name.startsWith(RECOVERED))
        ? mark
        : ConversionMark.BEGUN;
  }

  /** Returns the index of the newest snapshot; 0 if there is none. */
  private long newestSnapshot() throws IOException {
    Path path = folder.resolve(DataFolderNames.SNAPSHOTS);
    List<SnapshotFolder.Stored> stored =
        Files.exists(path) ? new SnapshotFolder(NioFolder.existing(path)).newestFirst() : List.of();
    return stored.isEmpty() ? 0 : stored.getFirst().index();
  }

  /** Returns the files with data of RaftKV, except for the snapshot of an earlier conversion. */
  private List<String> ownData() throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    boolean hasOnlySeed = mark != null && (!mark.isComplete() || mark.index() == newestSnapshot());
    return ExistingData.of(folder).stream()
        .filter(
            name ->
                name.startsWith(DataFolderNames.LOG + "/")
                    || name.startsWith(DataFolderNames.SHARDS + "/")
                    || name.startsWith(DataFolderNames.MEMBER)
                    || (name.startsWith(DataFolderNames.SNAPSHOTS + "/") && !hasOnlySeed))
        .toList();
  }

  /**
   * Fails if the folder has data of RaftKV. A conversion that no server has used may be replaced.
   */
  public void requireUnused() throws IOException {
    if (new MemberFolder(folder, null).exists()) {
      throw new IOException(
          MemberFolder.dataIn(folder)
              + " holds data of RaftKV; nothing was changed: convert into a new folder");
    }
    List<String> existing = ownData();
    if (!existing.isEmpty()) {
      throw new IOException(
          folder
              + " holds data of RaftKV: "
              + ExistingData.describe(existing)
              + "; nothing was changed: convert into a new folder, or move everything but etcd's folder member away");
    }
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
    try (Closeable _ = lock()) {
      requireUnused();
      ConversionMark.BEGUN.write(folder);
    }
    DataKeys keys = StoredKeys.create(folder, masters); // takes the lock itself
    try (Closeable _ = lock()) {
      Folder files = NioFolder.at(folder.resolve(DataFolderNames.SNAPSHOTS), keys);
      for (String name : files.list()) {
        if (SnapshotFolder.isSnapshot(name)
            || SnapshotFolder.isUnfinished(name)
            || ValueFormat.isValueFile(name)) {
          files.delete(name);
        }
      }
      SnapshotFolder snapshots = new SnapshotFolder(files);
      SnapshotFolder.Written written = snapshots.write(state, history, System.currentTimeMillis());
      var _ = snapshots.load(written.stored(), new StateCheck());
    } catch (MalformedBytesException e) {
      throw new IOException("the new snapshot cannot be read again: " + e.getMessage(), e);
    }
  }

  /**
   * Lets servers start with the written state.
   *
   * @param fingerprint the folder's {@link EtcdFiles#fingerprint} from before etcd's data were read
   * @param members the addresses of the initial members, by name; empty if the settings name them
   */
  public void complete(String fingerprint, Map<String, String> members, String origin)
      throws IOException {
    complete(fingerprint, members, origin, EtcdPeers.NONE);
  }

  /** Lets servers start with the written state, once etcd has stopped at these peers. */
  public void complete(
      String fingerprint, Map<String, String> members, String origin, EtcdPeers peers)
      throws IOException {
    try (Closeable _ = lock()) {
      new ConversionMark(newestSnapshot(), fingerprint, members, origin, false, peers)
          .write(folder);
    }
  }

  /** Returns whether the folder has a complete conversion of these files as they are now. */
  public boolean isOf(EtcdFiles source) throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    return mark != null && mark.isComplete() && mark.fingerprint().equals(source.fingerprint());
  }

  /**
   * Notes that the node serves. From then on, a start notices a restore of the very snapshot that
   * was converted. Only for the server, which holds the folder's lock.
   */
  public void markServed() throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    if (mark == null || mark.hasServed()) {
      return;
    }
    if (etcd.exist()) {
      Folder snap = NioFolder.at(etcd.member().resolve("snap"));
      if (!snap.list().contains(SUPERSEDED)) {
        snap.create(SUPERSEDED).close();
      }
      snap.sync();
    }
    new ConversionMark(
            mark.index(), mark.fingerprint(), mark.members(), mark.origin(), true, EtcdPeers.NONE)
        .write(folder);
  }

  /** Returns whether a conversion was begun and not completed. */
  public boolean isInterrupted() throws IOException {
    ConversionMark mark = ConversionMark.of(folder);
    return mark != null && !mark.isComplete();
  }

  /** Returns whether the folder has a snapshot, or has belonged to a cluster. */
  public boolean hasState() throws IOException {
    return newestSnapshot() > 0 || !ownData().isEmpty();
  }

  /** Returns whether the node has nothing but a conversion, because it has never had a leader. */
  public boolean isDisposable(OfflineMember member) throws IOException, UnreadableBytesException {
    if (isInterrupted() || ownData().isEmpty()) {
      return true;
    }
    return seedMark().isComplete()
        && (member.identity() == null
            || member.isNew()
            || (member.read(Long.MAX_VALUE, _ -> {}) instanceof OfflineMember.Log.Sound log
                && log.last() < log.first()));
  }

  /** Removes the identity and the empty log of a node that {@link #isDisposable}. */
  public void discard(OfflineMember member, Path raftFolder)
      throws IOException, UnreadableBytesException {
    try (Closeable _ = lock()) {
      ConversionMark.BEGUN.write(folder);
      OfflineMember.Identity identity = member.identity();
      if (identity != null) {
        WorkFolder.remove(raftFolder.resolve(identity.clusterId()));
        NioFolder.at(raftFolder).sync();
      }
      Files.deleteIfExists(folder.resolve(DataFolderNames.MEMBER));
      Files.deleteIfExists(folder.resolve(DataFolderNames.MEMBER + ".tmp"));
    }
  }

  /** Leaves the initial members to the settings. */
  public void forgetMembers() throws IOException {
    ConversionMark mark = seedMark();
    if (!mark.members().isEmpty() || !mark.peers().all().isEmpty()) {
      complete(mark.fingerprint(), Map.of(), mark.origin());
    }
  }

  private Closeable lock() throws IOException {
    Closeable lock =
        NioFolder.at(folder.resolve(DataFolderNames.LOG)).tryLock(DataFolderNames.LOCK);
    if (lock == null) {
      throw new IOException(folder + " is in use by a server or another tool; stop that first");
    }
    return lock;
  }
}
