package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a node's folders and settings whether its replica resumes, bootstraps a cluster or
 * waits to join. It refuses a start, with the reason, if they do not fit together. Nothing is ever
 * created over existing data. The decision is a pure function, which reads and changes no file.
 */
public final class StartCheck {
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
    record Damaged(StoredLog log, String what, boolean hasLostEntries, boolean hasLostVote)
        implements Decision {}

    /**
     * The node opens the log that it has.
     *
     * @param end the last entry that the node has, in its log or in a snapshot
     * @param required the last entry that this node has acknowledged, if its log has lost its end;
     *     {@link LogPosition#NONE} if nothing is missing
     * @param isDropped whether the log may name former members until it has that entry
     * @param members the initial members of the cluster if the log does not name them yet; else
     *     empty
     */
    record Resume(
        StoredLog log,
        LogPosition end,
        LogPosition required,
        boolean isDropped,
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

  /** Returns what the node is to do. */
  Decision decide(StoredReplica stored) {
    StoredLog log = stored.log();
    return log == null
        ? decideForNewNode(stored.foreignLogs(), stored.snapshot())
        : decideForKnownNode(log, stored);
  }

  private Decision decideForKnownNode(StoredLog log, StoredReplica stored) {
    Member member = log.member();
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
    AppliedState snapshot = stored.snapshot();
    Decision obstacle =
        obstacle(log, snapshot == null ? -1 : snapshot.appliedIndex(), stored.skipped());
    if (obstacle != null) {
      return obstacle;
    }
    if (log.isUnfinished()) {
      boolean joins =
          options.startMode() instanceof StartMode.Join || member.incarnation().wasAdmitted();
      return new Decision.Create(member, joins ? Map.of() : membersOf(options.startMode()));
    }
    return resume(log, snapshot);
  }

  /** Returns the decision for a tool: why no settings would start the member by itself, or null. */
  public static @Nullable String rejectionReason(
      StoredLog log, long covered, List<SnapshotStore.Skipped> skipped) {
    return switch (obstacle(log, covered, skipped)) {
      case Decision.Refused(String reason) -> reason;
      case Decision.Damaged damaged when log.hasPeers() ->
          damaged.what()
              + (damaged.hasLostVote()
                  ? "; but if all other members run, the start repairs that"
                  : "; but if other members run that have these entries, the start repairs that");
      case Decision.Damaged damaged -> damaged.what();
      case null, default -> null;
    };
  }

  private static @Nullable Decision obstacle(
      StoredLog log, long covered, List<SnapshotStore.Skipped> skipped) {
    if (log.member().removed()) {
      // Bitnami's scripts search the log for etcd's words.
      return new Decision.Refused(
          "this node was removed from its cluster, and stays out (in etcd's words, the member has"
              + " been permanently removed from the cluster), as does a copy of a member that was running; to let it join again, move its"
              + " folders away and start it with raft.join_addr");
    }
    String lostEntries = lostEntriesReason(log, covered);
    if (!skipped.isEmpty()
        && !log.hasPeers()
        && (lostEntries != null || log.last().index() < skipped.getFirst().index())) {
      return new Decision.Refused(
          skipped.getFirst().reason()
              + "; the log cannot replace it, and nothing was changed: bring the files back, replace this node, or restore a backup");
    }
    if (log.isLost()) {
      return new Decision.Refused(
          "the log of this node is missing in "
              + log.folder()
              + ", and others rely on it; if its disk is not mounted, or raft.raft_dir was changed"
              + " without moving the log there, repair that"
              + REJOIN_HINT);
    }
    String lostVote = log.isUnfinished() ? null : log.lostVoteReason();
    String damage = lostEntries == null ? lostVote : lostEntries;
    if (damage != null) {
      return new Decision.Damaged(log, damage, lostEntries != null, lostVote != null);
    }
    String incomplete = log.incompleteReason(Math.max(covered, log.last().index()));
    return incomplete == null ? null : new Decision.Refused(incomplete);
  }

  /** Returns why the log does not continue the snapshot that ends with this entry, or null. */
  private static @Nullable String lostEntriesReason(StoredLog log, long covered) {
    return switch (log.entries()) {
      case LogScan.Result.Damaged(String what) -> what;
      case LogScan.Result.Sound sound ->
          OfflineMember.Log.gapReason(
              "a snapshot", covered, log.folder().toString(), sound.first() - 1);
    };
  }

  /** Decides for a log that is sound up to its last entry, but may once have had more entries. */
  private Decision resume(StoredLog log, @Nullable AppliedState snapshot) {
    LogPosition end =
        snapshot != null && snapshot.appliedIndex() > log.last().index()
            ? new LogPosition(snapshot.appliedTerm(), snapshot.appliedIndex())
            : log.last();
    LogPosition required = log.missing(end);
    boolean isDropped = !required.equals(LogPosition.NONE) && mayHaveLostMembers(log, end);
    return new Decision.Resume(
        log,
        end,
        required,
        isDropped,
        !isDropped && lacksMembers(log.member(), end, snapshot)
            ? initialMembers(options.startMode())
            : Map.of());
  }

  /** Returns whether a log that has lost its end may name fewer members than the node has known. */
  private static boolean mayHaveLostMembers(StoredLog log, LogPosition end) {
    return log.isDropped()
        || (end.index() < 0 && log.hasPeers())
        || !log.addresses().keySet().containsAll(log.member().peers().keySet());
  }

  /** Returns whether only the settings may name the members. Entries of the log override them. */
  private static boolean lacksMembers(
      Member member, LogPosition end, @Nullable AppliedState snapshot) {
    if (member.incarnation().wasAdmitted()) {
      return false;
    }
    // A restored or standalone state has no term, and precedes the entry that names the members.
    long initialIndex =
        snapshot != null && snapshot.appliedTerm() == 0 ? snapshot.appliedIndex() : -1;
    return end.index() <= initialIndex;
  }

  private Decision decideForNewNode(List<Path> foreignLogs, @Nullable AppliedState snapshot) {
    Incarnation fresh = identity.incarnation();
    if (!foreignLogs.isEmpty()) {
      return new Decision.Refused(
          foreignLogs.getFirst()
              + " is the log of a node with another data folder: "
              + options.memberFile()
              + " is missing; choose another raft.raft_dir, or bring the data folder back."
              + " To reset or restore a member of bin/etcd, move the files of its --wal-dir away too");
    }
    return switch (options.startMode()) {
      case StartMode.ExistingDataOnly _ ->
          new Decision.Refused(
              snapshot == null
                  ? "raft.enabled is true, but this node has no data; say how it gets into its"
                      + " cluster, by raft.initial_cluster, raft.bootstrap or raft.join_addr"
                  : "raft.enabled is true, but this node's data belong to no cluster yet; to create"
                      + " a cluster from them, set raft.initial_cluster or raft.bootstrap");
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
}
