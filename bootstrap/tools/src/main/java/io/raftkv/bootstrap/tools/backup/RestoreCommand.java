package io.raftkv.bootstrap.tools.backup;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.adapters.storage.offline.restore.NewCluster;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import io.raftkv.adapters.storage.offline.restore.ShardRestorer;
import io.raftkv.application.archive.Archive;
import io.raftkv.application.archive.Replay;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.bootstrap.tools.backup.BackupOptions.Backup;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.bootstrap.tools.text.RevivedApiKeys;
import io.raftkv.bootstrap.tools.text.ShardText;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that creates a data folder from a snapshot or a backup. */
@Command(
    name = "restore",
    header = "Creates a data folder from a snapshot or a backup.",
    description = {
      "Verifies a snapshot or backup, then creates a data folder from it. A server can start with"
          + " the folder, alone or as the first node of a new cluster. The folder must be empty, or"
          + " not exist. An interrupted restore leaves no data in it, or all of them: run it"
          + " again.",
      "",
      "A backup with shards becomes one plain store. To keep the shards, restore it on every node with --node-id and --initial-cluster.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 restored, or sound with --dry-run; 1 not restored, or damaged; 2 usage.",
      "",
      "Examples:",
      "  raftkv restore --from backup.rkv --data-dir /var/lib/raftkv",
      "  raftkv restore --from s3://backups/raftkv --identity key.txt --dry-run",
      "  raftkv restore --from /mnt/backups --to 2026-12-17T14:05:00Z --data-dir restored",
      "  ssh db1 cat backup.rkv | raftkv restore --from - --data-dir /var/lib/raftkv"
    })
public final class RestoreCommand implements Callable<Integer> {
  /** The time without a new file after which a continuous backup counts as ended. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  private final ToolContext tools;

  @Option(names = "--from", required = true, paramLabel = "PLACE", description = BackupOptions.FROM)
  private String from = "";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "the data folder to create; set the server's storage.data_dir to it")
  private @Nullable Path dataDir;

  @Option(
      names = "--dry-run",
      description =
          "verify the backup, show what it holds and which times --to reaches, and write nothing")
  private boolean dryRun;

  @Option(
      names = "--encryption.enabled",
      paramLabel = "auto|true|false",
      defaultValue = "${env:RAFTKV_ENCRYPTION__ENABLED:-auto}",
      description =
          "whether the new folder is encrypted; auto: if a master key is given. Default: the value"
              + " of RAFTKV_ENCRYPTION__ENABLED, or auto")
  private Encrypting encrypting = Encrypting.AUTO;

  private enum Encrypting {
    AUTO,
    TRUE,
    FALSE
  }

  @Mixin private MomentOptions moment = new MomentOptions();
  @Mixin private ClusterOptions nodes = new ClusterOptions();

  @Mixin private BackupOptions backupOptions = new BackupOptions();

  public RestoreCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException {
    Path folder = dataDir;
    if (folder == null && !dryRun) {
      throw new ToolException(
          ToolException.USAGE,
          "--data-dir is missing: the folder to create; see raftkv restore --help");
    }
    if (encrypting == Encrypting.TRUE && backupOptions.key().masters() == null) {
      throw new ToolException(
          ToolException.USAGE, "there is no master key: give " + KeyOptions.NAME);
    }
    NewCluster cluster = nodes.cluster();
    String rejectionReason = folder == null ? null : Restorer.rejectionReason(folder);
    if (rejectionReason != null) {
      throw ToolException.failed(rejectionReason);
    }
    try (Backup backup = open(dryRun ? null : folder, cluster != null)) {
      if (folder == null || dryRun) {
        verifyAndPrint(backup);
      } else {
        DataKeys keys =
            StoredKeys.create(
                folder, encrypting == Encrypting.FALSE ? null : backupOptions.key().masters());
        try (Closeable _ = () -> removeUnusedKeyring(folder)) {
          restore(backup, folder, keys, cluster);
        }
        if (keys.encrypts()) {
          tools.print(List.of("The folder is encrypted: the server needs the same encryption.key"));
        }
      }
    } catch (IOException e) {
      if (dryRun) {
        throw e;
      }
      throw ToolException.unfinished(folder + " was not restored", e, "restore again");
    }
    return 0;
  }

  /** Removes the keyring of a folder that has got no data. */
  private static void removeUnusedKeyring(Path folder) throws IOException {
    if (Restorer.rejectionReason(folder) == null) {
      var _ = StoredKeys.create(folder, null);
    }
  }

