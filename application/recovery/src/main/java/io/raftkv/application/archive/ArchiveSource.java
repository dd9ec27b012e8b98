package io.raftkv.application.archive;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.snapshot.StateSink;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The continuous backup of another cluster, for a standby. It looks for new files once a second.
 * Thread-safe.
 */
public final class ArchiveSource implements ChangeSource {
  private static final Duration POLL = Duration.ofSeconds(1);

  private final BackupStore backupStore;
  private final ChangeCodec codec;
  private final Decryptor decryptor;
  private final Loader loader;
  private final LongSupplier nanoTime;
  private final BooleanSupplier isUncreated;
  private volatile @Nullable Cursor cached;

  /** Reads snapshots. */
  @FunctionalInterface
  public interface Loader {
    /** Passes the state of a plain snapshot to the sink. */
    void load(InputStream snapshot, StateSink sink) throws IOException, MalformedBytesException;
  }

  /**
   * The file that was read last.
   *
   * @param ahead the next files; empty if there were none at {@code listedNanos}
   * @param hasNewerChain whether the file is the last of a chain that has ended
   */
  private record Cursor(
      Chain chain,
      ChangeFile file,
      ChangeBatch batch,
      List<ChangeFile> ahead,
      boolean hasNewerChain,
      long listedNanos) {}

  /** Creates the source for a folder that the other site may not have created yet. */
  public ArchiveSource(
      BackupStore backupStore,
      ChangeCodec codec,
      Decryptor decryptor,
      Loader loader,
      LongSupplier nanoTime,
      BooleanSupplier isUncreated) {
    this.isUncreated = isUncreated;
    this.backupStore = backupStore;
    this.codec = codec;
    this.decryptor = decryptor;
    this.loader = loader;
    this.nanoTime = nanoTime;
  }

  @Override
  public Backup base(long storeId) throws IOException {
    List<Archive> archives =
        storeId == Command.NO_STORE_ID
            ? Archive.all(backupStore, codec)
            : List.of(Archive.of(backupStore, codec, storeId));
    if (archives.size() > 1) {
      throw new IOException(
          backupStore.describe()
              + " has continuous backups of several stores, "
              + archives.stream().map(Archive::store).toList()
              + "; give the primary a new backup.to, or move the folders changes-* of former stores away");
    }
    for (Archive archive : archives) {
      requireOneHistory(archive);
      for (Chain chain : archive.chains().reversed()) {
        List<BaseBackup> backups = archive.backups(chain);
        if (!backups.isEmpty()) {
          cached = null;
          return new StoredBackup(backups.getLast());
        }
      }
    }
    throw new IOException(
        backupStore.describe()
            + " has no continuous backup of the primary; set backup.continuous there");
  }

