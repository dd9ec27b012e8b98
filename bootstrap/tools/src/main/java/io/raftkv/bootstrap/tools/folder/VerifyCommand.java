package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.member.InitialMembersFile;
import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.inspect.FolderReport;
import io.raftkv.adapters.storage.offline.inspect.MemberReport;
import io.raftkv.adapters.storage.offline.inspect.MemberVerifier;
import io.raftkv.adapters.storage.offline.inspect.Verifier;
import io.raftkv.adapters.storage.offline.restore.StoredShards;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.MemberText;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.bootstrap.tools.text.ShardText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that checks a data folder. */
@Command(
    name = "verify",
    header = "Checks a data folder for damage.",
    description = {
      "Reads every file of a data folder that no server uses. Prints its contents, all damage, and"
          + " whether a server would start with it. For a node of a cluster, reads its snapshots"
          + " and its Raft log. Changes nothing.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 sound (a torn tail is reported, but counts as sound: a start cuts it off); 1"
          + " damaged, not readable, or in use; 2 usage.",
      "",
      "Examples:",
      "  raftkv verify --data-dir /var/lib/raftkv",
      "  raftkv verify --data-dir /var/lib/raftkv --raft-dir /disk2/raft"
    })
public final class VerifyCommand implements Callable<Integer> {
  private final ToolContext tools;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "the data folder of the stopped server (its storage.data_dir)")
  private Path dataDir = Path.of("");

  @Option(
      names = "--raft-dir",
      paramLabel = "DIR",
      description =
          "for a node of a cluster, the folder of its Raft log (its raft.raft_dir). Default: raft"
              + " in the data folder")
  private @Nullable Path raftDir;

  @Mixin private KeyOptions key = new KeyOptions();

  public VerifyCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    StoredKeys stored = key.ofFolder(dataDir);
    if (stored.status() != null) {
      tools.print(
          List.of("encrypted with the master key " + Quoted.line(stored.status().masterKey())));
    }
    NodeFolders first = NodeFolders.of(dataDir, raftDir, stored.keys());
    List<ToolException> errors = new ArrayList<>(verify(first));
    for (String error : stored.defects()) {
      errors.add(ToolException.failed(error + "; a start writes it again from the other file"));
    }
    for (NodeFolders shard : first.shards()) {
      errors.addAll(verify(shard));
    }
    String damage = DataDirectory.read(first.data(), first.raft(), IoErrors::describe).damage();
    if (damage != null) {
      tools.print(List.of(Quoted.line("but a server would refuse to start: " + damage)));
      errors.add(ToolException.failed(damage));
    }
    if (!errors.isEmpty()) {
      throw errors.getFirst();
    }
    return 0;
  }

  /** Verifies and prints one group, and returns the error if it has one. */
  private List<ToolException> verify(NodeFolders group) throws IOException {
    if (!DataDirectory.read(group.data()).has(DataDirectory.MEMBER)) {
      // A shard without a member was just restored, or has never been used.
      if (group.shard() == 0 || !InitialMembersFile.of(group.data()).isEmpty()) {
        alone(group);
      } else if (group.member().hasLostMembership()) {
        String damage =
            group.data()
                + " is damaged: member.properties is missing; a started node gets this shard from the others";
        tools.print(group.title(List.of(Quoted.line(damage))));
        return List.of(ToolException.failed(damage));
      }
      return List.of();
    }
    ToolResult<MemberReport> result;
    try (TerminalProgress progress = tools.progress("Verifying")) {
      result = MemberVerifier.of(group.data(), group.keys(), group.member(), progress);
    }
    return switch (result) {
      case ToolResult.Refused<MemberReport>(String reason) -> List.of(ToolException.failed(reason));
      case ToolResult.Done<MemberReport>(MemberReport report) -> {
        if (group.shard() == 0 && report.damage().isEmpty()) {
          tools.print(absentShards(group, report.identity().nodeId()));
        }
        tools.print(group.title(MemberText.of(report)));
        yield report.damage().isEmpty() ? List.of() : List.of(damage(group, report));
      }
    };
  }

  private static ToolException damage(NodeFolders group, MemberReport report) {
    return damage(
        group.data(),
        report.damage(),
        report.refusal() == null
            ? "; a server would still start with it"
            : "; a server would not start with it alone. Keep the files unless other members"
                + " serve; if it is refused even then, remove the node from its cluster, move its"
                + " folders away, and let it join again");
  }

  private static ToolException damage(Path folder, List<String> damage, String advice) {
    String more = damage.size() > 1 ? ", and " + (damage.size() - 1) + " more" : "";
    return ToolException.failed(folder + " is damaged: " + damage.getFirst() + more + advice);
  }

  /** Returns a line for each shard in the shard map that this node has no files of. */
  private List<String> absentShards(NodeFolders first, String nodeId) throws IOException {
    List<Long> here = first.shards().stream().map(NodeFolders::shard).toList();
    return StoredShards.shardMap(first.data(), first.keys(), first.member()).live().stream()
        .filter(shard -> !here.contains(shard.id()))
        .map(
            shard ->
                ShardText.row(shard)
                    + (shard.replicas().containsKey(nodeId)
                        ? ": missing here; a started node gets it from the others"
                        : ": not on this node; verify it there"))
        .toList();
  }

  private void alone(NodeFolders group) throws IOException {
    FolderReport report;
    try (TerminalProgress progress = tools.progress("Verifying")) {
      report = Verifier.of(group.data(), group.keys(), progress).orElseThrow(ToolException::failed);
    }
    tools.print(group.title(ReportText.of(report)));
    if (!report.isSound()) {
      throw damage(
          dataDir,
          report.damage(),
          report.start() instanceof FolderReport.Start.Proceeds
              ? "; a server would still start with it: start one, and take a backup"
              : "; a server would not start with it: restore a backup into a new folder");
    }
  }
}
