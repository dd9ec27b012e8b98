package io.raftkv.bootstrap.tools.backup;

import io.raftkv.adapters.backup.AgeIdentities;
import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.backup.S3Access;
import io.raftkv.adapters.backup.S3Key;
import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.cipher.FileHeader;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.offline.IndexFile;
import io.raftkv.application.archive.Archive;
import io.raftkv.application.archive.RestorePoints;
import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.ForkNote;
import io.raftkv.application.backup.port.BackupFormat.Encryption;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.ToolException;
import java.io.BufferedInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options by which several tools find and open backups. */
final class BackupOptions {
  static final String FROM =
      "a backup or snapshot file; a folder or s3://bucket/prefix with backups, for the newest one;"
          + " s3://bucket/prefix/NAME for a certain one; or - for standard input";
  private static final String STANDARD_INPUT = "-";
  private static final long UNKNOWN = -1;

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description = "the file with the age secret key that decrypts the backup")
  private @Nullable Path identity;

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:RAFTKV_BACKUP__S3_ENDPOINT:-}",
      description =
          "the URL of S3-compatible storage that is not Amazon's. Default: the value of"
              + " RAFTKV_BACKUP__S3_ENDPOINT")
  private String endpoint = "";

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      defaultValue = "${env:RAFTKV_BACKUP__S3_REGION:-}",
      description =
          "the bucket's region. Default: that of RAFTKV_BACKUP__S3_REGION, AWS_REGION or ~/.aws")
  private String region = "";

  @Option(
      names = "--s3-virtual-hosted",
      defaultValue = "${env:RAFTKV_BACKUP__S3_VIRTUAL_HOSTED:-false}",
      fallbackValue = "true",
      description =
          "put the bucket into the endpoint's host name, not into the path. Default: the value of"
              + " RAFTKV_BACKUP__S3_VIRTUAL_HOSTED")
  private boolean isVirtualHosted;

  @Option(
      names = "--store",
      paramLabel = "ID",
      description = "the store whose backups to use, such as 0a1b2c3d, if there are several stores")
  private String store = "";

  @Option(
      names = "--branch",
      paramLabel = "ID",
      description =
          "the history that --to uses, if the store's data folder was copied or rolled back")
  private @Nullable String branch;

  @Mixin private KeyOptions key = new KeyOptions();

  private @Nullable DataKeys backupKeys; // opened once, for all files of a continuous backup

  KeyOptions key() {
    return key;
  }

  /**
   * An open backup.
   *
   * @param name the name for messages
   * @param contents the snapshot in the backup, decrypted if necessary
   * @param bytes the size of the stored backup; -1 if it is unknown
   * @param plainFile the backup's file, if it is on this machine and not encrypted
   */
  record Backup(String name, InputStream contents, long bytes, Optional<Path> plainFile)
      implements AutoCloseable {
    /**
     * Returns when the backup was taken. If the store had not changed for a while, the snapshot in
     * it may be older.
     *
     * @param createdAtMillis the snapshot's own time, used if the name holds none
     */
    Instant takenAt(long createdAtMillis) {
      return BackupName.parse(name.substring(name.lastIndexOf('/') + 1))
          .map(BackupName::takenAt)
          .orElse(Instant.ofEpochMilli(createdAtMillis));
    }

    @Override
    public void close() throws IOException {
      contents.close();
    }
  }

  /** Returns the backup store at an address. */
  BackupStore backupStore(String address) {
    try {
      return BackupLocation.parse(address)
          .open(S3Access.of(endpoint, region, s3Key()).virtualHosted(isVirtualHosted));
    } catch (IllegalArgumentException e) {
      throw new ToolException(ToolException.USAGE, address + " must be " + e.getMessage());
    }
  }

  /** Returns the server's key for S3. It has no options, because other users can read those. */
  private static Optional<S3Key> s3Key() {
    Map<String, String> variables = System.getenv();
    try {
      return S3Key.of(
          variables.getOrDefault("RAFTKV_BACKUP__S3_ACCESS_KEY_ID", ""),
          variables.getOrDefault("RAFTKV_BACKUP__S3_SECRET_ACCESS_KEY", ""),
          variables.getOrDefault("RAFTKV_BACKUP__S3_SESSION_TOKEN", ""));
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          ToolException.USAGE, "the variables RAFTKV_BACKUP__S3_*: " + e.getMessage());
    }
  }

  /** Opens the backup that {@link #FROM} describes. */
  Backup open(String from, InputStream standardInput) throws IOException {
    if (from.equals(STANDARD_INPUT)) {
      return readable("standard input", standardInput, UNKNOWN, Optional.empty());
    }
    if (from.startsWith(BackupLocation.S3)) {
      int slash = from.lastIndexOf('/');
      String name = from.substring(slash + 1);
      return isBackupName(name)
          ? of(backupStore(from.substring(0, slash)), name)
          : newest(backupStore(from));
    }
    Path path = Path.of(from);
    if (Files.isDirectory(path)) {
      return newest(backupStore(from));
    }
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      // Reading a pipe could block, and a device might never end.
      throw new ToolException(
          ToolException.FAILED,
          from + " is neither a file nor a folder; to read a pipe, use --from -");
    }
    return readable(from, Files.newInputStream(path), Files.size(path), Optional.of(path));
  }

  /** Returns whether the backup belongs to the chosen store. */
  boolean isMeant(BackupName name) {
    return store.isEmpty() || store.equals(name.store());
  }

  private static boolean isBackupName(String name) {
    return Encryption.ofName(name).isPresent() || name.endsWith(".age");
  }

  /**
   * Returns the continuous backup of the chosen store; empty if it has none, or if {@code from} is
   * a single backup.
   */
  Optional<Archive> archive(String from) throws IOException {
    if (from.equals(STANDARD_INPUT)
        || (from.startsWith(BackupLocation.S3)
            ? isBackupName(from)
            : !Files.isDirectory(Path.of(from)))) {
      return Optional.empty();
    }
    BackupStore backupStore = backupStore(from);
    String chosen =
        ofOneStore(backupStore).stream()
            .findAny()
            .orElseThrow(() -> none(backupStore.describe()))
            .store();
    return Archive.all(backupStore, new ChangeLogCodec()).stream()
        .filter(archive -> archive.store().equals(chosen))
        .findAny();
  }

  /** Lists the states that the archive, or its chosen branch, can restore. */
  RestorePoints points(Archive archive) throws IOException {
    return branch == null
        ? new RestorePoints(archive, this::decrypt)
        : new RestorePoints(archive, this::decrypt, branch);
  }

  /** Returns the plain bytes of a file, whether it is encrypted or not. */
  InputStream decrypt(InputStream stored, String name) throws IOException {
    return readable(name, stored, UNKNOWN, Optional.empty()).contents();
  }

  private synchronized DataKeys backupKeys() {
    if (backupKeys == null) {
      backupKeys = new DataKeys(key.masters());
    }
    return backupKeys;
  }

  private List<BackupName> ofOneStore(BackupStore backupStore) throws IOException {
    List<BackupName> names =
        backupStore.list().stream()
            .map(stored -> BackupName.parse(stored.name()))
            .flatMap(Optional::stream)
            .filter(this::isMeant)
            .toList();
    List<String> stores = describeStores(names);
    if (stores.size() > 1) {
      throw new ToolException(
          ToolException.FAILED,
          backupStore.describe()
              + " has backups of several stores: "
              + String.join("; ", stores)
              + ". Choose one by --store");
    }
    return names;
  }

  private Backup newest(BackupStore backupStore) throws IOException {
    List<BackupName> names = ofOneStore(backupStore);
    BackupName newest =
        names.stream().max(BackupName.BY_AGE).orElseThrow(() -> none(backupStore.describe()));
    ForkNote fork = new ForkNote(backupStore, newest.store());
    if (fork.exists()) {
      throw new ToolException(
          ToolException.FAILED,
          fork.describe()
              + ". Name the backup that you want: --from "
              + backupStore.describe()
              + "/NAME; raftkv backups lists them");
    }
    if (!newest.hasQuorum()) { // servers up to 1.3.0 took such backups by themselves
      throw new ToolException(
          ToolException.FAILED,
          "the newest backup was taken without a quorum, so it may lack writes, or have parts of transactions. Name the backup that you want: --from "
              + backupStore.describe()
              + "/"
              + newest.text());
    }
    Instant end = Instant.now().plus(BackupName.CLOCKS_APART);
    names.stream()
        .filter(name -> name.takenAt().isBefore(end) && name.contradicts(newest))
        .max(Comparator.comparing(BackupName::takenAt))
        .ifPresent(
            latest -> {
              throw new ToolException(
                  ToolException.FAILED,
                  backupStore.describe()
                      + " has backups of two histories: the latest, "
                      + latest.text()
                      + ", has less in it than "
                      + newest.text()
                      + ". Name the backup that you want: --from "
                      + backupStore.describe()
                      + "/"
                      + latest.text());
            });
    return of(backupStore, newest.text());
  }

  /** Returns a description of each store's newest backup, to help choose a store. */
  private static List<String> describeStores(List<BackupName> names) {
    Map<String, BackupName> newest = new TreeMap<>();
    names.forEach(
        name -> newest.merge(name.store(), name, BinaryOperator.maxBy(BackupName.BY_AGE)));
    return newest.values().stream()
        .map(
            name ->
                name.store()
                    + ", the newest of "
                    + name.takenAt()
                    + " at revision "
                    + name.revision())
        .toList();
  }

  /** Returns the exception for a backup store without backups. */
  ToolException none(String location) {
    return new ToolException(
        ToolException.FAILED,
        location
            + " has no backup that was taken by a server"
            + (store.isEmpty() ? "" : " of the store " + store));
  }

  Backup of(BackupStore backupStore, String name) throws IOException {
    long bytes =
        backupStore.list().stream()
            .filter(stored -> stored.name().equals(name))
            .mapToLong(BackupStore.Stored::bytes)
            .findFirst()
            .orElseThrow(
                () -> new FileNotFoundException(backupStore.describe() + " has no " + name));
    return readable(
        backupStore.describe() + "/" + name, backupStore.read(name), bytes, Optional.empty());
  }

  /** Reads a snapshot of a data folder together with its value files, instead of {@code alone}. */
  private static Backup withValues(Path file, DataKeys keys, InputStream alone) throws IOException {
    alone.close();
    try {
      return new Backup(
          file.toString(), IndexFile.openWithValues(file, keys), UNKNOWN, Optional.empty());
    } catch (MalformedBytesException e) {
      throw new ToolException(ToolException.FAILED, file + " cannot be read " + e.getMessage());
    }
  }

  private Backup readable(String name, InputStream in, long bytes, Optional<Path> file)
      throws IOException {
    BufferedInputStream contents = new BufferedInputStream(in, 1 << 16);
    if (FileHeader.peek(contents) != null) {
      DataKeys keys = file.isPresent() ? key.ofFile(file.get()) : backupKeys();
      try {
        BufferedInputStream plain = new BufferedInputStream(keys.decrypt(contents, name));
        return file.isPresent() && IndexFile.isIndex(plain)
            ? withValues(file.get(), keys, plain)
            : new Backup(name, plain, bytes, Optional.empty());
      } catch (MissingKeyException e) {
        throw new ToolException(ToolException.FAILED, String.valueOf(e.getMessage()));
      } catch (DamagedFileException e) {
        throw new ToolException(ToolException.FAILED, name + " is corrupt " + e.getMessage());
      }
    }
    if (file.isPresent() && IndexFile.isIndex(contents)) {
      return withValues(file.get(), DataKeys.none(), contents);
    }
    contents.mark(AgeIdentities.MARK_BYTES);
    byte[] beginning = contents.readNBytes(AgeIdentities.MARK_BYTES);
    contents.reset();
    if (!AgeIdentities.isEncrypted(beginning)) {
      return new Backup(name, contents, bytes, file);
    }
    Path keys = identity;
    if (keys == null) {
      throw new ToolException(
          ToolException.FAILED,
          name + " is encrypted: give the file of its secret key by --identity");
    }
    try {
      return new Backup(
          name, AgeIdentities.read(keys).decrypt(contents, name), bytes, Optional.empty());
    } catch (MalformedBytesException e) {
      throw new ToolException(ToolException.FAILED, String.valueOf(e.getMessage()));
    }
  }
}
