package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.offline.restore.StandaloneToCluster;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command that prepares a standalone server's data folder for the first node of a cluster. */
@Command(
    name = "migrate",
    header = "Prepares a standalone server's data folder for a cluster.",
    description = {
      "Reads the data folder of a stopped standalone server, as a start would, writes all data and their history to"
          + " one snapshot, and moves the log aside. The first node of a cluster can then start"
          + " with the folder. Nothing is deleted. If the command is interrupted, run it again.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 ready for a cluster, even if it was before; 1 not migrated; 2 usage.",
      "",
      "Example:",
      "  raftkv migrate /var/lib/raftkv"
    })
public final class MigrateCommand implements Callable<Integer> {
  private final ToolContext tools;

  @Parameters(
      paramLabel = "DATA_DIR",
      description = "the data folder of the stopped server (its storage.data_dir)")
  private Path dataDir = Path.of("");

  @Mixin private KeyOptions key = new KeyOptions();

  public MigrateCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    StandaloneToCluster.Ready ready;
    try (TerminalProgress progress = tools.progress("Migrating")) {
      ready =
          StandaloneToCluster.of(
                  MemberFolder.dataIn(dataDir), key.ofFolder(dataDir).keys(), progress)
              .orElseThrow(ToolException::failed);
    } catch (IOException e) {
      throw ToolException.unfinished(
          dataDir + " was not migrated",
          e,
          "migrate again. Until migrate has succeeded, a standalone"
              + " server can still start with the folder");
    }
    tools.print(text(ready.state(), ready.snapshot(), ready.logAside()));
    if (ready.historyLoss() != null) {
      String line = "The history was left out, so nothing earlier can be undone: ";
      tools.print(List.of(Quoted.line(line + ready.historyLoss())));
    }
    return 0;
  }

  private List<String> text(AppliedState state, String snapshot, @Nullable String logAside) {
    List<String> lines = new ArrayList<>();
    lines.add(
        ReportText.count(state.keys(), "key")
            + " at revision "
            + state.revision()
            + " (entry "
            + state.appliedIndex()
            + ") are in "
            + snapshot);
    if (logAside == null) {
      lines.add("There was no log to be moved: the folder is ready for a cluster");
    } else {
      lines.add("The log was moved to " + logAside);
      lines.add(
          "To undo this, as long as no node of a cluster has started with the folder: remove "
              + dataDir.resolve(DataDirectory.LOG)
              + " and rename "
              + logAside
              + " to that name");
      lines.add("Remove " + logAside + " once the cluster runs and has a backup");
    }
    lines.add(
        "Start the first node with --storage.data-dir="
            + dataDir
            + " --raft.enabled --raft.bootstrap --raft.node-id=ID --raft.raft-addr=HOST:PORT");
    lines.add(
        "Start the other nodes in new folders, and with --raft.join-addr=URL of a node instead"
            + " of --raft.bootstrap");
    return lines.stream().map(Quoted::line).toList();
  }
}
