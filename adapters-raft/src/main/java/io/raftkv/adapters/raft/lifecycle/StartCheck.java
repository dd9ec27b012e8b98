package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.log.ConfigurationFile;
import io.raftkv.adapters.raft.log.DroppedLog;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.LoneLog;
import io.raftkv.adapters.raft.log.VoteFile;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a node's folders and settings whether its replica resumes, bootstraps a cluster or
 * waits to join. It refuses a start, with the reason, if they do not fit together. Nothing is ever
 * created over existing data.
 */
final class StartCheck {
  private static final Logger LOG = LogManager.getLogger(StartCheck.class);

  static final String REJOIN_HINT =
      "; to continue with the data of the other nodes, remove this node from the cluster, move"
          + " its folders away and start it with raft.join_addr";

  private final RaftOptions options;
  private final LocalIdentity identity;

  StartCheck(RaftOptions options, LocalIdentity identity) {
    this.options = options;
    this.identity = identity;
  }

  /** The result of the check. */
  sealed interface Decision {
    /** The node cannot start. Nothing was changed. */
    record Refused(String reason) implements Decision {}

    /**
     * The node can start only after a repair of its replica. Nothing was changed.
     *
     * @param hasLostEntries whether the log is damaged, or does not continue the snapshot
     * @param hasLostVote whether the node's term and vote cannot be trusted
     */
    record Damaged(String what, boolean hasLostEntries, boolean hasLostVote) implements Decision {}

    /**
     * The node opens the log that it has.
     *
     * @param tornBytes the number of bytes that were cut off the end of the log
     * @param end the last entry that the node has, in its log or in a snapshot
     * @param required the last entry that this node has acknowledged, if its log has lost its end;
     *     {@link LogPosition#NONE} if nothing is missing
     * @param members the initial members of the cluster if the log does not name them yet; else
     *     empty
     */
    record Resume(
        Member member,
        long tornBytes,
        LogPosition end,
        LogPosition required,
        Map<String, String> members)
        implements Decision {
      public Resume {
        members = Map.copyOf(members);
      }
    }

    /** The node creates a log with these members, and takes this identity. */
    record Create(Member member, Map<String, String> members) implements Decision {
      public Create {
        members = Map.copyOf(members);
      }
    }

    /** The node waits until a leader admits it. */
    record AwaitAdmission() implements Decision {}
  }

  /**
   * Returns what the node is to do.
   *
   * @param known the identity stored in the data folder; null if there is none
   * @param fresh the incarnation of a new node
   * @param snapshot the state in the newest snapshot; null if there is none
   */
  Decision decide(@Nullable Member known, Incarnation fresh, @Nullable AppliedState snapshot)
      throws IOException {
    requireAccess(options.raftFolder());
    return known == null ? decideForNewNode(fresh, snapshot) : decideForKnownNode(known, snapshot);
  }

  /** Fails if a folder is closed to this process. Its files would otherwise seem to be lost. */
  private static void requireAccess(Path folder) throws IOException {
    try {
      folder.getFileSystem().provider().checkAccess(folder, AccessMode.READ, AccessMode.WRITE);
    } catch (NoSuchFileException e) {
      // The caller decides what a missing folder means.
    }
  }

  private Decision decideForKnownNode(Member member, @Nullable AppliedState snapshot)
      throws IOException {
    if (!member.nodeId().equals(identity.nodeId())) {
      return new Decision.Refused(
          options.memberFile()
              + " says that the folder belongs to the node "
              + member.nodeId()
              + ", not to "
              + identity.nodeId()
              + "; start it with raft.node_id="
              + member.nodeId()
              + ", or with another storage.data_dir");
    }
    if (member.removed()) {
      // Bitnami's scripts search the log for etcd's words.
      return new Decision.Refused(
          "this node was removed from its cluster, and stays out (in etcd's words, the member has"
              + " been permanently removed from the cluster); to let it join again, move its"
              + " folders away and start it with raft.join_addr");
    }
    Path log = options.logFolder(member.clusterId());
    requireAccess(log);
    if (!new VoteFile(log).exists() && !ConfigurationFile.hasPeers(log)) {
      if (!member.pending()) {
        return new Decision.Refused(
            "the log of this node is missing in " + log + ", and others rely on it" + REJOIN_HINT);
      }
      deleteFolder(options.raftFolder().resolve(member.clusterId().toString()));
      return options.startMode() instanceof StartMode.Join || member.incarnation().wasAdmitted()
          ? new Decision.Create(member, Map.of())
          : new Decision.Create(member, membersOf(options.startMode()));
    }
    return checkLog(member, log, snapshot);
  }