  @Override
  public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
    Archive archive = Archive.of(backupStore, codec, storeId);
    Cursor at = cached;
    try {
      if (at == null || at.batch().storeId() != storeId || !after.covers(at.batch().from())) {
        at = seek(archive, after);
      } else if (at.ahead().isEmpty()
          && nanoTime.getAsLong() - at.listedNanos() >= POLL.toNanos()) {
        at =
            at.hasNewerChain()
                ? seek(archive, after)
                : list(archive, at.chain(), at.file(), at.batch());
      }
      if (at == null) {
        return new ChangeLog.Reply.Unavailable(archive.folder().describe() + " has no changes yet");
      }
      while (after.covers(at.batch().to()) && !at.ahead().isEmpty()) {
        at = next(archive, at, after);
      }
    } catch (BrokenChainException e) {
      cached = null;
      return new ChangeLog.Reply.Gap(String.valueOf(e.getMessage()));
    }
    cached = at;
    ChangeBatch batch = at.batch();
    return new ChangeLog.Reply.Read(
        new ChangeBatch(
            batch.storeId(),
            batch.from(),
            batch.to(),
            batch.completeMillis(),
            at.ahead().isEmpty() && !at.hasNewerChain() ? batch.end() : ChangeBatch.End.PARTIAL,
            after.covers(batch.to()) ? List.of() : batch.records()));
  }

  /**
   * Finds the position in the newest chain that has it. Returns null if the archive has no files.
   */
  private @Nullable Cursor seek(Archive archive, ChangePosition position) throws IOException {
    requireOneHistory(archive);
    Chain newer = null;
    for (Chain chain : archive.chains().reversed()) {
      ChangeFile file = chain.seek(position);
      if (file != null) {
        Cursor at = list(archive, chain, file, read(chain, file, position));
        if (newer != null && at.ahead().isEmpty() && position.covers(at.batch().to())) {
          throw new BrokenChainException("the continuous backup has a gap: " + newer.reason());
        }
        return at;
      }
      newer = chain.last() == null ? newer : chain;
    }
    if (newer != null) {
      throw new BrokenChainException(
          "the continuous backup begins after the standby's last change");
    }
    return null;
  }

  private static void requireOneHistory(Archive archive) throws IOException {
    if (archive.forkNote().exists()) {
      throw new IOException(archive.forkNote().failure());
    }
  }

  private Cursor list(Archive archive, Chain chain, ChangeFile file, ChangeBatch batch)
      throws IOException {
    List<ChangeFile> ahead = chain.filesAfter(file);
    boolean hasNewerChain =
        ahead.isEmpty() && archive.chains().getLast().number() != chain.number();
    return new Cursor(chain, file, batch, ahead, hasNewerChain, nanoTime.getAsLong());
  }

  private Cursor next(Archive archive, Cursor at, ChangePosition position) throws IOException {
    ChangeFile file = at.ahead().getFirst();
    List<ChangeFile> ahead = List.copyOf(at.ahead().subList(1, at.ahead().size()));
    ChangeBatch batch = read(at.chain(), file, position);
    while (!position.covers(batch.from())) { // the reader has taken the file of a deposed leader
      file = at.chain().parent(file);
      batch = read(at.chain(), file, position);
      ahead = List.of();
    }
    return ahead.isEmpty()
        ? list(archive, at.chain(), file, batch)
        : new Cursor(at.chain(), file, batch, ahead, false, at.listedNanos());
  }

  /** Reads a file, and checks that it does not show another history than the reader's. */
  private ChangeBatch read(Chain chain, ChangeFile file, ChangePosition position)
      throws IOException {
    ChangeBatch batch = chain.read(file, decryptor);
    if (batch.contradicts(position)) {
      throw new BrokenChainException("the primary has lost writes that the standby has");
    }
    return batch;
  }

  @Override
  public @Nullable SiteReport report(long ownId) throws IOException {
    return isUncreated.getAsBoolean()
        ? null
        : ArchivedSite.newest(Archive.all(backupStore, codec), ownId);
  }

  @Override
  public boolean isArchive() {
    return true;
  }

  @Override
  public Demotion demote(long storeId, long successor) {
    return Demotion.IMPOSSIBLE;
  }

  private final class StoredBackup implements Backup {
    private final BaseBackup backup;

    StoredBackup(BaseBackup backup) {
      this.backup = backup;
    }

    @Override
    public long storeId() {
      return backup.storeId();
    }

    @Override
    public ChangePosition position() {
      return backup.position();
    }

    @Override
    public long completeMillis() {
      return backup.completeMillis();
    }

    @Override
    public void load(StateSink sink) throws IOException {
      String path = backupStore.describe() + "/" + backup.name().text();
      try (InputStream stored = backupStore.read(backup.name().text());
          InputStream plain = decryptor.decrypt(stored, path)) {
        loader.load(plain, sink);
      } catch (MalformedBytesException e) {
        throw new IOException(path + " cannot be read: " + e.getMessage(), e);
      }
    }

    @Override
    public void close() {
      // The file is open only while it is loaded.
    }
  }
}
