package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.offline.folder.ReadOnlyFolder;
import io.raftkv.adapters.storage.recovery.StartPreview;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.port.log.SnapshotStore.Skipped;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prepares one node's folders as the start of a new cluster, when the quorum of the old cluster is
 * lost for good. A new snapshot holds the newest state that the node has, including entries that
 * the old cluster may never have committed. The log and the node's identity are moved aside.
 *
 * <p>A power failure leaves one of three states: the node is unchanged; or no server starts with
 * it, and repeating the recovery finishes the work; or the folder is ready.
 */
public final class QuorumRecovery {
  private final Path dataFolder;
  private final DataKeys keys;
  private final OfflineMember member;
  private final SeedState state;
  private final boolean takesShards;
  private final List<Skipped> bad = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private boolean takesEmptyStore;

  private QuorumRecovery(
      Path dataFolder, DataKeys keys, OfflineMember member, SeedState state, boolean takesShards) {
    this.state = state;
    this.takesShards = takesShards;
    this.dataFolder = dataFolder;
    this.keys = keys;
    this.member = member;
  }

  /**
   * The state that was found. Unless this was a dry run, the folder is ready.
   *
   * @param kept the new places of the files; null after a dry run
   */
  public record Recovered(Report report, @Nullable Kept kept) {}

  /**
   * The data of the node.
   *
   * @param snapshotIndex the last entry in the newest sound snapshot; 0 without one
   * @param beyond the number of log entries after that snapshot
   * @param authState the users, API keys and revoked tokens in the state
   * @param notes a line for everything else worth knowing
   */
  public record Report(
      OfflineMember.Identity identity,
      long snapshotIndex,
      OfflineMember.Log.Sound log,
      long beyond,
      AppliedState state,
      AuthState authState,
      List<String> notes) {
    public Report {
      notes = List.copyOf(notes);
    }
  }

  /** The paths of the new snapshot and of the files that were moved aside. */
  public record Kept(String snapshot, String logAside, String identityAside) {}

  /**
   * Recovers the data of a node.
   *
   * @param dryRun whether to report only and change nothing
   * @throws IOException if a file cannot be read, or if the disk fails or is full
   */
  public static ToolResult<Recovered> of(
      Path dataFolder, DataKeys keys, OfflineMember member, boolean dryRun, Progress progress)
      throws IOException {
    try (SeedState state = new SeedState(keys)) {
      return new QuorumRecovery(dataFolder, keys, member, state, false).recover(dryRun, progress);
    }
  }

  /** Works as {@link #of}, but also for a store that has never had a write. It gets no snapshot. */
  public static ToolResult<Recovered> evenIfEmpty(
      Path dataFolder, DataKeys keys, OfflineMember member) throws IOException {
    try (SeedState state = new SeedState(keys)) {
      QuorumRecovery node = new QuorumRecovery(dataFolder, keys, member, state, false);
      node.takesEmptyStore = true;
      return node.recover(false, Progress.NONE);
    }
  }

  /** Loads the newest state of any group, and changes no file. */
  static ToolResult<Recovered> read(
      Path dataFolder, DataKeys keys, OfflineMember member, SeedState into) throws IOException {
    return new QuorumRecovery(dataFolder, keys, member, into, true).recover(true, Progress.NONE);
  }

  private ToolResult<Recovered> recover(boolean dryRun, Progress progress) throws IOException {
    OfflineFolder.Work<Recovered> work = folder -> run(folder.snapshots(), dryRun, progress);
    try {
      // A folder without an identity is refused, and must not even get a lock file.
      return dryRun || member.identity() == null
          ? OfflineFolder.read(dataFolder, Purpose.RECOVER, keys, Progress.NONE, work)
          : OfflineFolder.change(dataFolder, Purpose.RECOVER, keys, work);
    } catch (UnreadableBytesException e) {
      return new ToolResult.Refused<>(String.valueOf(e.getMessage()));
    } catch (UnreadableValueException e) {
      return refused(e.getMessage() + ": recover another node of the cluster, or restore a backup");
    }
  }

