package io.raftkv.bootstrap.tools.backup;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import io.raftkv.adapters.storage.offline.restore.ShardRestorer;
import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import io.raftkv.application.archive.Archive;
import io.raftkv.application.archive.Replay;
import io.raftkv.application.archive.RestorePoints;
import io.raftkv.bootstrap.tools.backup.BackupOptions.Backup;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.server.LocalServer;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.time.GoDuration;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command that proves that a backup can be restored, by restoring it on trial. */
@Command(
    name = "drill",
    header = "Tests a backup by restoring it and reading all of it through a server.",
    description = {
      "Restores a backup into a new folder and starts a server with it, which only the drill can"
          + " use. Reads every key through that server, and compares revision, keys and state hash"
          + " with the backup. Then removes the folder. Running servers are not affected.",
      "",
      "If there is a continuous backup, does the same with a random moment of it. Also checks that"
          + " the changes between two backups give the keys of the later one.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 the backup is good; 1 it is not, or could not be tested; 2 usage.",
      "",
      "Examples:",
      "  raftkv drill --from /mnt/backups",
      "  raftkv drill --from s3://backups/raftkv --identity key.txt --work-dir /var/tmp"
    })
public final class DrillCommand implements Callable<Integer> {
  private final ToolContext tools;
  private final LocalServer.Source servers;
  private Duration served = Duration.ZERO;

  @Option(names = "--from", required = true, paramLabel = "PLACE", description = BackupOptions.FROM)
  private String from = "";

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "the folder in which the backup is restored; it needs enough free space. Default: the"
              + " system's folder for temporary files")
  private @Nullable Path workDir;

  @Mixin private BackupOptions backupOptions = new BackupOptions();

  public DrillCommand(ToolContext tools, LocalServer.Source servers) {
    this.tools = tools;
    this.servers = servers;
  }

  @Override
  public Integer call() throws IOException {
    Path parent = workDir;
    String prefix = "raftkv-drill-";
    Path folder =
        parent == null
            ? Files.createTempDirectory(prefix)
            : Files.createTempDirectory(parent, prefix);
    Thread onInterrupt = new Thread(() -> removeQuietly(folder), "raftkv-drill-end");
    Runtime.getRuntime().addShutdownHook(onInterrupt); // decrypted data must not stay on disk
    try {
      long began = System.nanoTime();
      tools.print(drill(backupOptions.open(from, tools.in()), folder.resolve("backup"), began));
      Optional<Archive> archive = backupOptions.archive(from);
      if (archive.isPresent()) {
        drillMoment(new ContinuousBackup(tools, backupOptions, archive.get()), folder);
      }
      return 0;
    } finally {
      Runtime.getRuntime().removeShutdownHook(onInterrupt);
      WorkFolder.remove(folder);
    }
  }

  private void drillMoment(ContinuousBackup continuous, Path folder) throws IOException {
    tools.print(continuous.describe());
    String broken = continuous.points().brokenEnd();
    if (broken != null) {
      throw new ToolException(
          ToolException.FAILED,
          "the newest changes cannot be restored: " + broken + "; take a full backup");
    }
    List<RestorePoints.Span> spans = continuous.points().spans();
    if (!spans.isEmpty()) {
      long began = System.nanoTime();
      RandomGenerator random = ThreadLocalRandom.current();
      RestorePoints.Span span = spans.get(random.nextInt(spans.size()));
      Replay replay =
          continuous.points().toTime(random.nextLong(span.fromMillis(), span.toMillis() + 1));
      tools.print(drill(continuous.open(replay, folder), folder.resolve("moment"), began));
      tools.print(List.of(continuous.compareBackups(folder)));
    }
  }

  /** Tests a backup in a new folder, and closes the backup. */
  private List<String> drill(Backup backup, Path folder, long began) throws IOException {
    served = Duration.ZERO;
    Path data = folder.resolve("data");
    String name;
    SnapshotSummary summary;
    Instant taken;
    try (backup;
        TerminalProgress progress = tools.progress("Restoring")) {
      Files.createDirectory(folder);
      name = backup.name();
      progress.expect(backup.bytes());
      BufferedInputStream contents = new BufferedInputStream(backup.contents());
      DataKeys keys = StoredKeys.create(folder, backupOptions.key().masters());
      ShardRestorer.Trial trial =
          (restored, expected) -> {
            StoredKeys.copy(folder, restored);
            serve(backup.name(), restored, expected);
          };
      Restorer.Result result =
          (ShardRestorer.isFor(contents)
                  ? ShardRestorer.onTrial(contents, name, folder, keys, trial, progress)
                  : Restorer.onTrial(contents, name, data, keys, progress))
              .orElseThrow(ToolException::failed);
      summary = result.summary();
      if (result instanceof Restorer.Result.Restored) {
        trial.run(data, summary);
      }
      taken = backup.takenAt(summary.createdAtMillis());
    }

    WorkFolder.remove(folder);
    Duration age = Duration.between(taken, Instant.now()).truncatedTo(ChronoUnit.SECONDS);
    return List.of(
        name + " is good",
        "taken at " + taken + ", " + GoDuration.format(age) + " ago",
        "restored within "
            + GoDuration.format(since(began).minus(served))
            + ", read through a server within "
            + GoDuration.format(served),
        ReportText.count(summary.keys(), "key")
            + " at revision "
            + summary.revision()
            + ", state hash "
            + summary.hash().hex()
            + ", as the backup says");
  }

  /** Reads a restored folder through a server. Fails unless it has the expected state. */
  private void serve(String name, Path data, SnapshotSummary summary) throws IOException {
    long began = System.nanoTime();
    DrilledServer.Seen seen;
    try (DrilledServer server = DrilledServer.start(data, backupOptions.key().text(), servers)) {
      seen = server.read();
    }
    DrilledServer.Seen expected =
        new DrilledServer.Seen(summary.revision(), summary.keys(), summary.hash().hex());
    if (!seen.equals(expected)) {
      throw new ToolException(
          ToolException.FAILED,
          "a server with " + name + " has " + seen + ", but the backup says " + expected);
    }
    served = served.plus(since(began));
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).truncatedTo(ChronoUnit.MILLIS);
  }

  private static void removeQuietly(Path folder) {
    try {
      WorkFolder.remove(folder);
    } catch (IOException ignored) {
      // The process ends. Only the user can read what is left in the folder.
    }
  }
}