  private Decision checkLog(Member member, Path log, @Nullable AppliedState snapshot)
      throws IOException {
    long covered = snapshot == null ? -1 : snapshot.appliedIndex();
    LogScan scan = new LogScan(log);
    LogScan.Result whole = scan.run();
    LogScan.Result needed =
        whole instanceof LogScan.Result.Damaged ? scan.runAfter(covered) : whole;
    long first;
    LogPosition last;
    switch (needed) {
      case LogScan.Result.Damaged(String what) -> {
        return entriesLost(what, log);
      }
      case LogScan.Result.Sound sound -> {
        first = sound.first();
        last = new LogPosition(sound.lastTerm(), sound.last());
      }
      case LogScan.Result.Torn torn -> {
        first = torn.first();
        last = new LogPosition(torn.lastTerm(), torn.last());
      }
    }
    if (first > covered + 1) {
      return entriesLost(
          "entries %d to %d are neither in a snapshot nor in %s"
              .formatted(covered + 1, first - 1, log),
          log);
    }
    String lostVote = new VoteFile(log).rejectionReason(last.term());
    if (lostVote != null) {
      return new Decision.Damaged(lostVote, false, true);
    }
    LogPosition end =
        snapshot != null && covered > last.index()
            ? new LogPosition(snapshot.appliedTerm(), covered)
            : last;
    String incomplete = LoneLog.incompleteReason(member, log, end.index());
    if (incomplete != null) {
      return new Decision.Refused(incomplete);
    }
    if (whole instanceof LogScan.Result.Damaged(String what)) {
      LOG.error("{}; removing the segments that the snapshot has replaced", what);
      LogScan.removeUpTo(log, covered);
    }
    return resume(
        member, log, last, end, snapshot, needed instanceof LogScan.Result.Torn torn ? torn : null);
  }

  private static Decision entriesLost(String what, Path log) throws IOException {
    long lastTerm = new LogScan(log).lastEntry(0).term();
    return new Decision.Damaged(what, true, new VoteFile(log).rejectionReason(lastTerm) != null);
  }

  /**
   * Decides for a log that is sound up to its last entry, but may once have had more entries.
   *
   * @param end the last entry that the node has, in its log or in the snapshot
   */
  private Decision resume(
      Member member,
      Path log,
      LogPosition last,
      LogPosition end,
      @Nullable AppliedState snapshot,
      LogScan.Result.@Nullable Torn torn)
      throws IOException {
    LogPosition required = FlushMark.missing(log, end);
    DroppedLog dropped = new DroppedLog(log);
    if (required.equals(LogPosition.NONE)) {
      dropped.unmark();
    } else if (mayHaveLostMembers(member, log, end)) {
      dropped.mark();
    }
    long bytes = torn == null ? 0 : Files.size(torn.file()) - torn.length();
    if (required.isUnknown()) {
      LOG.warn(
          "{} was restored from a copy, which may lack writes that this node has acknowledged."
              + " The node neither votes nor leads until the other nodes have reported what it"
              + " lacks",
          log);
    } else if (!required.equals(LogPosition.NONE)) {
      LOG.error(
          "{} ends with {}, but this node had acknowledged {}: the end of the log is damaged or"
              + " lost. Until the node has those entries again, it does not lead, and votes only"
              + " for a node that has them",
          log,
          end,
          required);
    } else if (torn != null) {
      LOG.warn("{}: cut off a write that was never acknowledged", torn.file());
    }
    if (torn != null) {
      LogScan.cut(torn);
    }
    if (end.index() > last.index()) {
      // Ratis drops only the closed segments before a snapshot, and could add nothing to the rest.
      LogScan.closeOpenSegment(log, last.index());
    }
    return new Decision.Resume(
        member,
        bytes,
        end,
        required,
        lacksMembers(member, log, end, snapshot) ? initialMembers(options.startMode()) : Map.of());
  }

  /** Returns whether a log that has lost its end may name fewer members than the node has known. */
  private static boolean mayHaveLostMembers(Member member, Path log, LogPosition end) {
    Map<String, String> stored = ConfigurationFile.members(log);
    return (end.index() < 0 && stored.size() > 1)
        || !stored.keySet().containsAll(member.peers().keySet());
  }

