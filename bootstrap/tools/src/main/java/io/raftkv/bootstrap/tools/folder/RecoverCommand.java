package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.storage.offline.restore.QuorumRecovery;
import io.raftkv.adapters.storage.offline.restore.ShardRecovery;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.MemberText;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.bootstrap.tools.text.RevivedApiKeys;
import io.raftkv.bootstrap.tools.text.ShardText;
import io.raftkv.domain.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command that turns one node's folders into the start of a new cluster. */
@Command(
    name = "recover",
    header = "Prepares a new cluster from one node's data, after the quorum is lost for good.",
    description = {
      "Reads a stopped node's newest sound snapshot and its Raft log after that, writes both to one"
          + " new snapshot, and moves the log and the node's identity aside. Nothing is deleted."
          + " Entries that the cluster may never have committed are included.",
      "",
      "Other nodes of the old cluster may have acknowledged writes that this one lacks. Recover the"
          + " node whose last entry has the highest term, and of these the highest index; --dry-run"
          + " shows both. If the command is interrupted, run it again.",
      "",
      "For a cluster with shards, use --to-backup with the folders of all nodes that are left, and restore that backup.",
      ""
    },
    footer = {
      "",
      "Never start a node of the old cluster again: remove the old nodes' folders.",
      "",
      "Exit codes: 0 recovered, or recoverable with --dry-run; 1 not recovered; 2 usage.",
      "",
      "Examples:",
      "  raftkv recover --force-new-cluster --dry-run /var/lib/raftkv",
      "  raftkv recover --force-new-cluster /var/lib/raftkv --raft-dir /disk2/raft",
      "  raftkv recover --to-backup rescued.rkv n1/data n4/data",
      "  raftkv recover --confirm-move /new-disk/raftkv"
    })
public final class RecoverCommand implements Callable<Integer> {
  private final ToolContext tools;

  @Parameters(
      paramLabel = "DATA_DIR",
      arity = "1..*",
      description =
          "the data folder of the stopped node (its storage.data_dir); several with --to-backup")
  private List<Path> dataDirs = new ArrayList<>();

  @Option(
      names = "--to-backup",
      paramLabel = "FILE",
      description = "write a backup from the newest replica of each shard, and change no folder")
  private @Nullable Path backup;

  @Option(
      names = "--accept-missing",
      description = "with --to-backup: give up the keys of shards that no folder has")
  private boolean acceptsMissing;

  @Option(names = "--force-new-cluster", description = "confirm that the old cluster is given up")
  private boolean forceNewCluster;

  @Option(
      names = "--confirm-move",
      description =
          "keep the cluster: confirm that the folders are a whole copy, made after the node's last"
              + " run, so that the node votes without waiting for lost members. An older copy"
              + " would lose writes")
  private boolean confirmsMove;

  @Option(
      names = "--raft-dir",
      paramLabel = "DIR",
      description =
          "the folder of the node's Raft log (its raft.raft_dir), once for each DATA_DIR. Default: DATA_DIR/raft")
  private List<Path> raftDirs = new ArrayList<>();

  @Option(names = "--dry-run", description = "show what would be recovered, and change nothing")
  private boolean dryRun;

  @Mixin private KeyOptions key = new KeyOptions();

