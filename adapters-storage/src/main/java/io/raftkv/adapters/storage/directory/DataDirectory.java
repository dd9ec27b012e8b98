package io.raftkv.adapters.storage.directory;

import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of one reading of a data folder. The name of a folder ends with a slash. Only the
 * static methods use the disk. Ask for a {@link Plan} first, since a damaged list has no names.
 *
 * @param entries the names in the folder itself
 * @param raft the names in the folder of the Raft log
 * @param security the lines that name the security settings of the last run
 * @param restoredParent the folder above, if it holds restored data that no server has used
 */
public record DataDirectory(
    Path path,
    Stored<List<String>> entries,
    Stored<List<String>> log,
    Stored<List<String>> snapshots,
    Stored<List<String>> raft,
    Stored<List<String>> security,
    Stored<ConversionMark> conversion,
    Stored<Etcd> etcd,
    @Nullable Path restoredParent) {
  /** The folder of the segments. */
  public static final String LOG = "wal";

  /** The folder of the snapshots. */
  public static final String SNAPSHOTS = "snapshots";

  /**
   * The lock file in the folder of the segments. The process that uses the data folder holds the
   * lock.
   */
  public static final String LOCK = "LOCK";

  /** The file that names the cluster and the node to which the data folder belongs. */
  public static final String MEMBER = "member.properties";

  /** The folder with a folder for each shard of this node. */
  public static final String SHARDS = "shards";

  /** The folder in which a restore sorts keys by shard. It exists until the restore is done. */
  public static final String RESTORING = "restoring";

  /** The folder with the wrapped data keys of an encrypted node. */
  public static final String KEYRING = "keyring";

  /** The empty file in a folder whose standalone server has a log. It outlasts an unmounted log. */
  public static final String HAS_LOG = "has-wal";

  /** The file that records a conversion from etcd. */
  public static final String CONVERSION = "etcd-conversion.properties";

  /** The file that names the security settings of the last run, one on each line. */
  public static final String SECURITY = "security-settings";

  /** The file with the size of a jump of the clocks that the store has not followed yet. */
  public static final String CLOCK_JUMP = "clock-jump";

  /** The file with the times of erasures. */
  public static final String ERASURE = "last-erasure";

  /** The folder with the former data of a member inside a program, from before its removal. */
  public static final String REMOVED = "removed";

  /** The default folder of the Raft log. */
  public static final String RAFT = "raft";

  /** The line in {@link #security} of a member that has not had the reports of a majority. */
  public static final String MEMBERS_PENDING = "members-pending";

  /** The content of etcd's folder {@code member}. */
  public enum Etcd {
    /** The data folder that {@code bin/etcd} has created. */
    NESTED_FOLDER,
    /** The files that were converted. */
    CONVERTED,
    /** The same files, but put there after the converted node had served. */
    RESTORED,
    /** Any other files of etcd. */
    UNCONVERTED
  }

  private interface Reading<T> {
    @Nullable T read() throws IOException;
  }

  /** Reads a folder for a tool, with the Raft log in its default place. */
  public static DataDirectory read(Path path) {
    return read(path, path.resolve(RAFT), IoErrors::describe);
  }

  /** Reads a folder, which may be missing or in use. Changes nothing. */
  public static DataDirectory read(Path path, Path raft, Function<IOException, String> wording) {
    Stored<ConversionMark> mark = part(() -> ConversionMark.of(path), wording);
    return new DataDirectory(
        path,
        part(() -> list(path), wording),
        part(() -> list(path.resolve(LOG)), wording),
        part(() -> list(path.resolve(SNAPSHOTS)), wording),
        part(() -> list(raft), wording),
        part(() -> securityIn(path), wording),
        mark,
        part(() -> new EtcdFiles(path).comparedWith(content(mark, ConversionMark.BEGUN)), wording),
        restoredParentOf(path));
  }

  private static <T> Stored<T> part(Reading<T> reading, Function<IOException, String> wording) {
    try {
      T content = reading.read();
      return content == null ? new Stored.Absent<>() : new Stored.Valid<>(content);
    } catch (IOException e) {
      return new Stored.Damaged<>(wording.apply(e));
    }
  }

  private static @Nullable List<String> list(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.sorted()
          .map(one -> one.getFileName() + (Files.isDirectory(one) ? "/" : ""))
          .toList();
    } catch (NotDirectoryException e) {
      return List.of();
    } catch (NoSuchFileException e) {
      if (Files.isSymbolicLink(folder)) {
        throw e; // its disk may not be mounted
      }
      return null;
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns the names in a folder; none if it is missing. Fails if they are unknown. */
  public static List<String> namesIn(Path folder) throws IOException {
    return Objects.requireNonNullElse(list(folder), List.of());
  }

  /** Returns the folder of a shard, within a data folder or the folder of a Raft log. */
  public static Path shard(Path folder, long id) {
    return folder.resolve(SHARDS).resolve(Long.toString(id));
  }

  /** Returns the ids of the shards that have a folder with this suffix, in ascending order. */
  public static List<Long> shardsIn(Path folder, String suffix) throws IOException {
    return namesIn(folder.resolve(SHARDS)).stream()
        .filter(name -> name.matches("[1-9][0-9]{0,17}\\Q" + suffix + "\\E/?"))
        .map(name -> Long.valueOf(name.replaceFirst("\\D.*", "")))
        .sorted()
        .toList();
  }

  private static @Nullable List<String> securityIn(Path path) throws IOException {
    String advice = "; it may be removed once this node's auth and tls settings are checked";
    return has(namesIn(path), SECURITY)
        ? MarkerFile.read(path.resolve(SECURITY), advice).lines().toList()
        : null;
  }

  private static @Nullable Path restoredParentOf(Path path) {
    Path above = path.toAbsolutePath().normalize().getParent();
    try {
      return above != null
              && namesIn(above.resolve(SNAPSHOTS)).stream().anyMatch(SnapshotFolder::isSnapshot)
              && !hasRun(namesIn(above), namesIn(above.resolve(LOG)))
          ? above
          : null;
    } catch (IOException e) {
      return null; // the folder above may belong to another user
    }
  }

  private static <T> T content(Stored<T> part, T otherwise) {
    return part instanceof Stored.Valid<T>(T content) ? content : otherwise;
  }

  static List<String> names(Stored<List<String>> part) {
    return content(part, List.of());
  }

  static boolean any(Stored<List<String>> part, Predicate<String> name) {
    return names(part).stream().anyMatch(name);
  }

  /** Returns why the first damaged part is unknown; null if no part is damaged. */
  public @Nullable String damage() {
    return damageOf(entries, log, snapshots, raft, conversion, etcd, security);
  }

  static @Nullable String damageOf(Stored<?>... parts) {
    for (Stored<?> part : parts) {
      if (part instanceof Stored.Damaged<?>(String why)) {
        return why;
      }
    }
    return null;
  }

  public boolean has(String entry) {
    return has(names(entries), entry);
  }

  /** A folder in the place of a file counts, so that the file does not pass for absent. */
  static boolean has(List<String> names, String entry) {
    return names.contains(entry) || names.contains(entry + "/");
  }

  public List<String> securityLines() {
    return names(security);
  }

  /**
   * Returns whether it is known that no server has run with the folder. A restored folder is new; a
   * migrated or recovered folder is not.
   */
  public boolean isNew() {
    return damageOf(entries, log) == null && !hasRun(names(entries), names(log));
  }

  /** A recovery keeps the node's identity under a longer name, and a migration keeps the log so. */
  private static boolean hasRun(List<String> entries, List<String> log) {
    return log.stream().anyMatch(DataDirectory::isOfLog)
        || entries.stream().anyMatch(name -> name.startsWith(MEMBER) || name.startsWith(LOG + "."));
  }

  private static boolean isOfLog(String name) {
    return !name.equals(LOCK) && !name.endsWith("/");
  }

  public boolean hasStandaloneLog() {
    return any(log, DataDirectory::isOfLog);
  }

  /** Returns whether a standalone server has had a log here, of which no file is left. */
  boolean hasLostLog() {
    return has(HAS_LOG) && !has(MEMBER) && !hasLogFiles();
  }

  /** Returns whether the standalone log has a segment or its mark. Other files prove nothing. */
  public boolean hasLogFiles() {
    return any(log, name -> name.startsWith("wal-") || name.equals(DurableMark.NAME));
  }

  /** Returns the index of the newest snapshot; 0 if there is none. */
  public long newestSnapshot() {
    return names(snapshots).stream()
        .filter(SnapshotFolder::isSnapshot)
        .mapToLong(SnapshotFolder::indexOf)
        .max()
        .orElse(0);
  }

  /** Returns the record of the conversion; an incomplete one if the folder has none. */
  public ConversionMark mark() {
    return content(conversion, ConversionMark.BEGUN);
  }

  public boolean isConversionInterrupted() {
    return conversion instanceof Stored.Valid && !mark().isComplete() && !mark().joins();
  }

  /** Works as {@link #mark}, but a later snapshot or a recovery ends the conversion's effect. */
  public ConversionMark seedMark() {
    boolean isRecovered = any(entries, name -> name.startsWith(MEMBER + ".before-recovery"));
    return mark().index() == newestSnapshot() && !isRecovered ? mark() : ConversionMark.BEGUN;
  }

  /** Returns the paths of all data, without what a refused start or interrupted restore leaves. */
  List<String> occupants() {
    return names(entries).stream().flatMap(this::occupantsOf).toList();
  }

  private Stream<String> occupantsOf(String entry) {
    return switch (entry) {
      case LOG + "/" -> names(log).stream().filter(name -> !name.equals(LOCK)).map(entry::concat);
      case SNAPSHOTS + "/" ->
          names(snapshots).stream()
              .filter(name -> !SnapshotFolder.isUnfinished(name))
              .map(entry::concat);
      // A data folder may be the root of a file system, where ext4 creates lost+found.
      case "lost+found/", KEYRING + "/", RESTORING + "/" -> Stream.empty();
      case "values-on-disk" -> Stream.empty(); // an empty mark of the releases up to 1.3.0
      case SHARDS + "/" -> has(RESTORING + "/") ? Stream.empty() : Stream.of(entry);
      default -> entry.startsWith(SECURITY) ? Stream.empty() : Stream.of(entry);
    };
  }

  /** Returns the paths with data of RaftKV, except for the snapshot of an earlier conversion. */
  public List<String> ownData() {
    boolean hasOnlySeed =
        isConversionInterrupted() || (mark().isComplete() && mark().index() == newestSnapshot());
    return occupants().stream()
        .filter(
            name ->
                Stream.of(LOG + "/", SHARDS + "/", MEMBER).anyMatch(name::startsWith)
                    || (name.startsWith(SNAPSHOTS + "/") && !hasOnlySeed))
        .toList();
  }
}