  private Backup open(@Nullable Path folder, boolean isForCluster) throws IOException {
    if (!moment.isGiven()) {
      if (dataDir != null && backupOptions.archive(from).isPresent()) {
        throw ToolException.failed(
            from
                + " has a continuous backup, whose later writes a full backup lacks; add --to latest or --to TIME, or name a full backup by --from "
                + from
                + "/NAME (raftkv backups lists them)");
      }
      return backupOptions.open(from, tools.in());
    }
    ContinuousBackup continuous = ContinuousBackup.at(from, tools, backupOptions);
    if (dryRun) {
      tools.print(continuous.describe());
    }
    Replay replay = moment.find(continuous.points(), tools);
    Instant time = Instant.ofEpochMilli(replay.millis());
    if (isForCluster && time.plus(QUIET).isAfter(Instant.now()) && replay.endsWithNewestFile()) {
      throw ToolException.failed(
          "the continuous backup may still grow at "
              + time
              + ", so the nodes could get different states; choose an earlier time, or stop the store and wait "
              + QUIET.toSeconds()
              + " seconds");
    }
    return continuous.open(replay, folder);
  }

  /** Returns lines about the continuous backup, if there is one and no moment was chosen. */
  private List<String> otherMoments() {
    try {
      Optional<Archive> archive = moment.isGiven() ? Optional.empty() : backupOptions.archive(from);
      if (archive.isEmpty()) {
        return List.of();
      }
      return new ContinuousBackup(tools, backupOptions, archive.get()).describe();
    } catch (IOException e) { // the full backup is good all the same
      return List.of("A continuous backup there could not be listed: " + IoErrors.describe(e));
    }
  }

  private void verifyAndPrint(Backup backup) throws IOException {
    SnapshotContents contents;
    try (TerminalProgress progress = tools.progress("Verifying")) {
      contents = BackupReading.of(backup, progress, (_, _, _, _) -> {}, "restore another one");
    }
    if (!contents.layout().ownedRanges().isAll()) {
      throw ToolException.failed(ShardRestorer.partial(backup.name()));
    }
    SnapshotSummary summary = contents.summary();
    tools.print(
        List.of(
            backup.name() + " is sound: " + ReportText.count(contents.bytes(), "byte"),
            "taken at " + backup.takenAt(summary.createdAtMillis()),
            ReportText.count(summary.keys(), "key")
                + " at revision "
                + summary.revision()
                + ", "
                + contents.expiring()
                + " with a time to live",
            ReportText.count(contents.users(), "user")
                + ", "
                + ReportText.count(contents.apiKeys(), "API key"),
            "state hash "
                + summary.hash().hex()
                + StoreIdentity.name(summary.storeId()).map(s -> ", store " + s).orElse("")));
    tools.print(contents.layout().map().live().stream().map(ShardText::row).toList());
    tools.print(otherMoments());
    tools.print(List.of("Nothing was written"));
  }

  private void restore(Backup backup, Path folder, DataKeys keys, @Nullable NewCluster cluster)
      throws IOException {
    ToolResult<Restorer.Result> result;
    try (TerminalProgress progress = tools.progress("Restoring")) {
      BufferedInputStream contents = new BufferedInputStream(backup.contents());
      boolean hasShards = ShardRestorer.isFor(contents);
      if (!hasShards && backup.plainFile().isPresent()) {
        result = Restorer.of(backup.plainFile().get(), folder, keys, progress);
      } else {
        progress.expect(backup.bytes());
        result =
            hasShards
                ? ShardRestorer.of(contents, backup.name(), folder, keys, cluster, progress)
                : Restorer.of(contents, backup.name(), folder, keys, progress);
      }
    }
    Restorer.Result done = result.orElseThrow(ToolException::failed);
    SnapshotSummary summary = done.summary();
    if (moment.isGiven()) { // the nodes of a cluster must have this in common
      tools.print(List.of("This is " + backup.name() + ", state hash " + summary.hash().hex()));
    }
    tools.print(
        switch (done) {
          case Restorer.Result.FromShards restored -> lines(restored, folder, cluster);
          case Restorer.Result.Restored restored ->
              List.of(
                  "Restored "
                      + ReportText.count(summary.keys(), "key")
                      + " at revision "
                      + summary.revision()
                      + " (entry "
                      + summary.index()
                      + ") as "
                      + restored.file()
                      + ", "
                      + ReportText.count(restored.bytes(), "byte"),
                  "Start the server with --storage.data-dir=" + folder);
        });
    tools.print(RevivedApiKeys.lines(done.authState()));
  }

  private static List<String> lines(
      Restorer.Result.FromShards restored, Path folder, @Nullable NewCluster cluster) {
    String keys = ReportText.count(restored.summary().keys(), "key");
    String shards = ReportText.count(restored.shards(), "shard");
    String start = "Start the server with --storage.data-dir=" + folder;
    if (restored.shards() == 0) {
      return List.of("Restored " + keys + " at revision " + restored.summary().revision(), start);
    }
    if (cluster == null) {
      return List.of(
          "Restored " + keys + " as one store without shards",
          "To keep the backup's "
              + shards
              + ", restore it on every node with --node-id and --initial-cluster",
          start);
    }
    return List.of(
        "Restored "
            + restored.keys()
            + " of "
            + keys
            + " for node "
            + cluster.nodeId()
            + ": the first group, and "
            + restored.own().size()
            + " of "
            + shards
            + " "
            + restored.own(),
        "Restore the same backup with the same options on all other nodes: they get the other shards",
        start + " and the same raft.node_id and raft.initial_cluster");
  }
}