  private ToolResult<Recovered> run(Folder files, boolean dryRun, Progress progress)
      throws IOException, UnreadableBytesException {
    OfflineMember.Identity identity = member.identity();
    if (identity == null) {
      return new ToolResult.Refused<>(
          "%s belongs to no node of a cluster: there is no %s in it; a server alone starts with it, raftkv migrate makes it the first of a cluster, and what was recovered or restored starts with raft.bootstrap"
              .formatted(dataFolder, DataDirectory.MEMBER));
    }
    SnapshotFolder read = new SnapshotFolder(new ReadOnlyFolder(files, true, progress));
    progress.expect(read.newestBytes());
    SnapshotHeader loaded = state.target().loadNewest(read, bad);
    long covered = loaded == null ? 0 : loaded.view().appliedIndex();
    bad.forEach(snapshot -> notes.add(snapshot.reason()));
    return switch (member.read(covered, state.target()::apply)) {
      case OfflineMember.Log.Missing(String folder) ->
          refused(
              "the log of node "
                  + identity.nodeId()
                  + " is not in "
                  + folder
                  + ": give the folder that the node has as raft.raft_dir by --raft-dir");
      case OfflineMember.Log.Damaged(String what) ->
          refused(
              what
                  + ": recover another node of the cluster, or restore a snapshot or backup into a"
                  + " new folder");
      case OfflineMember.Log.Sound log -> {
        String missing = missing(log, covered);
        if (missing != null) {
          yield refused(missing);
        }
        if (!takesShards
            && !(state.machine().ownership().shards().isEmpty()
                && state.machine().ownership().ownedRanges().isAll())) {
          yield refused(
              "the store has shards, and one node may lack some: run raftkv recover --to-backup FILE with the data folders of all nodes that are left, and restore that file");
        }
        if (state.machine().role().is(StandbyState.Role.COPYING)) {
          yield refused(
              "this standby was copying its primary, so its keys are incomplete: let a new cluster follow");
        }
        if (state.machine().role().refusesWrites()) {
          notes.add(
              "this was a standby or demoted; the recovered store takes writes, so demote the other site");
        }
        state.readValues();
        Report report =
            new Report(
                identity,
                covered,
                log,
                Math.max(0, log.last() - Math.max(covered, log.first() - 1)),
                state.view(),
                state.machine().authState(),
                notes);
        Kept kept = dryRun ? null : writeSeed(new SnapshotFolder(files));
        yield new ToolResult.Done<>(new Recovered(report, kept));
      }
    };
  }

  private static ToolResult<Recovered> refused(String reason) {
    return new ToolResult.Refused<>(reason + "; nothing was changed");
  }

  /**
   * Returns which entries are neither in a snapshot nor in the log, or null if none are missing.
   */
  private @Nullable String missing(OfflineMember.Log.Sound log, long covered) {
    long reached = Math.max(covered, log.last());
    String gap = StartPreview.lostEntriesReason(log, covered);
    if (gap == null && !bad.isEmpty()) {
      long needed = bad.getFirst().index(); // the log once reached the newest snapshot's index
      gap = OfflineMember.Log.gapReason("a sound snapshot", reached, log.folder(), needed);
    }
    if (gap != null) {
      return notes.isEmpty() ? gap : gap + "; " + String.join("; ", notes);
    }
    return state.view().appliedIndex() == 0 && (!takesEmptyStore || log.hasLostItsEnd(covered))
        ? "the node has no data: neither a snapshot nor a write in " + log.folder()
        : null;
  }

  /**
   * Writes the snapshot and moves the other files aside. The order makes an interruption harmless;
   * see the class description.
   */
  private Kept writeSeed(SnapshotFolder snapshots) throws IOException {
    if (state.view().appliedIndex() == 0) {
      return new Kept("", member.setLogAside(), member.setIdentityAside());
    }
    SnapshotFolder.Step setAside =
        () -> {
          snapshots.setAside(bad);
          var _ = member.setLogAside();
        };
    SnapshotFolder.Stored stored = state.write(snapshots, true, setAside);
    return new Kept(snapshots.describe(stored), member.setLogAside(), member.setIdentityAside());
  }
}
