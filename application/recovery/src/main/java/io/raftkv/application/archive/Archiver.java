package io.raftkv.application.archive;

import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.ForkCheck;
import io.raftkv.application.backup.ForkNote;
import io.raftkv.application.backup.port.Encryptor;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the change log to the backup store while this node leads. It only reads the store's
 * history, so no write waits for it. One thread calls {@link #run} once in a {@link #PERIOD}; any
 * thread may call the methods of {@link Backups}.
 */
public final class Archiver implements Backups {
  public static final Duration PERIOD = Duration.ofMillis(400);

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration CHECK = Duration.ofSeconds(20);
  private static final Duration BACKUP_PAUSE_MIN = Duration.ofSeconds(5);
  private static final Duration BACKUP_PAUSE_MAX = Duration.ofMinutes(30);
  private static final int READS_IN_RUN = 8;
  private static final String WAITING = "it waits for a full backup";

  private final ArchiveCatalog catalog;
  private final ChangeLog changes;
  private final Encryptor encryptor;
  private final Backups backups;
  private final Supplier<OptionalLong> leaderTerm;
  private final Environment environment;
  private final ServerLog log;
  private final Function<IOException, String> reasons;
  private OptionalLong term = OptionalLong.empty();
  private volatile long storeId;
  private @Nullable ChainWriter writer;
  private ChainCheck check = new ChainCheck();
  private @Nullable BaseBackup comparedBase;
  private boolean isBroken;
  private volatile @Nullable String fork;
  private @Nullable Stored requested; // the result of the last request, until a chain uses it
  private @Nullable CompletableFuture<State> backup;
  private Duration backupPause = BACKUP_PAUSE_MIN;
  private long backupNanos;
  private long copyIndex = -1;
  private long retryNanos;
  private long checkNanos;
  private volatile long behindSinceMillis; // counts without storedMillis; 0 on a follower
  private volatile long storedMillis;
  private volatile @Nullable String failure;

  /**
   * Creates the archiver of a node.
   *
   * @param backups takes full backups, and adds them to the catalog
   * @param leaderTerm returns the term in which this node leads the first group; empty if it does
   *     not lead
   * @param reasons describes an error of the backup store for people
   */
  public Archiver(
      ArchiveCatalog catalog,
      ChangeLog changes,
      Encryptor encryptor,
      Backups backups,
      Supplier<OptionalLong> leaderTerm,
      Environment environment,
      ServerLog log,
      Function<IOException, String> reasons) {
    this.catalog = catalog;
    this.changes = changes;
    this.encryptor = encryptor;
    this.backups = backups;
    this.leaderTerm = leaderTerm;
    this.environment = environment;
    this.log = log;
    this.reasons = reasons;
    backupNanos = environment.scheduler().nanoTime();
    retryNanos = backupNanos;
  }

  @Override
  public State state() {
    return backups.state().with(progress());
  }

  @Override
  public CompletableFuture<State> takeNow() {
    return backups.takeNow().thenApply(state -> state.with(progress()));
  }

  /** Returns how far the continuous backup is. Thread-safe. */
  public Continuous progress() {
    long stored = storedMillis;
    long since = behindSinceMillis;
    String own = failure;
    return since == 0
        ? new Continuous(false, 0, 0, null)
        : new Continuous(
            true,
            stored,
            Math.max(0, catalog.clock().millis() - (stored == 0 ? since : stored)),
            own == null ? fork : own);
  }

  /** Returns a cleaner that works while this node writes the changes. */
  public ArchiveCleaner newCleaner() {
    return new ArchiveCleaner(
        catalog,
        () -> storedMillis == 0 ? Command.NO_STORE_ID : storeId,
        error ->
            log.warn(
                ArchiveCleaner.class,
                "Old files of the continuous backup cannot be removed: " + reasons.apply(error)));
  }

  /** Does what is due. Blocks. */
  public void run() {
    step(false);
  }

  /** Stores all changes so far, before the node stops. Blocks. */
  public void flush() {
    step(true);
  }

  private void step(boolean force) {
    OptionalLong current = leaderTerm.get();
    if (!current.equals(term)) {
      term = current;
      writer = null;
      failure = null;
      storedMillis = 0;
      behindSinceMillis = term.isPresent() ? catalog.clock().millis() : 0;
    }
    if (backup != null && backup.isDone()) { // first, so that the listings below have that backup
      requested =
          backup
              .handle(
                  (state, _) -> state == null || state.failure() != null ? null : state.newest())
              .join();
      backup = null;
    }
    boolean isDue = isPast(retryNanos);
    try {
      if (writer == null && term.isPresent() && isDue) {
        writer = resume();
        check = new ChainCheck();
      }
      for (int i = 0; i < READS_IN_RUN && writer != null; i++) {
        if (!copy(writer, force)) {
          break;
        }
      }
      if (writer != null && isDue && isPast(retryNanos)) {
        confirm(writer, force);
      }
    } catch (IOException e) {
      failed(reasons.apply(e));
    }
  }

  /** Returns a writer at the end of the newest chain; null if the chain needs a backup first. */
  private @Nullable ChainWriter resume() throws IOException {
    storeId = changes.storeId();
    if (storeId == Command.NO_STORE_ID) {
      failed("the store has no identity yet");
      return null;
    }
    Archive archive = catalog.archive(storeId);
    Chain chain = isForked(archive, List.of()) ? ownChain(archive) : archive.chains().getLast();
    if (chain == null) {
      requestBackup();
      return null;
    }
    ChangeFile last = chain.last();
    if (last != null) {
      try {
        return new ChainWriter(chain, last, chain.header(last), encryptor, environment);
      } catch (BrokenChainException e) {
        beginChainAfter(chain, String.valueOf(e.getMessage()));
        return null;
      }
    }
    List<BaseBackup> bases = archive.backups(chain);
    if (bases.isEmpty()) {
      requestBackup();
      return null;
    }
    BaseBackup base = bases.getLast();
    ChangeBatch start =
        new ChangeBatch(
            storeId,
            base.position(),
            base.position(),
            base.completeMillis(),
            ChangeBatch.End.PARTIAL,
            List.of());
    return new ChainWriter(chain, null, start, encryptor, environment);
  }

  /** Returns whether the archive has two histories, by its note or by one of these positions. */
  private boolean isForked(Archive archive, List<ChangePosition> stored) throws IOException {
    ForkNote note = archive.forkNote();
    boolean isForked = note.exists();
    for (int i = 0; !isForked && i < stored.size(); i++) {
      String evidence = ForkCheck.evidence(changes, storeId, stored.get(i));
      if (evidence != null) {
        note.write(evidence);
        isForked = true;
      }
    }
    if (isForked && fork == null) {
      log.warn(Archiver.class, note.failure());
    }
    fork = isForked ? note.failure() : null;
    return isForked;
  }

  /** Returns the unused chain that has only this node's backup; null if there is none. */
  private @Nullable Chain ownChain(Archive archive) throws IOException {
    if (requested != null) {
      List<BackupName> own = BackupName.parse(requested.name()).stream().toList();
      List<BackupName> all = archive.backups();
      for (Chain chain : archive.chains().reversed()) {
        if (chain.own(all).equals(own) && chain.last() == null) {
          return chain;
        }
      }
      requested = null;
    }
    return null;
  }

  /** Reads one batch, and stores a file if one is due. Returns whether more records are waiting. */
  private boolean copy(ChainWriter to, boolean force) throws IOException {
    ChangeLog.Reply reply = to.isFull() ? null : read(to.position());
    boolean hasMore = reply == null;
    if (reply instanceof ChangeLog.Reply.Read(ChangeBatch batch)) {
      to.add(batch);
      hasMore = batch.end() == ChangeBatch.End.PARTIAL && !batch.records().isEmpty();
    }
    if (!leaderTerm.get().equals(term) || !(force || isPast(retryNanos))) {
      return false;
    }
    to.store(force || isBroken || reply instanceof ChangeLog.Reply.Gap);
    if (reply instanceof ChangeLog.Reply.Gap(String why)) {
      writer = null;
      if (!isForked(catalog.archive(storeId), List.of(to.position())) && to.hasFiles()) {
        beginChainAfter(to.chain(), why);
      } else {
        requestBackup();
      }
    } else if (reply instanceof ChangeLog.Reply.Unavailable(String why)) {
      failed(why);
    }
    return hasMore;
  }

  private ChangeLog.Reply read(ChangePosition after) {
    ChangeLog.Reply reply = changes.read(storeId, after);
    return reply instanceof ChangeLog.Reply.Read(ChangeBatch batch) && batch.to().contradicts(after)
        ? new ChangeLog.Reply.Gap("the store has another history")
        : reply;
  }

  private void beginChainAfter(Chain ended, String why) throws IOException {
    catalog.archive(storeId).chain(ended.number() + 1).create(why);
    log.warn(
        Archiver.class,
        "The continuous backup has a gap, and continues after a new full backup: " + why);
    requestBackup();
  }

  private void requestBackup() {
    requestBackup(WAITING);
  }

  /** Requests a full backup. The pause doubles while requests follow each other closely. */
  private void requestBackup(String why) {
    failure = why;
    retryNanos = after(RETRY);
    long copied = changes.completedCopyIndex();
    if (copied > copyIndex) { // the copy explains the gap, and no backup was possible during it
      copyIndex = copied;
      backupPause = BACKUP_PAUSE_MIN;
      backupNanos = after(Duration.ZERO);
    }
    // The schedule takes a store's first backup by itself, unless a copy has delayed it.
    if ((backups.state().newest() != null || copyIndex >= 0 || fork != null)
        && backup == null
        && isPast(backupNanos)) {
      if (isPast(backupNanos + BACKUP_PAUSE_MAX.toNanos())) {
        backupPause = BACKUP_PAUSE_MIN;
      }
      backup = backups.takeNow();
      backupNanos = after(backupPause);
      backupPause = Collections.min(List.of(backupPause.multipliedBy(2), BACKUP_PAUSE_MAX));
    }
  }

  /** Reports the writer's progress, unless a check finds that a restore would not get there. */
  private void confirm(ChainWriter to, boolean force) throws IOException {
    ChangeFile last = to.lastStored();
    if (last == null) {
      return;
    }
    if (force || !check.isComplete() || isPast(checkNanos)) {
      check(to.chain(), last);
      checkNanos = after(CHECK);
    }
    if (writer != null && check.isComplete()) {
      isBroken = false;
      storedMillis = to.storedMillis();
      if (failure != null) {
        failure = null;
        log.info(
            Archiver.class, "The continuous backup writes to " + to.chain().folder().describe());
      }
    }
  }

  private void check(Chain chain, ChangeFile last) throws IOException {
    Archive archive = catalog.archive(storeId);
    List<ChangeFile> ends = Branch.ends(chain.lastBlock());
    if (!isForked(archive, positionsOfOthers(chain, ends, last))
        && (archive.chains().getLast().number() > chain.number()
            || ends.stream().anyMatch(end -> end.number() > last.number()))) {
      writer = null; // readers take the newer files, of a deposed leader or a mount that was away
      return;
    }
    try {
      BaseBackup base = check.run(archive, chain, last);
      if (!base.equals(comparedBase)) { // a copy of the store may have added it
        var _ = isForked(archive, List.of(base.position()));
        comparedBase = base;
      }
    } catch (BrokenChainException e) {
      if (!isBroken) {
        log.warn(
            Archiver.class,
            "The newest changes cannot be restored until a new full backup is stored: "
                + e.getMessage());
        behindSinceMillis = catalog.clock().millis();
      }
      writer = fork == null ? writer : null; // after a fork, each backup begins a chain
      isBroken = true;
      storedMillis = 0;
      check = new ChainCheck();
      requestBackup(WAITING + ", because " + e.getMessage());
    }
  }

  private static List<ChangePosition> positionsOfOthers(
      Chain chain, List<ChangeFile> ends, ChangeFile own) throws IOException {
    List<ChangePosition> positions = new ArrayList<>();
    for (ChangeFile end : ends) {
      try {
        if (!end.equals(own)) {
          positions.add(chain.header(end).to());
        }
      } catch (BrokenChainException e) {
        // A damaged file shows no fork.
      }
    }
    return positions;
  }

  private void failed(String why) {
    if (failure == null) {
      log.warn(Archiver.class, "The continuous backup falls behind, and tries again: " + why);
    }
    failure = why;
    retryNanos = after(RETRY);
  }

  private long after(Duration pause) {
    return environment.scheduler().nanoTime() + pause.toNanos();
  }

  private boolean isPast(long nanos) {
    return environment.scheduler().nanoTime() - nanos >= 0;
  }
}
