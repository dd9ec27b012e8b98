package io.raftkv.bootstrap.tools.backup;

import io.raftkv.adapters.storage.offline.restore.ReplayedBackup;
import io.raftkv.application.archive.Archive;
import io.raftkv.application.archive.BaseBackup;
import io.raftkv.application.archive.Replay;
import io.raftkv.application.archive.RestorePoints;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.bootstrap.tools.backup.BackupOptions.Backup;
import io.raftkv.bootstrap.tools.context.TerminalProgress;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.domain.hash.StateDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The continuous backup of one store, as the tools use it. */
final class ContinuousBackup {
  private final ToolContext tools;
  private final BackupOptions options;
  private final Archive archive;
  private final RestorePoints points;

  /** Lists the archive. */
  ContinuousBackup(ToolContext tools, BackupOptions options, Archive archive) throws IOException {
    this.tools = tools;
    this.options = options;
    this.archive = archive;
    this.points = options.points(archive);
  }

  /** Lists the archive in a folder or bucket. Fails if there is none. */
  static ContinuousBackup at(String from, ToolContext tools, BackupOptions options)
      throws IOException {
    Archive archive =
        options
            .archive(from)
            .orElseThrow(
                () ->
                    new ToolException(
                        ToolException.FAILED,
                        from
                            + " has no continuous backup; --from must be the backup.to of a server with backup.continuous"));
    return new ContinuousBackup(tools, options, archive);
  }

  RestorePoints points() {
    return points;
  }

  /** Returns lines with the times that can be reached, and with the gaps. */
  List<String> describe() {
    List<String> lines = new ArrayList<>();
    for (RestorePoints.Span span : points.spans()) {
      lines.add(
          "--to reaches "
              + Instant.ofEpochMilli(span.fromMillis())
              + " to "
              + Instant.ofEpochMilli(span.toMillis()));
      if (span.gap() != null) {
        lines.add("gap after " + Instant.ofEpochMilli(span.toMillis()) + ": " + span.gap());
      }
    }
    if (lines.isEmpty()) {
      lines.add("--to reaches no time yet");
    }
    points.damage().forEach(problem -> lines.add("gap: " + problem));
    return lines;
  }

  /**
   * Returns the result of a replay as a backup.
   *
   * @param folder a folder without data, for temporary files; null for a new one among the system's
   *     temporary files
   */
  Backup open(Replay replay, @Nullable Path folder) throws IOException {
    Path work = folder == null ? Files.createTempDirectory("raftkv-replay-") : folder;
    try {
      ReplayedBackup.Result result = apply(replay.base(), records(replay), replay.millis(), work);
      String name =
          "the state of "
              + Instant.ofEpochMilli(replay.millis())
              + " ("
              + replay.base().name().text()
              + " and later changes)";
      return new Backup(name, result.contents(), result.bytes(), Optional.empty());
    } finally {
      if (folder == null) {
        Files.delete(work);
      }
    }
  }

  /**
   * Checks that the changes between the last two connected backups give the later one's keys.
   * Returns a line about it.
   */
  String compareBackups(Path folder) throws IOException {
    for (BaseBackup later : points.bases().reversed()) {
      Replay replay = points.toBackup(later);
      if (replay != null) {
        String way = "the changes after " + replay.base().name().text();
        if (!keysHash(replay.base(), records(replay), folder)
            .equals(keysHash(later, _ -> {}, folder))) {
          throw new ToolException(
              ToolException.FAILED, way + " do not give the keys of " + later.name().text());
        }
        return way + " give the keys of " + later.name().text();
      }
    }
    return "the changes connect no two backups yet, so they were not compared with a backup";
  }

  private StateDigest keysHash(BaseBackup base, ReplayedBackup.Records records, Path folder)
      throws IOException {
    ReplayedBackup.Result result = apply(base, records, base.storedMillis(), folder);
    result.contents().close();
    return result.keysHash();
  }

  private ReplayedBackup.Records records(Replay replay) {
    return consumer -> replay.run(options::decrypt, consumer, Thread::startVirtualThread);
  }

  private ReplayedBackup.Result apply(
      BaseBackup base, ReplayedBackup.Records records, long millis, Path folder)
      throws IOException {
    try (Backup backup = options.of(archive.backupStore(), base.name().text());
        TerminalProgress progress = tools.progress("Replaying")) {
      ReplayedBackup.Records counted =
          consumer ->
              records.forEach(
                  consumer.andThen(record -> progress.advance(record.approximateBytes())));
      return ReplayedBackup.of(backup.contents(), counted, millis, folder, progress);
    } catch (MalformedBytesException e) {
      throw new ToolException(
          ToolException.FAILED,
          base.name().text()
              + " cannot be read: "
              + e.getMessage()
              + "; move it away, so that an older backup is used");
    }
  }
}