  public RecoverCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    if (!raftDirs.isEmpty() && raftDirs.size() != dataDirs.size()) {
      throw usage("give --raft-dir once for each DATA_DIR, in the same order");
    }
    if (confirmsMove) {
      if (backup != null || forceNewCluster || acceptsMissing || dataDirs.size() > 1) {
        throw usage("--confirm-move takes one folder, and no other kind of recovery");
      }
      print(MoveConfirmation.run(node(0), dryRun));
      return 0;
    }
    if (backup != null) {
      toBackup(backup);
      return 0;
    }
    if (!forceNewCluster) {
      throw usage("give --force-new-cluster, or --to-backup for a cluster with shards");
    }
    if (dataDirs.size() > 1 || acceptsMissing) {
      throw usage("several folders and --accept-missing go with --to-backup");
    }
    QuorumRecovery.Recovered recovered = recover(node(0));
    QuorumRecovery.Kept kept = recovered.kept();
    List<String> lines = new ArrayList<>(found(recovered.report()));
    lines.addAll(kept == null ? List.of("Nothing was changed") : next(kept));
    lines.addAll(
        kept == null
            ? List.of()
            : RevivedApiKeys.lines(recovered.report().authState(), "this node's last entry"));
    print(lines);
    return 0;
  }

  private static ToolException usage(String what) {
    return new ToolException(ToolException.USAGE, what + "; see raftkv recover --help");
  }

  private NodeFolders node(int index) throws IOException {
    Path data = dataDirs.get(index);
    return NodeFolders.of(
        data, raftDirs.isEmpty() ? null : raftDirs.get(index), key.ofFolder(data).keys());
  }

  private void toBackup(Path file) throws IOException {
    if (Files.exists(file)) {
      throw ToolException.failed(file + " exists; name a new file");
    }
    ShardRecovery recovery = new ShardRecovery();
    for (int i = 0; i < dataDirs.size(); i++) {
      NodeFolders node = node(i);
      List<NodeFolders> groups = new ArrayList<>(List.of(node));
      groups.addAll(node.shards());
      for (NodeFolders group : groups) {
        String rejectionReason =
            recovery.add(group.shard(), group.data(), group.keys(), group.member());
        if (rejectionReason != null) {
          throw ToolException.failed(rejectionReason);
        }
      }
    }
    print(recovery.describe());
    List<ShardRecovery.Gap> gaps = recovery.gaps();
    tools.print(gaps.stream().map(RecoverCommand::missing).toList());
    if (!gaps.isEmpty() && !acceptsMissing) {
      throw ToolException.failed(
          "keys are missing, and nothing was written; add the folder of a node that had them, restore an earlier backup, or give them up with --accept-missing");
    }
    print(
        dryRun
            ? List.of("Nothing was written")
            : List.of(
                "Wrote " + ReportText.count(recovery.write(file), "key") + " to " + file,
                "Restore it into new folders with raftkv restore. Never start the old nodes again"));
  }

  private static String missing(ShardRecovery.Gap gap) {
    Shard shard = gap.shard();
    return "missing: "
        + ShardText.range(gap.range())
        + (shard == null
            ? ""
            : " of shard " + shard.id() + ", which was on " + ShardText.nodes(shard));
  }

  private void print(List<String> lines) {
    tools.print(lines.stream().map(Quoted::line).toList());
  }

  private QuorumRecovery.Recovered recover(NodeFolders group) {
    try (TerminalProgress progress = tools.progress("Recovering")) {
      return QuorumRecovery.of(group.data(), group.keys(), group.member(), dryRun, progress)
          .orElseThrow(ToolException::failed);
    } catch (IOException e) {
      throw ToolException.unfinished(group.data() + " was not recovered", e, "recover again");
    }
  }

  private static List<String> found(QuorumRecovery.Report report) {
    OfflineMember.Log.Sound log = report.log();
    List<String> lines = new ArrayList<>();
    lines.add(
        "node " + report.identity().nodeId() + " of cluster " + report.identity().clusterId());
    if (report.identity().removed()) {
      lines.add("note: the cluster has removed this node: others have newer data");
    }
    report.notes().forEach(note -> lines.add("note: " + note));
    lines.add(
        "snapshot: "
            + (report.snapshotIndex() == 0 ? "none" : "up to entry " + report.snapshotIndex()));
    lines.add(
        "log: "
            + (log.last() < log.first()
                ? "no entries"
                : "entries "
                    + log.first()
                    + " to "
                    + log.last()
                    + ", the last of term "
                    + log.lastTerm())
            + "; "
            + report.beyond()
            + " of them after the snapshot; the last ones may never have been committed");
    lines.addAll(MemberText.end(log, report.snapshotIndex()));
    lines.add(
        "state: "
            + ReportText.count(report.state().keys(), "key")
            + " at revision "
            + report.state().revision()
            + " (entry "
            + report.state().appliedIndex()
            + ")");
    return lines;
  }

  private List<String> next(QuorumRecovery.Kept kept) {
    return List.of(
        "The recovered data are in " + kept.snapshot(),
        "The log was moved to " + kept.logAside() + ", the identity to " + kept.identityAside(),
        "Remove both once the new cluster runs and has a backup: nothing reads them any more",
        "If your settings have raft.initial_cluster and raft.join_addr, as from raftkv init, start"
            + " all nodes with them, after you have moved the others' folders away. To start this node alone, use"
            + " --raft.initial-cluster= --raft.join-addr= --raft.bootstrap once. With other"
            + " settings, keep those for TLS and auth, and do the following",
        "Start this node with --storage.data-dir="
            + dataDirs.getFirst()
            + " --raft.enabled --raft.bootstrap --raft.node-id=ID --raft.raft-addr=HOST:PORT: it"
            + " creates a new cluster",
        "Move the other nodes' folders away, and start them with --raft.join-addr=URL of this node. Never"
            + " start a node with such an old folder again, but keep it for now: it may have later writes");
  }
}
