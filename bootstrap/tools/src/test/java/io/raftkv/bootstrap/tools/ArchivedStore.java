package io.raftkv.bootstrap.tools;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.member.TemporarySnapshots;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.archive.ArchiveCatalog;
import io.raftkv.application.archive.ArchiveCleaner;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.ForkCheck;
import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.StoreBackups;
import io.raftkv.application.backup.port.BackupFormat;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.backup.StateExport;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;

/** A state machine with scheduled and continuous backups. The test moves the clock. */
final class ArchivedStore implements ChangeLog, Snapshots, BackupFormat, Backups, Scheduler {
  static final long ID = 0x0a1b_2c3d_4e5f_6071L;
  static final ChangeLogCodec CODEC = new ChangeLogCodec();
  static final Duration WINDOW = Duration.ofHours(1);

  final StateMachine machine =
      new StateMachine(new Retention(100_000, 64 << 20), ChangeListener.NONE);
  long now = Instant.parse("2026-01-17T00:00:00Z").toEpochMilli();
  long lostBelow;
  long copyIndex = -1;
  boolean isDemoted;
  boolean isTimeInDoubt;
  boolean failsBackups;
  int backupsTaken;
  long readRevision;
  long readBytes = 1 << 20;
  Archiver archiver;
  private ArchiveCleaner cleaner;
  private long nanos;
  private final Environment environment;
  private final List<LogEntry> entries = new ArrayList<>();
  private final ArchiveCatalog catalog;
  private final StoreBackups backups;
  private final StateExport export;

  ArchivedStore(BackupStore place, Path folder) {
    this(place, folder, 2);
    apply(new Command.SetStoreId(ID));
    pass(3);
  }

  /** Returns a store on a copy of this one's data folder. It has not run yet. */
  ArchivedStore copy(Path folder) {
    return copy(catalog.backupStore(), folder);
  }

  ArchivedStore copy(BackupStore place, Path folder) {
    ArchivedStore copy = new ArchivedStore(place, folder, 4);
    copy.entries.addAll(entries);
    copy.now = now;
    entries.forEach(copy.machine::apply);
    return copy;
  }

  private ArchivedStore(BackupStore place, Path folder, long seed) {
    environment =
        new Environment(() -> Instant.ofEpochMilli(now), this, new Random(1), new Random(seed));
    export = new TemporarySnapshots(folder, DataKeys.none());
    catalog =
        new ArchiveCatalog(
            place,
            CODEC,
            WINDOW,
            new StoreTime() {
              @Override
              public Instant instant() {
                return environment.clock().instant();
              }

              @Override
              public long horizon(Duration age) {
                return isTimeInDoubt ? -1 : now - age.toMillis();
              }
            });
    backups =
        new StoreBackups(
            place,
            this,
            this,
            new RetentionPolicy(2, 0),
            environment,
            new StoreIdentity(() -> ID, _ -> new CompletableFuture<>(), new Random(3)),
            new ForkCheck(this, false, Instant.EPOCH),
            catalog);
    archiver = newArchiver();
    cleaner = archiver.newCleaner();
  }

  /** Replaces the archiver. The old one still believes that it leads. */
  void elect() {
    archiver = newArchiver();
    cleaner = archiver.newCleaner();
  }

  private Archiver newArchiver() {
    return new Archiver(
        catalog,
        this,
        out -> out,
        this,
        () -> OptionalLong.of(1),
        environment,
        (_, _, _, _) -> {},
        IOException::toString);
  }

  /** Applies a command a millisecond later, and returns that time. */
  long apply(Command command) {
    entries.add(
        new LogEntry(machine.view().appliedIndex() + 1, new CommandBatch(++now, List.of(command))));
    var _ = machine.apply(entries.getLast());
    return now;
  }

  long put(String key, String value) {
    return apply(
        new Command.Put(
            Key.of(key), Value.wrap(value.getBytes(StandardCharsets.UTF_8)), 0, Precondition.NONE));
  }

  void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now += 1_000;
      nanos += 1_000_000_000;
      archiver.run();
      cleaner.run();
    }
  }

  @Override
  public long storeId() {
    return ID;
  }

  @Override
  public long completedCopyIndex() {
    return copyIndex;
  }

  @Override
  public Map<Long, Long> revisions() {
    return Map.of(0L, machine.view().revision());
  }

  @Override
  public Reply read(long storeId, ChangePosition after) {
    GroupChanges changes =
        after.revision() < lostBelow
            ? null
            : machine.changeLog().after(0, after.first(), readBytes, 2 * readBytes);
    if (changes == null) {
      return new Reply.Gap("the history is gone");
    }
    readRevision = changes.to().revision();
    return new Reply.Read(
        new ChangeBatch(
            ID,
            after,
            ChangePosition.of(Map.of(0L, changes.to())),
            changes.end() == ChangeBatch.End.PARTIAL ? 0 : now,
            isDemoted ? ChangeBatch.End.FINAL : changes.end(),
            changes.records()));
  }

  @Override
  public State state() {
    return new State("memory", new Backups.Stored("one without a position", 0), null);
  }

  @Override
  public CompletableFuture<State> takeNow() {
    if (failsBackups) {
      return Backups.NONE.takeNow();
    }
    try {
      BackupName name = ((StoreBackups.Result.Kept) backups.take(_ -> {})).name();
      var _ = backups.removeObsolete(name);
      backupsTaken++;
      return CompletableFuture.completedFuture(
          new State("memory", new Backups.Stored(name.text(), now), null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletableFuture<BackupReply> backup(Executor files, ReadConsistency least) {
    try (StateImage image = machine.image()) {
      Snapshot written = export.write(image);
      return CompletableFuture.completedFuture(
          new BackupReply.Opened(
              written,
              written.contents().open(),
              null,
              ChangePosition.of(
                  Map.of(
                      0L,
                      machine.withTimeAndHash(
                          ChangeCursor.afterEntry(written.revision(), written.index()))))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Encryption encryption() {
    return Encryption.NONE;
  }

  @Override
  public void write(InputStream snapshot, OutputStream out) throws IOException {
    snapshot.transferTo(out);
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public CompletableFuture<SnapshotReply> take() {
    throw new AssertionError("a backup needs an open snapshot");
  }

  @Override
  public void runAfter(Duration delay, Runnable task) {
    throw new AssertionError("the archiver sets no timer");
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout) {
    throw new AssertionError("the archiver sets no timer");
  }

  @Override
  public Executor pool() {
    return Runnable::run;
  }

  @Override
  public void sleep(Duration time) {
    throw new AssertionError("the archiver never waits");
  }

  @Override
  public void await(Condition condition, Duration time) {
    throw new AssertionError("the archiver never waits");
  }
}