  /** Returns whether only the settings may name the members. Entries of the log override them. */
  private static boolean lacksMembers(
      Member member, Path log, LogPosition end, @Nullable AppliedState snapshot) {
    if (member.incarnation().wasAdmitted() || new DroppedLog(log).isMarked()) {
      return false;
    }
    // A restored or standalone state has no term, and precedes the entry that names the members.
    long initialIndex =
        snapshot != null && snapshot.appliedTerm() == 0 ? snapshot.appliedIndex() : -1;
    return end.index() <= initialIndex;
  }

  private Decision decideForNewNode(Incarnation fresh, @Nullable AppliedState snapshot)
      throws IOException {
    List<Path> foreignLogs = foreignLogs();
    if (!foreignLogs.isEmpty()) {
      return new Decision.Refused(
          foreignLogs.getFirst()
              + " is the log of a node with another data folder: "
              + options.memberFile()
              + " is missing; choose another raft.raft_dir, or bring the data folder back."
              + " To wipe or restore a member of bin/etcd, empty its --wal-dir too");
    }
    return switch (options.startMode()) {
      case StartMode.ExistingDataOnly _ ->
          new Decision.Refused(
              "raft.enabled is true, but this node has no data; say how it gets into its"
                  + " cluster, by raft.initial_cluster, raft.bootstrap or raft.join_addr");
      case StartMode.Join _ ->
          snapshot == null
              ? new Decision.AwaitAdmission()
              : new Decision.Refused(
                  "a node that joins gets the data of the cluster, but "
                      + options.memberFile().toAbsolutePath().getParent()
                      + " holds other data; choose an empty folder. To restore a cluster from"
                      + " these data, list this node in raft.initial_cluster on all nodes");
      case StartMode.CreateAlone _ ->
          new Decision.Create(
              Member.create(identity.nodeId(), UUID.randomUUID(), fresh),
              membersOf(options.startMode()));
      case StartMode.CreateTogether all -> createTogether(all.members(), fresh, snapshot);
    };
  }

  private Decision createTogether(
      Map<String, String> members, Incarnation fresh, @Nullable AppliedState snapshot) {
    String listed = members.get(identity.nodeId());
    if (listed == null) {
      return new Decision.Refused(
          "raft.initial_cluster does not name this node, "
              + identity.nodeId()
              + "; set raft.node_id to a name in that list, or let the node join by raft.join_addr");
    }
    if (!listed.equals(identity.address())) {
      return new Decision.Refused(
          "raft.initial_cluster says that "
              + identity.nodeId()
              + " is at "
              + listed
              + ", and raft.raft_addr says "
              + identity.address()
              + "; give both the same address");
    }
    return new Decision.Create(
        Member.create(identity.nodeId(), clusterId(members, snapshot), fresh), members);
  }

  /**
   * Returns the id of the cluster. It is the same on all nodes with the same list and the same data
   * of the same store, and on no others.
   */
  private UUID clusterId(Map<String, String> members, @Nullable AppliedState snapshot) {
    String named =
        options.group()
            + (options.startMode() instanceof StartMode.CreateTogether all ? all.name() : "")
            + new TreeMap<>(members)
            + (snapshot == null
                ? ""
                : " from "
                    + snapshot.appliedIndex()
                    + snapshot.hash().hex()
                    + " of "
                    + snapshot.storeId()
                    + (snapshot.restored() ? " restored" : ""));
    return UUID.nameUUIDFromBytes(named.getBytes(StandardCharsets.UTF_8));
  }

  private Map<String, String> membersOf(StartMode startMode) {
    return startMode instanceof StartMode.CreateTogether all
        ? all.members()
        : Map.of(identity.nodeId(), identity.address());
  }

  private Map<String, String> initialMembers(StartMode startMode) {
    return startMode instanceof StartMode.CreateTogether
            || startMode instanceof StartMode.CreateAlone
        ? membersOf(startMode)
        : Map.of();
  }

  private List<Path> foreignLogs() throws IOException {
    if (!Files.exists(options.raftFolder())) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(options.raftFolder())) {
      return entries.filter(Files::isDirectory).filter(StartCheck::isGroupFolder).toList();
    }
  }

  private static boolean isGroupFolder(Path folder) {
    try {
      return UUID.fromString(folder.getFileName().toString()).toString().length() > 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Deletes a folder whose log was never finished. No node relies on such a log. */
  private static void deleteFolder(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> entries = Files.walk(folder)) {
        for (Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(entry);
        }
      }
    }
  }
}
