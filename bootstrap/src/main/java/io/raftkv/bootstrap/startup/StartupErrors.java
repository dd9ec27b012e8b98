package io.raftkv.bootstrap.startup;

import static io.raftkv.adapters.storage.offline.IoErrors.absolute;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.bootstrap.audit.AuditTrail;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Messages that say why a server cannot start: what failed and what to do, in one line. */
public final class StartupErrors {
  private static final Logger LOG = LogManager.getLogger(StartupErrors.class);
  private static final long MIB = 1L << 20;
  private static final Pattern DAMAGE = Pattern.compile(" is (damaged|corrupt)");

  private StartupErrors() {}

  /** Returns the message for an address that cannot be used, with advice that always works. */
  public static String listening(IOException error, String otherwise) {
    String message = IoReason.of(error);
    String lower = message.toLowerCase(Locale.ROOT);
    String advice = otherwise;
    if (lower.contains("address already in use")) {
      advice = "another process listens there: stop it, or " + advice;
    } else if (lower.contains("permission denied")) {
      advice = "a port below 1024 needs a special permission: grant it, or " + advice;
    } else if (lower.contains("cannot assign requested address")) {
      advice = "no interface of this machine has that address: " + advice;
    }
    return message + "; " + advice;
  }

  /** Returns the message for a data folder that cannot be used. */
  static String storing(IOException error, Path dataFolder) {
    String reason = IoReason.of(error);
    // Another folder would be no cure for damage: the server would start without its data.
    String advice =
        DAMAGE.matcher(reason).find()
            ? "put the file back from a copy, or restore a backup (raftkv restore); if the other nodes of a cluster serve, you can also remove this one, move its folders away, and let it join again"
            : IoReason.advice(error, "choose another --storage.data-dir");
    return "the data folder " + absolute(dataFolder) + " cannot be used: " + reason + "; " + advice;
  }

  /** Returns the message for the folder that has failed, of the two that a node may have. */
  public static String storing(IOException error, Path dataFolder, Path logFolder) {
    Path log = absolute(logFolder);
    Path file =
        error instanceof FileSystemException named && named.getFile() != null
            ? absolute(Path.of(named.getFile()))
            : absolute(dataFolder);
    if (absolute(dataFolder).startsWith(file)
        || log.startsWith(absolute(dataFolder))
        || !(file.startsWith(log) || log.startsWith(file))) {
      return storing(error, dataFolder);
    }
    return "the folder of the Raft log "
        + log
        + " cannot be used: "
        + IoReason.of(error)
        + "; "
        + IoReason.advice(error, "choose another --raft.raft-dir");
  }

  /** Returns the message for a file of the audit log that cannot be written. */
  public static String auditing(IOException error, AuditTrail trail) {
    return "the audit log "
        + trail.file().map(file -> absolute(file).toString()).orElse("")
        + " cannot be written: "
        + IoReason.alone(error)
        + "; "
        + IoReason.advice(
            error, "choose another --observability.audit-file, in a folder that exists");
  }

  /** Returns the message for an exception or Error at the start. */
  public static String of(Throwable error, Path dataFolder) {
    return switch (error) {
      case TlsException tls -> String.valueOf(tls.getMessage());
      case OutOfMemoryError memory -> outOfMemory(memory, dataFolder);
      case UncheckedIOException files ->
          storing(Objects.requireNonNull(files.getCause()), dataFolder);
      case CompletionException later when later.getCause() != null ->
          later.getCause() instanceof IOException files
              ? storing(files, dataFolder)
              : of(later.getCause(), dataFolder);
      case LinkageError linkage ->
          "a library is missing or of another version ("
              + linkage
              + "); rebuild, or unpack the distribution anew";
      default -> {
        LOG.fatal("the start failed", error);
        yield "an internal error, which the log shows: "
            + error
            + "; check the data by raftkv verify, and report the error with that log";
      }
    };
  }

  private static String outOfMemory(OutOfMemoryError error, Path dataFolder) {
    String kind = String.valueOf(error.getMessage());
    if (kind.contains("native thread")) {
      return "the system allows no more threads; raise the limit (ulimit -u, or the container's)";
    }
    long heap = HeapBudget.processBytes();
    long needed =
        HeapEstimate.bytes(dataFolder, dataFolder.resolve(DataDirectory.RAFT), 0, 0, heap);
    return heapTooSmall(kind, dataFolder, needed);
  }

  /** Returns the message for data that need a larger heap. */
  static String heapTooSmall(String kind, Path dataFolder, long neededBytes) {
    return "out of memory ("
        + kind
        + "): the heap may grow to "
        + HeapBudget.processBytes() / MIB
        + " MiB, and the log and snapshots in "
        + absolute(dataFolder)
        + " take "
        + size(dataFolder)
        + " on disk; set a larger heap by -Xmx, of about %1$s MiB: KVSTORE_OPTS=-Xmx%1$sm, or java -Xmx%1$sm -jar raftkv.jar"
            .formatted(neededBytes / MIB);
  }

  private static String size(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.mapToLong(file -> file.toFile().length()).sum() / MIB + " MiB";
    } catch (IOException | UncheckedIOException e) {
      return "some space"; // the advice is useful without the size
    }
  }
}
